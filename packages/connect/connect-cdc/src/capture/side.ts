import { RetriableError } from '@samsa/connect'

/** A connection beside the stream, which is opened when it is first used. */
export class Side<Session extends { close(): void }> {
  readonly #open: () => Promise<Session>
  #opening: Promise<Session> | undefined
  #isClosed = false

  constructor(open: () => Promise<Session>) {
    this.#open = open
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** After an error, the next call has a new connection. */
  async use<T>(work: (session: Session) => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new RetriableError('the stream has ended')
    try {
      return await work(await (this.#opening ??= this.#open()))
    } catch (error) {
      this.disconnect()
      throw error
    }
  }

  disconnect(): void {
    // `use` reports a connection that has failed.
    void this.#opening?.then((session) => session.close()).catch(() => {})
    this.#opening = undefined
  }

  close(): void {
    this.#isClosed = true
    this.disconnect()
  }
}
