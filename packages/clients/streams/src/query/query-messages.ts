// Queries as they travel to worker threads and to other instances: JSON, with serialized keys and
// values as Latin-1 text.

/** For each input partition, the highest offset that a store reflects (KIP-796). */
export type Position = readonly {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}[]

export type FailureReason =
  | 'UNKNOWN_QUERY_TYPE'
  | 'NOT_ACTIVE'
  | 'NOT_UP_TO_BOUND'
  | 'NOT_PRESENT'
  | 'STORE_EXCEPTION'

export interface QueryOptions {
  /** By default all partitions that the instance has. */
  readonly partitions?: readonly number[] | undefined
  /** Fails for a standby, and for a task that is being restored. */
  readonly requireActive?: boolean | undefined
  /**
   * Fails for a partition that has not processed these offsets. Pass the position of an earlier
   * result, or the metadata of a record that was sent.
   */
  readonly positionBound?: Position | undefined
  /** Reads only what has left the record cache. */
  readonly skipCache?: boolean | undefined
  /**
   * Reads only committed changes (KIP-892): a thread that has uncommitted work responds after its
   * next commit, so within `commit.interval.ms`.
   */
  readonly readCommitted?: boolean | undefined
}

/**
 * What to read: one key, or else a range of keys. Bounds are inclusive, and missing ones are open.
 */
export interface Selection<K> {
  readonly key?: K | undefined
  readonly from?: K | undefined
  readonly to?: K | undefined
  readonly fromMs?: number | undefined
  readonly toMs?: number | undefined
  readonly descending?: boolean | undefined
  /** The highest number of rows. */
  readonly limit?: number | undefined
}

export interface QueryRequest extends QueryOptions, Selection<string> {
  readonly store: string
}

export interface Row {
  readonly key: string
  readonly start?: number
  readonly end?: number
  readonly value: string
  readonly timestamp?: number | undefined
  readonly validTo?: number | undefined
  readonly headers?: readonly { readonly key: string; readonly value: string | null }[] | undefined
}

export interface QueryFailure {
  readonly isSuccess: false
  readonly partition: number
  readonly reason: FailureReason
  readonly message: string
}

export interface QuerySuccess<R> {
  readonly isSuccess: true
  /** -1 for a global store. */
  readonly partition: number
  readonly result: R
  /** False for a standby, and for a task that is being restored. */
  readonly isActive: boolean
  readonly position: Position
  /** The task that responded, and how long it took. */
  readonly executionInfo: string
}

/** The outcome of a query in one partition. */
export type QueryResult<R> = QuerySuccess<R> | QueryFailure

export type QueryResponse = QueryResult<readonly Row[]>

export function failure(partition: number, reason: FailureReason, message: string): QueryFailure {
  return { isSuccess: false, partition, reason, message }
}

type Check = readonly [expected: string, jsonType: string, holds: (value: unknown) => boolean]

const text: Check = ['text', 'string', (value) => typeof value === 'string']
const flag: Check = ['true or false', 'boolean', (value) => typeof value === 'boolean']
const time: Check = ['an integer', 'integer', Number.isSafeInteger]
/** Also the schema of the server's route. An instance without a server does not load Valibot. */
export const queryChecks: Readonly<Record<keyof QueryRequest, Check>> = {
  store: text,
  key: text,
  from: text,
  to: text,
  fromMs: time,
  toMs: time,
  descending: flag,
  requireActive: flag,
  skipCache: flag,
  readCommitted: flag,
  limit: [
    'a positive integer',
    'integer',
    (value) => Number.isSafeInteger(value) && Number(value) > 0,
  ],
  partitions: [
    'a list of integers',
    'array',
    (value) => Array.isArray(value) && value.every(Number.isSafeInteger),
  ],
  positionBound: [
    'a list of { topic, partition, offset }',
    'array',
    (value) =>
      Array.isArray(value) &&
      value.every(
        (entry) =>
          typeof entry?.topic === 'string' &&
          [entry.partition, entry.offset].every(Number.isSafeInteger),
      ),
  ],
}

/** Throws a TypeError that names the wrong field. */
export function checkedRequest(request: unknown): QueryRequest {
  const fields = new Map(Object.entries(request ?? {}))
  for (const [name, [expected, , holds]] of Object.entries(queryChecks)) {
    const value = fields.get(name)
    const mustHold = value !== undefined || name === 'store'
    if (mustHold && !holds(value)) throw new TypeError(`\`${name}\` of a query must be ${expected}`)
  }
  return request as QueryRequest
}
