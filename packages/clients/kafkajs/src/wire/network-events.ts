import { apiKeys } from '@samsa/protocol'
import type { Instrumentation } from '../instrumentation.ts'
import type { SeenRequest, WireListener } from './wire-tap.ts'
import { clock } from '../world.ts'

/** The names of the network events of a client. */
export interface NetworkEventNames {
  readonly REQUEST: string
  readonly REQUEST_TIMEOUT: string
  readonly REQUEST_QUEUE_SIZE: string
}

export interface NetworkEventsOptions {
  readonly instrumentation: Instrumentation
  readonly names: NetworkEventNames
  readonly clientId: string
  readonly requestTimeoutMs: number
}

/** Emits the three network events of kafkajs for the connections of a client. */
export class NetworkEvents implements WireListener {
  readonly #options: NetworkEventsOptions

  constructor(options: NetworkEventsOptions) {
    this.#options = options
  }

  responded(request: SeenRequest, bytes: number): void {
    const { instrumentation, names } = this.#options
    if (!instrumentation.hears(names.REQUEST)) return
    instrumentation.emit(names.REQUEST, {
      ...this.#details(request),
      size: bytes,
      duration: clock.nowMs() - request.sentAtMs,
    })
  }

  timeoutMs(): number | undefined {
    const { instrumentation, names, requestTimeoutMs } = this.#options
    return instrumentation.hears(names.REQUEST_TIMEOUT) ? requestTimeoutMs : undefined
  }

  timedOut(request: SeenRequest): void {
    const { instrumentation, names } = this.#options
    instrumentation.emit(names.REQUEST_TIMEOUT, this.#details(request))
  }

  waiting(broker: string, count: number): void {
    const { instrumentation, names, clientId } = this.#options
    instrumentation.emit(names.REQUEST_QUEUE_SIZE, { broker, clientId, queueSize: count })
  }

  /** The native client sends a request at once, so `pendingDuration` is always 0. */
  #details({ apiKey, apiVersion, broker, correlationId, sentAtMs }: SeenRequest) {
    const { clientId } = this.#options
    const sent = { correlationId, createdAt: sentAtMs, sentAt: sentAtMs, pendingDuration: 0 }
    return { apiKey, apiName: nameOf(apiKey), apiVersion, broker, clientId, ...sent }
  }
}

const API_NAMES = new Map<number, string>(Object.entries(apiKeys).map(([name, key]) => [key, name]))

/** kafkajs uses the API names of the protocol, with one exception. */
function nameOf(apiKey: number): string {
  const name = API_NAMES.get(apiKey) ?? String(apiKey)
  return name === 'FindCoordinator' ? 'GroupCoordinator' : name
}
