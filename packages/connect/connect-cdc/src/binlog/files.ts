import type { Position } from '../capture/database.ts'
import { EndOfBinlog } from './connection.ts'
import type { Connection } from './connection.ts'
import { EventStream } from './event-stream.ts'
import type { Batches, BinlogFiles } from './event-stream.ts'
import { EventType } from './format/codes.ts'
import type { BinlogEvent } from './format/events.ts'
import { readGtidSet } from './format/gtids.ts'
import { GtidSet } from './gtid-set.ts'
import { requestBinlog } from './server.ts'
import type { Server } from './server.ts'

const BATCH_BYTES = 1 << 16

/** Reads the binlog of a server beside the stream, each time on a connection of its own. */
export class ServerFiles implements BinlogFiles {
  readonly #server: Server
  readonly #open: () => Promise<Connection>

  constructor(server: Server, open: () => Promise<Connection>) {
    this.#server = server
    this.#open = open
  }

  async names(): Promise<string[]> {
    const connection = await this.#open()
    const files = await connection.query('SHOW BINARY LOGS').finally(connection.close)
    return files.map(([name = '']) => name)
  }

  /** Throws an EndOfBinlog after the last event. */
  async *read(position: Position): Batches {
    const connection = await this.#open()
    try {
      // Otherwise MariaDB continues after a GTID that it never had.
      if (this.#server.isMariadb) await connection.query('SET @slave_gtid_strict_mode = 1')
      const inbox = await requestBinlog(connection, this.#server, position, 0)
      yield* new EventStream(inbox, BATCH_BYTES).batches()
    } finally {
      connection.close()
    }
  }

  /** The first event after a position that `isWanted` accepts, if the binlog has one by now. */
  async find(
    position: Position,
    isWanted: (event: BinlogEvent) => boolean,
  ): Promise<BinlogEvent | undefined> {
    try {
      for await (const batch of this.read(position)) {
        const found = batch.find(isWanted)
        if (found) return found
      }
    } catch (error) {
      if (!(error instanceof EndOfBinlog)) throw error
    }
    return undefined
  }

  /** When a file was begun, in seconds, and the transactions before it. */
  async head(file: string): Promise<{ created: number; gtids: GtidSet }> {
    let created = 0
    const list = await this.find({ file, pos: 4 }, ({ type, seconds }) => {
      if (type === EventType.formatDescription) created ||= seconds
      return type === EventType.previousGtids || type === EventType.mariadbGtidList
    })
    return { created, gtids: list ? readGtidSet(list) : new GtidSet() }
  }
}
