// Signals that arrive through Kafka, in Debezium's format: the key is the connector's topic prefix,
// and the value is `{"type": …, "data": {…}}`.
import { Kafka } from '@samsa/client'
import { withPrefix } from '@samsa/connect'
import { messageOf, unlessThrown } from '@samsa/stdx'
import { signalTopic } from '../settings.ts'
import type { CommonConfig } from '../settings.ts'
import type { CaptureContext } from './database.ts'
import type { Signal } from './signals.ts'

const RETRY_MS = 5000

interface Session {
  readonly config: CommonConfig
  readonly context: CaptureContext
  readonly progress: { signalOffset?: number | undefined }
}

interface Received {
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
}

/**
 * Reads the topic in the background, so that its outage does not stop the capture. The position is
 * part of the connector's offset, so a signal is stored together with its effect.
 */
export class SignalTopic {
  readonly #session: Session
  readonly #received: Received[] = []
  #next: number | undefined
  /** Lets the reader continue. It waits while signals are not taken, as in a blocking snapshot. */
  #resume = (): void => {}

  /** Reads until `signal` aborts. */
  constructor(session: Session, signal: AbortSignal) {
    this.#session = session
    this.#next = session.progress.signalOffset
    signal.addEventListener('abort', () => this.#resume())
    void this.#run(signal)
  }

  /** Passes the signals that have arrived for this connector to `handle`. */
  async apply(handle: (signal: Signal) => Promise<void>): Promise<void> {
    const { config, context, progress } = this.#session
    const prefix = config['topic.prefix']
    this.#resume()
    for (const { offset, key, value } of this.#received.splice(0)) {
      const place = `at offset ${offset}`
      if (key === null)
        context.warning('signal', `The signal ${place} was ignored. It needs the key ${prefix}.`)
      else if (key === prefix && value !== null) {
        const { id, type, data = {} } = unlessThrown(() => JSON.parse(value)) ?? {}
        await handle({ id: String(id ?? place), type: String(type), text: JSON.stringify(data) })
      }
      progress.signalOffset = offset + 1
    }
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { context } = this.#session
    while (!signal.aborted) {
      try {
        await this.#read(signal)
      } catch (error) {
        if (signal.aborted) return
        context.warning('signal topic', `Cannot read the signal topic: ${messageOf(error)}`)
        await context.sleep(RETRY_MS)
      }
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const { config, context } = this.#session
    const servers = config['signal.kafka.bootstrap.servers']
    // The worker's credentials are only sent to the worker's cluster.
    const cluster =
      servers === ''
        ? context.kafkaProperties
        : { 'bootstrap.servers': servers, ...withPrefix(context.properties, 'signal.consumer.') }
    await using kafka = new Kafka({ ...cluster, world: context.world })
    const consumer = kafka.consumer({
      autoOffsetReset: 'earliest',
      keyDeserializer: 'string',
      valueDeserializer: 'string',
    })
    const topic = signalTopic(config)
    const { length } = await consumer.partitionsFor(topic, { signal })
    if (length !== 1) throw new Error(`${topic} must exist with one partition, but has ${length}`)
    context.warning('signal topic', undefined)
    consumer.assign([
      { topic, partition: 0, ...(this.#next !== undefined && { offset: this.#next }) },
    ])
    while (!signal.aborted) {
      if (this.#received.length > 0) await new Promise<void>((resolve) => (this.#resume = resolve))
      else
        for (const { offset, key, value } of await consumer.poll({ signal })) {
          this.#received.push({ offset, key, value })
          this.#next = offset + 1
        }
    }
  }
}
