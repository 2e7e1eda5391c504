import { RetriableError } from '@samsa/connect'
import type { Database, SideSession } from './database.ts'

/** A session beside the stream, which connects when it is first used. */
export class Side {
  readonly #database: Database
  #opening: Promise<SideSession> | undefined
  #isClosed = false

  constructor(database: Database) {
    this.#database = database
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** After an error, the next call has a new connection. */
  async use<T>(work: (session: SideSession) => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new RetriableError('the stream has ended')
    try {
      return await work(await (this.#opening ??= this.#database.openSide()))
    } catch (error) {
      this.#disconnect()
      throw error
    }
  }

  close(): void {
    this.#isClosed = true
    this.#disconnect()
  }

  #disconnect(): void {
    // `use` reports a connection that has failed.
    void this.#opening?.then((session) => session.close()).catch(() => {})
    this.#opening = undefined
  }
}
