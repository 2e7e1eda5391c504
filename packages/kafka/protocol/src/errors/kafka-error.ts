/**
 * A Kafka error: what a response's error code means. `message` is the text that Kafka and its tools
 * show by default.
 */
export interface KafkaError {
  readonly code: number
  readonly name: string
  /** The Java exception's class, which tools print; `null` for NONE. */
  readonly exception: string | null
  readonly retriable: boolean
  /** Whether the client should refresh its metadata. */
  readonly refreshMetadata: boolean
  readonly message: string
}

/** An error in its table. A flag that is absent is false. */
interface ErrorRow extends Pick<KafkaError, 'code' | 'exception' | 'message'> {
  readonly retriable?: true
  readonly refreshMetadata?: true
}

type ErrorTable<Rows> = {
  readonly [Name in keyof Rows]: KafkaError & Rows[Name] & { readonly name: Name }
}

export function defineErrors<const Rows extends Record<string, ErrorRow>>(
  rows: Rows,
): ErrorTable<Rows> {
  const entries = Object.entries(rows).map(([name, row]) => {
    const { code, exception, retriable = false, refreshMetadata = false, message } = row
    return [name, { code, name, exception, retriable, refreshMetadata, message }]
  })
  return Object.fromEntries(entries) as ErrorTable<Rows>
}
