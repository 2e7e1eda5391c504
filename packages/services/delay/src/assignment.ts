import { Cluster, Consumer } from '@samsa/client'
import type { ClusterOptions, TopicPartition } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { Logger } from '@samsa/ports'
import { DELAY_GROUP } from '@samsa/stdx/inventory'

const POLL_MS = 500
const ignore = (): void => {}
/** The consumer would warn that it gets no records. */
const SILENT: Logger = {
  name: DELAY_GROUP,
  enabled: () => false,
  trace: ignore,
  debug: ignore,
  info: ignore,
  warn: ignore,
  error: ignore,
}

/**
 * Divides the partitions of the queues among the schedulers of a cluster, as a consumer group that
 * reads and commits nothing. It only saves work: two schedulers with the same partition deliver no
 * record twice.
 */
export class Assignment {
  readonly #consumer: Consumer
  readonly #cluster: Cluster
  readonly #stop = new AbortController()
  readonly #running: Promise<void>
  #wanted: readonly string[] = []

  /** `changed` is called after each rebalance. */
  constructor(options: ClusterOptions, changed: () => void, failed: (error: unknown) => void) {
    this.#cluster = new Cluster(options)
    this.#consumer = new Consumer(
      this.#cluster,
      {
        groupId: DELAY_GROUP,
        groupProtocol: 'classic',
        partitionAssignmentStrategy: ['cooperative-sticky'],
        sessionTimeoutMs: 6000,
        heartbeatIntervalMs: 1000,
        enableAutoCommit: false,
        allowAutoCreateTopics: false,
      },
      { logger: SILENT },
    )
    this.#running = this.#run(changed, failed)
  }

  subscribe(queues: readonly string[]): void {
    this.#wanted = queues
  }

  has(queue: string, partition: number): boolean {
    return this.#consumer
      .assignment()
      .some((assigned) => assigned.topic === queue && assigned.partition === partition)
  }

  async close(): Promise<void> {
    this.#stop.abort()
    await this.#running
    await this.#consumer.close({ timeoutMs: 2000 }).catch(() => undefined)
    await this.#cluster.close()
  }

  async #run(changed: () => void, failed: (error: unknown) => void): Promise<void> {
    const { signal } = this.#stop
    const pause = (): Promise<void> =>
      sleep(this.#cluster.world.clock, POLL_MS, signal).catch(() => undefined)
    const assigned = (partitions: readonly TopicPartition[]): void => {
      this.#consumer.pause(partitions)
      changed()
    }
    for (let subscribed = ''; !signal.aborted;) {
      try {
        if (this.#wanted.join() !== subscribed) {
          subscribed = this.#wanted.join()
          if (subscribed === '') await this.#consumer.unsubscribe()
          else this.#consumer.subscribe(this.#wanted, { assigned })
        }
        await (subscribed === '' ? pause() : this.#consumer.poll({ timeoutMs: POLL_MS, signal }))
      } catch (error) {
        if (!signal.aborted) failed(error)
        await pause()
      }
    }
  }
}
