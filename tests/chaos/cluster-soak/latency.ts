import { Kafka } from '@samsa/client'
import type { Properties } from '../../harness/ledger/access.ts'

/** It always has new records, so the workloads read it too. */
export const TICKS = 'ledger.ticks'
export const TICK_PARTITIONS = 3
const TICK_MS = 50
const PADDING = ' '.repeat(100)

/**
 * Measures the time from `send` with `acks=all` to a consumer. It sends at a fixed rate without
 * waiting, so a stall counts for each record that it delays. It runs until its process ends.
 */
export class LatencyProbe {
  readonly #latenciesMs: number[] = []

  constructor(properties: Properties, onError: (error: unknown) => void) {
    const kafka = new Kafka(properties)
    const producer = kafka.producer({ lingerMs: 0 })
    let sent = 0
    setInterval(() => {
      const [partition, value] = [sent++ % TICK_PARTITIONS, `${performance.now()}${PADDING}`]
      producer.send({ topic: TICKS, partition, value }).catch(onError)
    }, TICK_MS)
    const consumer = kafka.consumer({ groupId: 'ledger-ticks', valueDeserializer: 'string' })
    consumer.subscribe([TICKS])
    consumer
      .run({
        eachRecord: ({ value }) => void this.#latenciesMs.push(performance.now() - Number(value)),
      })
      .finished.catch(onError)
  }

  /** Of the records that have arrived since the last call. */
  takeLatenciesMs(): number[] {
    return this.#latenciesMs.splice(0)
  }
}
