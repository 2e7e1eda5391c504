// A small application as JSON data. tests/harness/programs/java/streams-driver runs the same data
// on Java's TopologyTestDriver.
import { hash } from 'node:crypto'

/** Each line has a seed and the digest of Java's outcome. */
export const RECORDING = new URL('../../testdata/java-outcomes.txt', import.meta.url)

export interface Options {
  readonly name?: string
  readonly store?: string
  /** The history retention. */
  readonly versioned?: number
  readonly memory?: boolean
  readonly cache?: boolean
  readonly log?: boolean | Record<string, string>
  readonly retention?: number
  /** A `Materialized` that has only serdes. */
  readonly with?: boolean
  readonly time?: 'value' | 'previous'
  readonly value?: 'long'
  readonly partitions?: number
  readonly within?: number
  readonly before?: number
  readonly after?: number
  readonly grace?: number
  readonly size?: number
  readonly advance?: number
  readonly difference?: number
  readonly gap?: number
  readonly until?: number
  readonly records?: number
  readonly bytes?: number
  readonly full?: 'stop'
  readonly every?: number
  readonly clock?: 'stream' | 'wall'
  readonly kind?: 'plain' | 'timestamped' | 'headers' | 'versioned'
  readonly history?: number
}

export type Branch = [predicate: string, name?: string | null, topic?: string]

/** The name of an operation, its arguments, and its options. */
export type Operation = [string, ...(string | Branch | Options)[]]

export type InputRecord = [
  topic: string,
  key: string | null,
  value: string | number | null,
  timestamp: number,
  headers?: Record<string, string | null>,
]

export interface Scenario {
  readonly config?: Record<`${string}.${string}`, unknown>
  readonly clock?: number
  /** Whether the records of internal topics are part of the result. */
  readonly internal?: boolean
  /** Named chains of operations. */
  readonly topology: Record<string, Operation[]>
  readonly input: (InputRecord | { readonly advance: number })[]
}

export interface Outcome {
  /** `[step, topic, key, value, timestamp, headers?]`, ordered by step and topic. */
  output: unknown[][]
  /** Step -1 is the building of the topology. The classes have Java's names. */
  error?: { step: number; classes: string[]; message?: string }
  stores?: Record<string, unknown[][]>
  dropped?: number
  describe?: string[]
  topics?: Record<string, Record<string, string>>
  branches?: string[]
}

export function optionsOf(operation: Operation): Options {
  const last = operation.at(-1)
  return typeof last === 'object' && !Array.isArray(last) ? last : {}
}

export function digestOf(outcome: Outcome): string {
  return hash('sha256', comparable(outcome).join('\n')).slice(0, 12)
}

/** The parts of an outcome as lines, without the orders and the error messages that may differ. */
export function comparable({
  describe = [],
  topics = {},
  branches = [],
  output,
  error,
  dropped,
  stores = {},
}: Outcome): string[] {
  const hideTexts = (key: string, value: unknown): unknown =>
    /^__streams\.errors\.(exception|message|stacktrace)$/.test(key) ? '' : value
  const failure = error === undefined ? [] : [`error ${error.step} ${error.classes[0]}`]
  if (error?.step === -1) return failure
  return [
    ...describe,
    ...Object.entries(topics)
      .map(([topic, config]) => `topic ${topic} ${Object.entries(config).sort().join(' ')}`)
      .sort(),
    ...branches.toSorted(),
    ...output.map((record) => JSON.stringify(record, hideTexts)),
    ...failure,
    `dropped ${dropped}`,
    ...Object.entries(stores)
      .flatMap(([name, rows]) => rows.map((row) => `store ${name} ${JSON.stringify(row)}`))
      .sort(),
  ]
}
