// Signals that arrive through Kafka, in Debezium's format: the key is the connector's topic prefix,
// and the value is `{"type": …, "data": {…}}`.
import { Kafka } from '@samsa/client'
import { withPrefix } from '@samsa/connect'
import { messageOf, unlessThrown } from '@samsa/stdx'
import { signalTopic } from '../settings.ts'
import type { CommonConfig } from '../settings.ts'
import type { CaptureContext } from './database.ts'

const RETRY_MS = 5000

interface Session {
  readonly config: CommonConfig
  readonly context: CaptureContext
  readonly progress: { signalOffset?: number | undefined }
}

/** `data` is JSON. */
type Handler = (id: string, type: string, data: string) => Promise<void>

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

  /** Reads until `signal` aborts. */
  constructor(session: Session, signal: AbortSignal) {
    this.#session = session
    this.#next = session.progress.signalOffset
    void this.#run(signal)
  }

  /** Passes the signals that have arrived for this connector to `handle`. */
  async apply(handle: Handler): Promise<void> {
    const { config, progress } = this.#session
    for (const { offset, key, value } of this.#received.splice(0)) {
      if (key === config['topic.prefix'] && value !== null) {
        const { id, type, data = {} } = unlessThrown(() => JSON.parse(value)) ?? {}
        const name = String(id ?? `at offset ${offset}`)
        await handle(name, String(type), JSON.stringify(data))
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
    while (!signal.aborted)
      for (const { offset, key, value } of await consumer.poll({ signal })) {
        this.#received.push({ offset, key, value })
        this.#next = offset + 1
      }
  }
}
