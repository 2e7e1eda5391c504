import { AddPartitionsToTxnRequest, AddPartitionsToTxnResponse } from '@samsa/protocol'
import { code } from '../error-codes.ts'
import type { MetadataView } from '../metadata-view.ts'
import { NodeConnections } from '../network/node-connections.ts'
import type { NodeLink } from '../network/node-connections.ts'
import type { AddPartitions, AddPartitionsResult, Transactions } from './transactions.ts'

export interface RemoteTransactionsOptions {
  readonly link: NodeLink
  readonly nodeId: number
  readonly metadata: MetadataView
  /** Of the brokers among themselves. */
  readonly listenerName: string
  readonly requestTimeoutMs: number
  /** The coordinator of this broker. */
  readonly local: Transactions
  /** The partition of `__transaction_state` that a transactional id lives in. */
  readonly partitionOf: (transactionalId: string) => number
  readonly topic: string
}

const api = { request: AddPartitionsToTxnRequest, response: AddPartitionsToTxnResponse }

/** Asks the coordinator of a transaction, wherever it is (Kafka's AddPartitionsToTxnManager): before the first write of a transaction to a partition. */
export class RemoteTransactions implements Transactions {
  readonly #options: RemoteTransactionsOptions
  readonly #connections: NodeConnections

  constructor(options: RemoteTransactionsOptions) {
    const { link, nodeId, requestTimeoutMs } = options
    this.#options = options
    this.#connections = new NodeConnections({ link, clientId: `broker-${nodeId}-add-partitions-to-txn`, requestTimeoutMs })
  }

  stop(): void {
    this.#connections.close()
  }

  addPartitions(request: AddPartitions, done: (result: AddPartitionsResult) => void): void {
    const { metadata, listenerName, nodeId, local, partitionOf, topic } = this.#options
    const leader = metadata.partition(topic, partitionOf(request.transactionalId))?.leader ?? -1
    if (leader === nodeId) {
      local.addPartitions(request, done)
      return
    }
    const address = metadata.address(leader, listenerName)
    if (address === undefined) {
      done(code.COORDINATOR_NOT_AVAILABLE)
      return
    }
    const { transactionalId, producerId, producerEpoch, verifyOnly } = request
    const topics = Array.from(request.topics, ([name, partitions]) => ({ name, partitions: [...partitions] }))
    const body = { transactions: [{ transactionalId, producerId, producerEpoch, verifyOnly, topics }] }
    this.#connections.send(address, api, body, (response) => done(resultOf(request, response)))
  }
}

function resultOf(request: AddPartitions, response: AddPartitionsToTxnResponse | undefined): AddPartitionsResult {
  if (response === undefined) return code.NETWORK_EXCEPTION
  // A producer must not see that brokers may not talk to each other.
  if (response.errorCode !== 0)
    return response.errorCode === code.CLUSTER_AUTHORIZATION_FAILED ? code.INVALID_TXN_STATE : response.errorCode
  const answered = new Map<string, Map<number, number>>()
  for (const { name, resultsByPartition } of response.resultsByTransaction[0]?.topicResults ?? []) {
    answered.set(name, new Map(resultsByPartition.map(({ partitionIndex, partitionErrorCode }) => [partitionIndex, partitionErrorCode])))
  }
  return new Map(
    Array.from(request.topics, ([name, partitions]) => [
      name,
      partitions.map((partition) => answered.get(name)?.get(partition) ?? code.UNKNOWN_SERVER_ERROR),
    ]),
  )
}
