import { ClientKafka } from '@nestjs/microservices'
import { firstValueFrom, lastValueFrom, race, timer } from 'rxjs'
import type { Observable } from 'rxjs'
import { createKafka } from './kafka-client.ts'
import type { TransportOptions } from './kafka-client.ts'
import { replyAssigner } from './reply-assigner.ts'

const CLOSE_TIMEOUT_MS = 30_000

/**
 * Nest's ClientKafka on Samsa's client: `{ customClass: SamsaClientKafka, options }` in place of
 * `{ transport: Transport.KAFKA, options }`.
 */
export class SamsaClientKafka extends ClientKafka {
  /** With the type of the base class, a strict compiler rejects this class as `customClass`. */
  declare protected readonly _status$: never
  /** The events that have no outcome yet. */
  readonly #emits = new Set<Promise<unknown>>()

  constructor(options: TransportOptions = {}) {
    const partitionAssigners = [replyAssigner(() => this.getConsumerAssignments())]
    super({ ...options, consumer: { partitionAssigners, ...options.consumer } } as TransportOptions)
  }

  /** Nest 11 needs the client at once, and Nest 12 awaits it. */
  override createClient(): never {
    return createKafka(
      this.options,
      { clientId: this.clientId, brokers: this.brokers },
      this.logger,
    ) as never
  }

  /** @internal Nest 11 would keep a failed attempt, and reject all later calls with its error. */
  override async connect(): ReturnType<ClientKafka['connect']> {
    const connecting = super.connect()
    const attempt = this.initialized
    try {
      return await connecting
    } catch (error) {
      if (this.initialized !== attempt) throw error
      this.initialized = null
      await Promise.allSettled([this._consumer?.disconnect(), this._producer?.disconnect()])
      throw error
    }
  }

  /**
   * Sends an event to the topic `pattern`, whether or not the result is subscribed to. The result
   * completes when the broker has acknowledged it; {@link close} waits for that.
   */
  // oxlint-disable-next-line typescript/no-explicit-any, typescript/no-unnecessary-type-parameters -- the signature of Nest
  override emit<Result = any, Input = unknown>(pattern: unknown, data: Input): Observable<Result> {
    return this.#track(super.emit<Result, Input>(pattern, data))
  }

  /** Like {@link emit}, for several events to one topic. */
  // oxlint-disable-next-line typescript/no-explicit-any, typescript/no-unnecessary-type-parameters -- the signature of Nest
  override emitBatch<Result = any, Input = unknown>(
    pattern: unknown,
    data: { messages: Input[] },
  ): Observable<Result> {
    return this.#track(super.emitBatch<Result, Input>(pattern, data))
  }

  /**
   * Waits for all events first, for up to 30 seconds. Nest drops those that still wait for the
   * connection or the serializer.
   */
  override async close(): Promise<void> {
    await firstValueFrom(race(Promise.all(this.#emits), timer(CLOSE_TIMEOUT_MS)))
    await super.close()
  }

  /** Nest sends an event once, however many subscribe to its outcome. */
  #track<Result>(outcome: Observable<Result>): Observable<Result> {
    const forget = (): boolean => this.#emits.delete(settled)
    const settled = lastValueFrom(outcome).then(forget, forget)
    this.#emits.add(settled)
    return outcome
  }
}
