import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { TopicLog } from '@samsa/service-kit/topics'

const STALLED_MS = 10_000

/** What a cluster's response means if the link's user lacks a permission for the request. */
export async function unlessDenied<Result>(request: Promise<Result>): Promise<Result | 'denied'> {
  try {
    return await request
  } catch (error) {
    if (isDenial(error)) return 'denied'
    throw error
  }
}

export function isDenial(error: unknown): boolean {
  return error instanceof KafkaClientError && error.errorName.endsWith('AUTHORIZATION_FAILED')
}

/** Also true for the errors of a hosted service that describes its brokers to nobody. */
export function isRefusal(error: unknown): boolean {
  const refusals = ['INVALID_REQUEST', 'POLICY_VIOLATION'] as const
  return isDenial(error) || refusals.some((name) => KafkaClientError.is(error, name))
}

/** A compacted topic in which a service of the source keeps its state. */
export class SourceTable {
  readonly topic: string
  readonly #values = new Map<string, string | null>()
  readonly #log: TopicLog

  /** `keep` returns what is needed of a value; undefined if the record is not needed. */
  constructor(
    source: Admin,
    topic: string,
    keep: (key: string, value: string | null) => string | null | undefined = (_, value) => value,
  ) {
    this.topic = topic
    this.#log = new TopicLog(source.cluster, {
      topic,
      allPartitions: true,
      readCommitted: true,
      stalledMs: STALLED_MS,
      apply: (record) => {
        const key = String(record.key)
        const value = keep(key, record.value?.toString() ?? null)
        this.#values.delete(key)
        if (value !== undefined) this.#values.set(key, value)
      },
      onLost: () => {
        this.#values.clear()
        return 'restart'
      },
    })
  }

  /** The last value of each key, oldest first. Empty if the topic does not exist. */
  async read(): Promise<ReadonlyMap<string, string | null> | 'denied'> {
    const exists = await unlessDenied(this.#log.catchUp())
    if (exists === 'denied') return exists
    return exists ? this.#values : new Map()
  }
}
