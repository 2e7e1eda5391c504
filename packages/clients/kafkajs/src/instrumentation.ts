import { messageOf } from '@samsa/stdx'
import type { Logger } from './logger.ts'
import { KafkaJSNonRetriableError } from './errors/errors.ts'
import { clock } from './world.ts'

export interface InstrumentationEvent<T> {
  /** Declared as in kafkajs. In both packages the value is a number. */
  id: string
  type: string
  timestamp: number
  payload: T
}

export type RemoveInstrumentationEventListener<_Name = unknown> = () => void

let lastId = 0

/** Emits the instrumentation events of one client. */
export class Instrumentation {
  readonly #client: string
  readonly #names: Readonly<Record<string, string>>
  readonly #logger: Logger
  readonly #listeners = new Map<string, Set<(event: never) => unknown>>()

  /** `client` and `names` form the public names of events, such as `consumer.events.HEARTBEAT`. */
  constructor(client: string, names: Readonly<Record<string, string>>, logger: Logger) {
    this.#client = client
    this.#names = names
    this.#logger = logger
  }

  /** Whether the event has listeners. */
  hears(type: string): boolean {
    return this.#listeners.has(type)
  }

  on(type: string, listener: (event: never) => unknown): RemoveInstrumentationEventListener {
    if (!Object.values(this.#names).includes(type)) {
      const names = Object.keys(this.#names).map((name) => `${this.#client}.events.${name}`)
      throw new KafkaJSNonRetriableError(`Event name should be one of ${names.join(', ')}`)
    }
    const listeners = this.#listeners.get(type) ?? new Set()
    this.#listeners.set(type, listeners)
    listeners.add(listener)
    return () => {
      listeners.delete(listener)
      if (listeners.size === 0) this.#listeners.delete(type)
    }
  }

  /** Calls all listeners. If one throws, the error is logged and the others are still called. */
  emit(type: string, payload: unknown = null): void {
    const listeners = this.#listeners.get(type)
    if (listeners === undefined) return
    const event = { id: lastId++, type, timestamp: clock.nowMs(), payload }
    for (const listener of listeners) {
      void this.#call(type, listener, event)
    }
  }

  async #call(
    eventName: string,
    listener: (event: never) => unknown,
    event: object,
  ): Promise<void> {
    try {
      // A listener receives the event type with which it was registered.
      await listener(event as never)
    } catch (error) {
      const message = messageOf(error)
      this.#logger.error(`Failed to execute listener: ${message}`, {
        eventName,
        stack: error instanceof Error ? error.stack : undefined,
      })
    }
  }
}
