// Work that makes brokers open, rename and remove files all the time.
import { randomInt } from 'node:crypto'
import { Kafka } from '@samsa/client'
import { sleep } from '../../harness/children.ts'
import type { Cluster } from '../../harness/cluster.ts'
import { readTopic } from '../../harness/ledger/books.ts'
import type { Settings } from '../../harness/nodes.ts'
import type { Transcript } from '../../harness/suite.ts'

export const CHURN_SETTINGS: Settings = {
  'log.roll.ms': '1000',
  'log.cleaner.backoff.ms': '100',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'log.segment.delete.delay.ms': '100',
}

const COMPACTED = 'compacted'
const PARTITIONS = 3
const KEYS = 500
const BRIEFLY = { timeoutMs: 3000 }

/** Overwrites the keys of a compacted topic, moves its replicas, and creates and deletes topics. */
export class FileChurn implements AsyncDisposable {
  readonly #cluster: Cluster
  readonly #kafka: Kafka
  /** The last acknowledged value of each key. */
  readonly #values = new Map<string, string>()
  readonly #errors: string[] = []
  readonly #loops: Promise<unknown>
  #isStopped = false

  private constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#kafka = new Kafka({ bootstrapServers: cluster.bootstrap })
    const producer = this.#kafka.producer()
    const write = async (count: number): Promise<void> => {
      const [key, value] = [`${randomInt(KEYS)}`, `${count}`]
      await producer.send({ topic: COMPACTED, key, value })
      this.#values.set(key, value)
    }
    // The requests of an operator may fail during a fault, but no write may.
    this.#loops = Promise.all([
      this.#repeat(20, (count) => write(count).catch((error) => this.#errors.push(String(error)))),
      this.#repeat(1000, () => this.#moveReplica().catch(() => {})),
      this.#repeat(500, (count) => this.#replaceTopic(`short-${count % 2}`).catch(() => {})),
    ])
  }

  static async start(cluster: Cluster): Promise<FileChurn> {
    const configs = { 'cleanup.policy': 'compact', 'min.insync.replicas': '2', 'segment.ms': '200' }
    const topic = { name: COMPACTED, partitions: PARTITIONS, replicationFactor: 3, configs }
    ;(await cluster.admin.createTopics([topic])).all()
    return new FileChurn(cluster)
  }

  /** Ends the work. Checks that the replicas of each broker have the last value of every key. */
  async verify(log: Transcript): Promise<void> {
    await this[Symbol.asyncDispose]()
    log.equal('the failed writes', this.#errors, [])
    const { admin, brokers } = this.#cluster
    for (const { id } of brokers) {
      const replicas = [id, ...brokers.map((broker) => broker.id).filter((other) => other !== id)]
      const changes = Array.from({ length: PARTITIONS }, (_each, partition) => ({
        topic: COMPACTED,
        partition,
        replicas,
      }))
      ;(await admin.alterPartitionReassignments(changes)).all()
      await this.#cluster.electPreferredLeaders()
      const stored = await readTopic(admin, COMPACTED)
      const found = new Map(stored.map(({ key, value }) => [String(key), String(value)]))
      const wrong = [...this.#values].filter(([key, value]) => found.get(key) !== value)
      log.equal(`the values that broker ${id} lacks`, wrong, [])
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true
    await this.#loops
    await this.#kafka.close()
  }

  async #repeat(pauseMs: number, step: (count: number) => Promise<unknown>): Promise<void> {
    for (let count = 0; !this.#isStopped; count++) await step(count).then(() => sleep(pauseMs))
  }

  async #moveReplica(): Promise<void> {
    const { admin, brokers } = this.#cluster
    const partition = randomInt(PARTITIONS)
    const moves = brokers.map(({ id, logDirs }) => {
      const path = logDirs[randomInt(logDirs.length)] ?? ''
      return { topic: COMPACTED, partition, brokerId: id, path }
    })
    await admin.alterReplicaLogDirs(moves, BRIEFLY)
  }

  async #replaceTopic(name: string): Promise<void> {
    await this.#cluster.admin.deleteTopics([name], BRIEFLY)
    await this.#cluster.admin.createTopics([{ name, partitions: 2, replicationFactor: 3 }], BRIEFLY)
  }
}
