import type { BrokerContext, NodeHooks } from '@samsa/broker'
import type { Clock } from '@samsa/ports'
import { decodeMessage, decodeResponseHeader, encodeResponseFrame, errors } from '@samsa/protocol'
import type { ErrorName } from '@samsa/protocol'
import type { ServerConnection, ServerRequest } from '@samsa/wire'
import { buildErrorResponse, setErrorCodes } from '../error-response.ts'
import { checkName } from '../names.ts'
import { ReceivedRequest } from './received-request.ts'
import { checkFault, Rule } from './fault.ts'
import type { Apis, Fault, FaultFilter } from './fault.ts'

/** Handles a request instead of the broker. */
type Action = (context: Context) => void

interface Context {
  readonly received: ReceivedRequest
  readonly connection: ServerConnection
  /** A copy of the request, which may be kept. */
  readonly request: ServerRequest
  readonly serve: (request: ServerRequest) => void
}

export interface Timing {
  /** With `response` (default) the broker has processed the request. With `request` it has not. */
  readonly at?: 'request' | 'response'
}

/** The client id of the helpers of this package. Faults do not apply to them. */
export const OWN_CLIENT_ID = 'samsa-testing'

const SIZE_BYTES = 4
/** The options of faults besides the filter. */
const OWN_OPTIONS = ['at', 'ms', 'error', 'edit']
/**
 * A client needs the other fields of these responses too. The broker creates them, and the error is
 * added.
 */
const SPOILED: ReadonlySet<string> = new Set(['Metadata', 'DescribeTopicPartitions'])
const GROUP_APIS = [
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'OffsetCommit',
  'OffsetFetch',
  'ConsumerGroupHeartbeat',
  'TxnOffsetCommit',
] as const
const TRANSACTION_APIS = [
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
  'EndTxn',
] as const

/**
 * Injects faults into the requests to a broker. Each fault applies to the next requests that match
 * it. If several match, the first one that was created applies.
 */
export class RequestFaults<Topic extends string = string> {
  readonly #rules = new Map<Rule, Action>()
  readonly #clock: Clock
  readonly #listeners: readonly string[]
  readonly #checkBroker: (id: number) => void

  constructor(clock: Clock, listeners: readonly string[], checkBroker: (id: number) => void) {
    this.#clock = clock
    this.#listeners = listeners
    this.#checkBroker = checkBroker
  }

  /** @internal Passed to a broker at every start. */
  createHooks(node: { readonly context: BrokerContext | undefined }): NodeHooks {
    return {
      receive: (connection, request, serve) =>
        this.#receive(node.context, connection, request, serve),
    }
  }

  /** The broker never responds, and the request of the client times out. */
  drop(apis: Apis, options: FaultFilter<Topic> & Timing = {}): Fault {
    return this.#add(apis, options, ({ request, serve }) => {
      if (options.at !== 'request')
        serve({ ...request, responses: { respond: (_frame, released) => released?.() } })
    })
  }

  /** The connection is closed instead of a response. */
  disconnect(apis: Apis, options: FaultFilter<Topic> & Timing = {}): Fault {
    return this.#add(apis, options, ({ request, connection, serve }) => {
      if (options.at === 'request') connection.close()
      else
        serve({
          ...request,
          responses: { respond: (_frame, released) => (released?.(), connection.close()) },
        })
    })
  }

  /**
   * The response is delayed by `ms` milliseconds of the clock of the broker. Later responses on the
   * same connection wait too.
   */
  delay(apis: Apis, options: FaultFilter<Topic> & Timing & { readonly ms: number }): Fault {
    const { ms } = options
    if (!(ms >= 0 && ms < Infinity))
      throw new RangeError(`ms must be the delay of the response in milliseconds, not ${ms}`)
    return this.#add(apis, options, ({ request, connection, serve }) => {
      if (options.at === 'request')
        this.#clock.after(ms, () => connection.isClosed || serve(request))
      else
        serve({
          ...request,
          responses: {
            respond: (frame, released) =>
              void this.#clock.after(ms, () => connection.respond(frame, released)),
          },
        })
    })
  }

  /**
   * The broker processes the request twice, as if the client had sent it twice. The client receives
   * the second response.
   */
  duplicate(apis: Apis, options: FaultFilter<Topic> = {}): Fault {
    return this.#add(apis, options, ({ request, serve }) => {
      const again = (released?: () => void): void => {
        released?.()
        serve(request)
      }
      // The log writes offsets into the memory of the request, so the second one needs a copy.
      serve({
        ...request,
        frame: Buffer.from(request.frame),
        responses: { respond: (_frame, released) => again(released) },
      })
    })
  }

  /**
   * The broker does not process the request. The response contains the error for every topic,
   * partition or group of the request.
   *
   * @example
   * ```ts
   * const fault = kafka.faults.fail('Produce', { error: 'NOT_ENOUGH_REPLICAS', next: 2 })
   * await kafka.client().producer().send({ topic: 'orders', value: 'sent at the third attempt' })
   * console.log(fault.hits) // 2
   * ```
   */
  fail(apis: Apis, options: FaultFilter<Topic> & { readonly error: ErrorName }): Fault {
    checkName('error', options.error, Object.keys(errors))
    const { code } = errors[options.error]
    return this.#add(apis, options, (context) => {
      const { received, connection, request } = context
      const { api, version, message } = received
      if (SPOILED.has(api.name)) {
        this.#rewritten(context, (body) =>
          setErrorCodes(api.response, version, body, code, options.topic),
        )
        return
      }
      // If the request has no response, Kafka closes the connection to report an error.
      if (api.name === 'Produce' && message['acks'] === 0) connection.close()
      else
        connection.respond(
          encodeResponseFrame(
            api.response,
            version,
            request.correlationId,
            buildErrorResponse(api.request, api.response, version, message, code),
          ),
        )
    })
  }

  /** `edit` changes the response of the broker. Its fields have Kafka's names in camelCase. */
  rewrite(
    apis: Apis,
    options: FaultFilter<Topic> & { readonly edit: (body: Record<string, unknown>) => void },
  ): Fault {
    return this.#add(apis, options, (context) => this.#rewritten(context, options.edit))
  }

  /**
   * The broker appears to have lost the leadership of a partition: it rejects a Produce, Fetch or
   * ListOffsets request with NOT_LEADER_OR_FOLLOWER.
   */
  notLeader(options: FaultFilter<Topic> = {}): Fault {
    return this.fail(['Produce', 'Fetch', 'ListOffsets'], {
      ...options,
      error: 'NOT_LEADER_OR_FOLLOWER',
    })
  }

  /** The leader epoch of the client appears to be outdated. */
  fenceLeaderEpoch(options: FaultFilter<Topic> = {}): Fault {
    return this.fail(['Fetch', 'ListOffsets', 'OffsetForLeaderEpoch'], {
      ...options,
      error: 'FENCED_LEADER_EPOCH',
    })
  }

  /**
   * The group coordinator, or with `transactionalId` the transaction coordinator, appears to have
   * moved. Clients look it up again and find it at the same broker.
   */
  moveCoordinator(options: FaultFilter<Topic> = {}): Fault {
    return this.fail(options.transactionalId === undefined ? GROUP_APIS : TRANSACTION_APIS, {
      ...options,
      error: 'NOT_COORDINATOR',
    })
  }

  /** Delays the responses to fetches by `ms` milliseconds, until the fault is removed. */
  slowFetch(options: FaultFilter<Topic> & { readonly ms: number }): Fault {
    return this.delay('Fetch', { next: Infinity, ...options })
  }

  /** Removes all faults of requests. Isolations and disk faults stay until they are healed. */
  clear(): void {
    for (const rule of this.#rules.keys()) rule.remove()
  }

  #add(apis: Apis, filter: FaultFilter, action: Action): Fault {
    checkFault(apis, filter, OWN_OPTIONS, this.#listeners)
    if (filter.broker !== undefined) this.#checkBroker(filter.broker)
    const { at } = filter as Timing
    if (at !== undefined) checkName('moment of a fault', at, ['request', 'response'])
    const rule = new Rule(apis, filter, (removed) => this.#rules.delete(removed))
    this.#rules.set(rule, action)
    return rule
  }

  #receive(
    context: BrokerContext | undefined,
    connection: ServerConnection,
    request: ServerRequest,
    serve: (request: ServerRequest) => void,
  ): void {
    if (this.#rules.size === 0 || request.clientId === OWN_CLIENT_ID) {
      serve(request)
      return
    }
    const received = new ReceivedRequest(request, connection.session.listenerName, context)
    for (const [rule, action] of this.#rules) {
      if (!rule.takes(received)) continue
      action({
        received,
        connection,
        request: { ...request, frame: Buffer.from(request.frame) },
        serve,
      })
      return
    }
    serve(request)
  }

  #rewritten(
    { received, connection, request, serve }: Context,
    edit: (body: Record<string, unknown>) => void,
  ): void {
    const { response } = received.api
    const respond = (frame: readonly Uint8Array[] | undefined, released?: () => void): void => {
      if (frame === undefined) {
        connection.respond(frame, released)
        return
      }
      const bytes = Buffer.concat(frame).subarray(SIZE_BYTES)
      released?.()
      const body = decodeMessage(
        response,
        received.version,
        bytes,
        decodeResponseHeader(response, received.version, bytes).end,
      )
      edit(body)
      connection.respond(
        encodeResponseFrame(response, received.version, request.correlationId, body),
      )
    }
    serve({ ...request, responses: { respond } })
  }
}
