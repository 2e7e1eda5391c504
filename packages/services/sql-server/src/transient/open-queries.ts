import { asHttpError, HttpError, rejectWith } from '@samsa/http'
import type { Timer } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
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
}

/** Limits the open queries of this server, and ends those whose user has lost a right. */
export class OpenQueries {
  readonly all = new Map<string, OpenQuery>()
  readonly #environment: Environment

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
    const query = { ...request, id, signal: controller.signal, close }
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

  closeAll(reason: Error): void {
    for (const query of this.all.values()) query.close(reason)
  }
}

async function checkAgain({ user, rights }: QueryRequest): Promise<void> {
  await user.refresh()
  for (const right of rights) user.require(...right)
}
