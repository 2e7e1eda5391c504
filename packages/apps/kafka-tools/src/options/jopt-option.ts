/** An option of a tool that Apache Kafka parses with jopt-simple. */
export interface JoptSpec {
  /** The names without dashes. An option can have several. */
  readonly names: readonly string[]
  readonly description: string
  /** By default an option with a `type` or a `placeholder` requires a value; others are flags. */
  readonly argument?: 'required' | 'optional'
  /** The type of the value in help, by default String. */
  readonly type?: string
  /** The name of the value in help. */
  readonly placeholder?: string
  readonly defaults?: readonly string[]
  readonly required?: true
  /** The option is only allowed with one of these. */
  readonly availableIf?: readonly string[]
  /** Splits a value into several. */
  readonly separator?: string
}

export const isFlag = (spec: JoptSpec): boolean =>
  (spec.argument ?? spec.type ?? spec.placeholder) === undefined
