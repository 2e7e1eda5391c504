// The records of the command topic, as JSON.
import type { KeyPartitioner } from '@samsa/client'
import type { Change } from '@samsa/streaming-sql'
import * as v from 'valibot'
import type { Author } from '../host.ts'

/** Where a query has started to read one of its sources. */
export interface Start {
  readonly topic: string
  readonly topicId: string
  /** The state of the query is laid out for this many. */
  readonly partitions: number
  /** Only if the topic had grown before, so that a key can be in several partitions: their hash. */
  readonly partitioner?: KeyPartitioner | undefined
  /** By partition. */
  readonly offsets: readonly number[]
}

/** How a persistent query runs. Its state outlives restarts, since only a rebuild gets a new id. */
export interface Application {
  readonly applicationId: string
  /** The number of offsets before its start. */
  readonly skipped: number
  /** Older releases have not recorded them. */
  readonly starts?: readonly Start[]
}

export function findStart(application: Application | undefined, topic: string): Start | undefined {
  return application?.starts?.find((start) => start.topic === topic)
}

export interface Command {
  readonly version: 1
  /**
   * One more than that of the last command that was accepted when this one was planned. Of several
   * with the same number, the first is accepted.
   */
  readonly sequence: number
  /** Random, so that a server recognises its own command. */
  readonly token: string
  /** ksqlDB's name for it, such as ``stream/`ORDERS`/create``. */
  readonly commandId: string
  readonly author: Author
  readonly sql: string
  readonly change: Pick<Change, 'version' | 'edits' | 'message' | 'queryId'>
  /** If the command starts a query, or its rebuild. */
  readonly application?: Application | undefined
}

/** The key with which a server signs its requests to the others, until it restarts. */
export interface Announcement {
  readonly version: 1
  readonly serverId: string
  readonly publicKey: string
}

/** What commands of all versions have. */
export const NUMBERED = v.object({ sequence: v.pipe(v.number(), v.safeInteger()) })

export const ANNOUNCEMENT = v.object({
  version: v.literal(1),
  serverId: v.string(),
  publicKey: v.string(),
})

const NAMED = v.looseObject({ name: v.string() })
const COLUMNS = v.array(v.looseObject({ name: v.string(), type: v.looseObject({}) }))
const SOURCE = v.looseObject({
  ...NAMED.entries,
  topic: v.string(),
  keys: COLUMNS,
  values: COLUMNS,
  keyFormat: NAMED,
  valueFormat: NAMED,
})
const QUERY = v.looseObject({
  id: v.string(),
  sink: v.string(),
  sources: v.array(v.string()),
  plan: v.looseObject({ step: v.looseObject({}) }),
  properties: v.looseObject({}),
})
const EDIT = v.variant('kind', [
  v.object({ kind: v.literal('put-source'), source: SOURCE }),
  v.object({ kind: v.literal('put-query'), query: QUERY }),
  v.object({ kind: v.literal('put-type'), name: v.string(), type: v.looseObject({}) }),
  v.object({ kind: v.picklist(['drop-source', 'drop-type', 'set-property']), name: v.string() }),
  v.object({ kind: v.picklist(['set-state', 'drop-query']), id: v.string() }),
  v.object({
    kind: v.literal('rebuild'),
    id: v.string(),
    step: v.picklist(['start', 'cancel', 'swap', 'finish']),
  }),
])
const START = v.object({ topic: v.string(), partitions: v.number(), offsets: v.array(v.number()) })

/** It checks what every request relies on. A fault deeper in a plan only fails its query. */
export const COMMAND = v.object({
  version: v.literal(1, 'It has a version that needs a newer release of Samsa'),
  token: v.string(),
  commandId: v.string(),
  author: v.object({ principal: v.string() }),
  change: v.object({ edits: v.array(EDIT), message: v.string() }),
  application: v.optional(
    v.object({
      applicationId: v.pipe(v.string(), v.regex(/^[\w-]+$/)),
      skipped: v.number(),
      starts: v.optional(v.array(START)),
    }),
  ),
})
