import { asHttpError, HttpError, rejectWith } from '@samsa/http'
import type { Timer } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { LimitError } from '@samsa/streaming-sql'
import type { Right } from '../access/rights.ts'
import type { User } from '../access/users.ts'
import type { Environment } from '../context.ts'

/** The reason of a query that was ended on request. */
export const CLOSED = new HttpError(400, 'The query was closed')
/** A query ends if its credentials cannot be checked this many times in a row. */
const MAX_FAILED_CHECKS = 6

export interface QueryRequest {
  readonly kind: 'PUSH' | 'PULL' | 'PRINT' | 'INSERTS'
  readonly user: User
  readonly sql: string
  /** They are checked at the start, and again and again. */
  readonly rights: readonly Right[]
}

/** A request that goes on for as long as its client wants. */
export interface OpenQuery extends QueryRequest {
  readonly id: string
  /** Aborted when the query must end. */
  readonly signal: AbortSignal
  /** Aborts `signal`, and frees the query's place. */
  close(reason?: Error): void
  /**
   * Notes that the query keeps rows of this size, or has let them go if it is negative. Throws if
   * the query has ended, as it does if memory is short and it has the most.
   */
  readonly hold: (bytes: number) => void
}

/** Limits the open queries of this server, and ends those whose user has lost a right. */
export class OpenQueries {
  readonly all = new Map<string, OpenQuery>()
  /** The size of the rows that wait to be sorted or sent. */
  heldBytes = 0
  readonly #heldBytesById = new Map<string, number>()
  readonly #environment: Environment
  #scans = 0

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** Throws an HttpError. */
  open(request: QueryRequest): OpenQuery {
    const { kind, user, rights } = request
    const { settings, world } = this.#environment
    for (const right of rights) user.require(...right)
    const own = [...this.all.values()].filter((query) => query.user.account === user.account)
    if (own.length >= settings.maxOpenQueriesPerUser)
      rejectWith(429, `You have ${own.length} open queries (max.open.queries.per.user)`)
    if (this.all.size >= settings.maxOpenQueries)
      rejectWith(429, `The server has ${this.all.size} open queries (max.open.queries)`)

    const id = `${kind.toLowerCase()}_${Buffer.from(world.random.bytes(8)).toString('hex')}`
    const controller = new AbortController()
    let timer: Timer
    const close = (reason: Error = CLOSED): void => {
      timer.cancel()
      this.all.delete(id)
      this.heldBytes -= this.#heldBytesById.get(id) ?? 0
      this.#heldBytesById.delete(id)
      controller.abort(reason)
    }
    const watch = (failures: number): void => {
      if (controller.signal.aborted) return
      timer = world.clock.after(settings.accessCheckMs, () => {
        checkAgain(request).then(
          () => watch(0),
          (error: unknown) => {
            const isDenied = [401, 403].includes(asHttpError(error)?.status ?? 0)
            if (isDenied) close(asHttpError(error))
            else if (failures < MAX_FAILED_CHECKS) watch(failures + 1)
            else close(new HttpError(503, `Cannot check the credentials: ${messageOf(error)}`))
          },
        )
      })
    }
    watch(0)
    const hold = (bytes: number): void => {
      if (this.all.has(id)) this.#hold(id, bytes)
      controller.signal.throwIfAborted()
    }
    const query = { ...request, id, signal: controller.signal, close, hold }
    this.all.set(id, query)
    return query
  }

  /** The queries that a user sees and may close. Ids are compared without case, as names are. */
  of({ author }: User, id?: string): OpenQuery[] {
    return [...this.all.values()].filter(
      (query) =>
        query.user.author.principal === author.principal &&
        query.id === (id?.toLowerCase() ?? query.id),
    )
  }

  /** Scans of topics share half of the budget for their rows. With less, they take more passes. */
  beginScan(): Disposable & { readonly maxBytes: () => number } {
    const { maxScanBytes, memoryMaxBytes } = this.#environment.settings
    this.#scans++
    return {
      maxBytes: () => Math.min(maxScanBytes, memoryMaxBytes / 2 / this.#scans),
      [Symbol.dispose]: () => void this.#scans--,
    }
  }

  closeAll(reason: Error): void {
    for (const query of this.all.values()) query.close(reason)
  }

  /** These rows cannot be fetched again, and a wait for memory would be one for a slow client. */
  #hold(id: string, bytes: number): void {
    const { memoryMaxBytes } = this.#environment.settings
    this.#heldBytesById.set(id, (this.#heldBytesById.get(id) ?? 0) + bytes)
    this.heldBytes += bytes
    if (this.heldBytes <= memoryMaxBytes) return
    const [largest] = this.#heldBytesById
      .entries()
      .reduce((most, held) => (held[1] > most[1] ? held : most))
    const problem = `More than ${memoryMaxBytes} bytes of rows wait to be sorted or sent, and this query has the most.`
    const suggestion = 'Select fewer or smaller rows. A server has the setting memory.max.bytes.'
    this.all.get(largest)?.close(new LimitError(problem, { suggestion }))
  }
}

async function checkAgain({ user, rights }: QueryRequest): Promise<void> {
  await user.refresh()
  for (const right of rights) user.require(...right)
}
