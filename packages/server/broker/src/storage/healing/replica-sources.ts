import type { Copy, PartitionLog } from '@samsa/log'
import { apis, errorByCode } from '@samsa/protocol'
import { code } from '../../base/error-codes.ts'
import { DEBUGGING_REPLICA } from '../../replicas/fetch/partition-read.ts'
import { NodeConnections } from '../../network/node-connections.ts'
import type { BetweenBrokers } from '../../network/node-connections.ts'
import { NO_COPY } from './repair-source.ts'
import type { RepairSources } from './repair-source.ts'

/** The copy is checked and written on the event loop. */
const FETCH_BYTES = 256 * 1024
/** Repairs run one after another, so a silent broker must not hold them up for long. */
const TIMEOUT_MS = 5000

/**
 * Reads copies from the other replicas with the Fetch of a consumer. Followers respond to it too
 * (KIP-392), also those of Apache Kafka. It returns only committed records, and does not count as
 * replication.
 */
export class ReplicaSources {
  readonly #options: BetweenBrokers
  readonly #connections: NodeConnections

  constructor(options: BetweenBrokers) {
    this.#options = options
    const clientId = `broker-${options.nodeId}-repair`
    this.#connections = new NodeConnections({
      link: options.link,
      clientId,
      requestTimeoutMs: TIMEOUT_MS,
    })
  }

  stop(): void {
    this.#connections.close()
  }

  readonly of: RepairSources = (log) => {
    const { metadata, nodeId } = this.#options
    const { replicas = [], isr = [] } =
      metadata.topicById(log.topicId)?.partitions[log.partition] ?? {}
    const others = [...new Set([...isr, ...replicas])].filter((id) => id !== nodeId)
    return others.map((id) => ({
      name: `broker ${id}`,
      read: (offset) => this.#fetch(id, log, offset),
    }))
  }

  #fetch(
    brokerId: number,
    { topic, topicId, partition, config }: PartitionLog,
    fetchOffset: number,
  ): Promise<Copy> {
    const address = this.#options.metadata.address(brokerId, this.#options.listenerName)
    if (address === undefined) return Promise.reject(new Error('it is down'))
    const body = (version: number) => ({
      ...(version < 15
        ? { replicaId: DEBUGGING_REPLICA }
        : { replicaState: { replicaId: DEBUGGING_REPLICA, replicaEpoch: -1 } }),
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: FETCH_BYTES,
      // Only this level lists the aborted transactions. It ends at an open transaction, so other
      // logs do without.
      isolationLevel: config.cleanupPolicy.includes('compact') ? 1 : 0,
      topics: [
        {
          topic,
          topicId,
          partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }],
        },
      ],
    })
    return new Promise((resolve, reject) => {
      this.#connections.send(address, apis.Fetch, body, (response, error) => {
        const result = response?.responses[0]?.partitions[0]
        if (result === undefined)
          return reject(
            error ??
              new Error(response?.errorCode ? errorByCode(response.errorCode).name : 'throttled'),
          )
        const { errorCode, records, abortedTransactions, lastStableOffset } = result
        if (errorCode === code.CORRUPT_MESSAGE || errorCode === code.OFFSET_OUT_OF_RANGE)
          return resolve(NO_COPY)
        if (errorCode !== 0) return reject(new Error(errorByCode(errorCode).name))
        if (records !== null && records.length > 0) return resolve({ records, abortedTransactions })
        if (lastStableOffset <= fetchOffset)
          return reject(new Error('its records are not committed yet'))
        resolve(NO_COPY)
      })
    })
  }
}
