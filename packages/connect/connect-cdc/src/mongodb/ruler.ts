import type { SourcePosition } from '@samsa/connect'
import { SECOND } from '@samsa/connect-mongodb/history'
import { sumOf } from '@samsa/stdx'
import { Timestamp } from 'mongodb'
import type { MongoClient } from 'mongodb'
import type { Measurement, Ruler } from '../capture/lag.ts'
import { sameOffset } from '../capture/progress.ts'
import { isUnauthorized } from './client.ts'
import type { Connection } from './connection.ts'
import { parseProgress } from './progress.ts'

/** The bytes of the oplog in one second. */
interface Portion {
  readonly _id: number
  readonly bytes: number
}

/** The distance from what Kafka has to the end of the oplog. It outlasts connections. */
export class OplogRuler implements Ruler<bigint> {
  /** The time up to which all changes have their records. */
  readUpTo: bigint | undefined
  /** The offsets of the last record that a poll has returned, and of the last that Kafka has. */
  returned: SourcePosition | undefined
  acknowledged: SourcePosition | undefined
  connection: Connection | undefined
  #portions: Portion[] = []
  #weighedUpTo = 0n
  #previousEnd = 0n
  #mayWeigh = true

  position(): bigint | undefined {
    const { returned, acknowledged } = this
    if (!returned || (acknowledged && sameOffset(returned, acknowledged))) return this.readUpTo
    // More events can have the time of an offset.
    return acknowledged && parseProgress(acknowledged).position.time - 1n
  }

  hasReached(position: bigint, goal: bigint): boolean {
    return position >= goal
  }

  lastCommitMs(): number | undefined {
    return this.readUpTo === undefined ? undefined : Number(this.readUpTo / SECOND) * 1000
  }

  async measure(position: bigint | undefined): Promise<Measurement<bigint>> {
    const { connection } = this
    if (!connection) throw new Error('the task is not connected')
    const { lastWrite, operationTime, localTime } = await connection.hello()
    // A router has only the time of the cluster.
    const end: bigint = (lastWrite?.opTime.ts ?? operationTime).toBigInt()
    const isBehind = position !== undefined && position < this.#previousEnd
    this.#previousEnd = end
    const second = Number((position ?? end) / SECOND)
    this.#portions = this.#portions.filter(({ _id }) => isBehind && _id >= second)
    if (!isBehind) this.#weighedUpTo = 0n
    else if (lastWrite && this.#mayWeigh) void this.#weigh(connection.client, position, end)
    const bytes = sumOf(this.#portions, (portion) => portion.bytes)
    return { end, bytes, serverNowMs: Number(localTime) }
  }

  /** Adds up the unread entries of the oplog, each once. That needs the right to read `local`. */
  async #weigh(client: MongoClient, position: bigint, end: bigint): Promise<void> {
    const from = position > this.#weighedUpTo ? position : this.#weighedUpTo
    const pipeline = [
      { $match: { ts: { $gt: new Timestamp(from), $lte: new Timestamp(end) } } },
      { $group: { _id: { $tsSecond: '$ts' }, bytes: { $sum: { $bsonSize: '$$ROOT' } } } },
    ]
    this.#mayWeigh = false
    try {
      const oplog = client.db('local').collection('oplog.rs')
      const added = await oplog.aggregate<Portion>(pipeline).toArray()
      this.#portions = this.#portions.concat(added)
      this.#weighedUpTo = end
      this.#mayWeigh = true
    } catch (error) {
      this.#mayWeigh = !isUnauthorized(error)
    }
  }
}
