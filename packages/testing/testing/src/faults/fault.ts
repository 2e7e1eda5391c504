import { apis as allApis } from '@samsa/protocol'
import type { ApiName } from '@samsa/protocol'
import { checkName, checkOptions } from '../names.ts'
import type { ReceivedRequest } from './received-request.ts'

/** The requests that a fault applies to. Absent fields match all requests. */
export interface FaultFilter<Topic extends string = string> {
  /**
   * The number of requests that the fault applies to. The default is 1; with `Infinity` it applies
   * until it is removed.
   */
  readonly next?: number
  readonly clientId?: string | RegExp
  /**
   * Matches requests with this topic, also if they contain its id or refer to it through a fetch
   * session.
   */
  readonly topic?: Topic
  readonly partition?: number
  readonly groupId?: string
  readonly transactionalId?: string
  /** The id of the broker that receives the request. */
  readonly broker?: number
  /** The name of a listener. Requests between brokers match only if this is `REPLICATION`. */
  readonly listener?: string
  /** Decides for each decoded request. */
  readonly when?: (request: FaultyRequest) => boolean
}

/** The argument of `when`. */
export interface FaultyRequest {
  readonly api: string
  readonly version: number
  readonly clientId: string
  /** The decoded body. Its fields have the names of Kafka's message definitions, in camelCase. */
  readonly body: Readonly<Record<string, unknown>>
}

export type Apis = ApiName | readonly ApiName[] | 'any'

/** An active fault. */
export interface Fault {
  /** The number of requests that it has been applied to. */
  readonly hits: number
  /** Resolves when the fault has been applied to `next` requests, or was removed. */
  readonly done: Promise<void>
  /**
   * Ends the fault for later requests and resolves {@link done}. A delay that has begun continues.
   */
  remove(): void
  /** Calls {@link remove} at the end of a `using` block. */
  [Symbol.dispose](): void
}

const API_NAMES = Object.values(allApis).map(({ name }) => name)
const FILTER_OPTIONS = [
  'next',
  'clientId',
  'topic',
  'partition',
  'groupId',
  'transactionalId',
  'broker',
  'listener',
  'when',
]

/**
 * Throws if the fault could never match a request. `own` are the options of this kind of fault,
 * `listeners` the existing listeners.
 */
export function checkFault(
  apis: Apis,
  filter: FaultFilter,
  own: readonly string[],
  listeners: readonly string[],
): void {
  for (const name of typeof apis === 'string' ? [apis] : apis)
    if (name !== 'any') checkName('API', name, API_NAMES)
  checkOptions('a fault', filter, [...FILTER_OPTIONS, ...own])
  const { next = 1, listener } = filter
  if (next !== Infinity && !(Number.isInteger(next) && next > 0))
    throw new RangeError(`next must be the number of requests: 1 or more, or Infinity, not ${next}`)
  if (listener !== undefined) checkName('listener', listener, listeners)
}

/** A filter for requests, with the number of requests that it still matches. */
export class Rule implements Fault {
  hits = 0
  readonly done: Promise<void>
  readonly #apis: ReadonlySet<string> | undefined
  readonly #filter: FaultFilter
  readonly #removed: (rule: Rule) => void
  readonly #finish: () => void

  constructor(apis: Apis, filter: FaultFilter, removed: (rule: Rule) => void) {
    this.#apis =
      apis === 'any' ? undefined : new Set<string>(typeof apis === 'string' ? [apis] : apis)
    this.#filter = filter
    this.#removed = removed
    const { promise, resolve } = Promise.withResolvers<void>()
    this.done = promise
    this.#finish = resolve
  }

  /** Returns whether the fault applies to the request, and counts it. */
  takes(received: ReceivedRequest): boolean {
    if (!this.#concerns(received)) return false
    this.hits++
    if (this.hits >= (this.#filter.next ?? 1)) this.remove()
    return true
  }

  remove(): void {
    this.#removed(this)
    this.#finish()
  }

  [Symbol.dispose](): void {
    this.remove()
  }

  #concerns(received: ReceivedRequest): boolean {
    const { clientId, broker, listener, topic, partition, groupId, transactionalId, when } =
      this.#filter
    if (this.#apis !== undefined && !this.#apis.has(received.api.name)) return false
    if (
      typeof clientId === 'string'
        ? received.clientId !== clientId
        : clientId?.test(received.clientId) === false
    )
      return false
    if (listener === undefined ? received.isBetweenBrokers : received.listener !== listener)
      return false
    if (broker !== undefined && received.brokerId !== broker) return false
    if (groupId !== undefined && received.text('groupId') !== groupId) return false
    if (
      transactionalId !== undefined &&
      (received.text('transactionalId') ?? received.text('v3AndBelowTransactionalId')) !==
        transactionalId
    )
      return false
    if (topic !== undefined || partition !== undefined) {
      const isNamed = received.partitions.some(
        (candidate) =>
          (topic === undefined || candidate.topic === topic) &&
          (partition === undefined || candidate.partition === partition),
      )
      if (!isNamed) return false
    }
    return (
      when?.({
        api: received.api.name,
        version: received.version,
        clientId: received.clientId,
        body: received.message,
      }) ?? true
    )
  }
}
