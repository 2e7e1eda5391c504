import { apis } from '@samsa/protocol'
import type { AddPartitionsToTxnResponse } from '@samsa/protocol'
import type { ReplyTurn } from '@samsa/wire'
import { code } from '../../base/error-codes.ts'
import { NodeConnections } from '../../network/node-connections.ts'
import type { BetweenBrokers } from '../../network/node-connections.ts'
import type {
  AddPartitions,
  AddPartitionsResult,
  Transactions,
} from '../../replicas/partitions/transactions.ts'

export interface RemoteTransactionsOptions extends BetweenBrokers {
  /** The coordinator of this broker. */
  readonly local: Transactions
  /** The partition of `__transaction_state` that a transactional id lives in. */
  readonly partitionOf: (transactionalId: string) => number
  readonly topic: string
  readonly turn: ReplyTurn
}

interface Waiting {
  readonly request: AddPartitions
  readonly done: (result: AddPartitionsResult) => void
}

const MAX_STRING_BYTES = 0x7fff

/**
 * Asks the coordinator of a transaction, wherever it is (Kafka's AddPartitionsToTxnManager): before
 * the first write of a transaction to a partition.
 */
export class RemoteTransactions implements Transactions {
  readonly #options: RemoteTransactionsOptions
  readonly #connections: NodeConnections
  /** By broker, while a request to it is in flight. */
  readonly #waiting = new Map<number, Waiting[]>()

  constructor(options: RemoteTransactionsOptions) {
    const { link, nodeId, requestTimeoutMs } = options
    this.#options = options
    this.#connections = new NodeConnections({
      link,
      clientId: `broker-${nodeId}-add-partitions-to-txn`,
      requestTimeoutMs,
    })
  }

  stop(): void {
    this.#connections.close()
  }

  addPartitions(request: AddPartitions, done: (result: AddPartitionsResult) => void): void {
    const { metadata, nodeId, local, partitionOf, topic } = this.#options
    const leader = metadata.partition(topic, partitionOf(request.transactionalId))?.leader ?? -1
    if (leader === nodeId) {
      local.addPartitions(request, done)
      return
    }
    // Bytes that are not UTF-8 grow when they are decoded. No coordinator knows such an id, and it
    // would fail the request that others share.
    if (Buffer.byteLength(request.transactionalId) > MAX_STRING_BYTES) {
      done(code.INVALID_PRODUCER_ID_MAPPING)
      return
    }
    const waiting = this.#waiting.get(leader)
    if (waiting !== undefined) waiting.push({ request, done })
    else this.#send(leader, [{ request, done }])
  }

  /**
   * A coordinator responds to the requests of a connection in order, each after a commit. So all
   * that arrive meanwhile share the next request.
   */
  #send(brokerId: number, due: readonly Waiting[]): void {
    const { metadata, listenerName, turn } = this.#options
    const address = metadata.address(brokerId, listenerName)
    if (address === undefined || due.length === 0) {
      this.#waiting.delete(brokerId)
      for (const { done } of due) done(code.COORDINATOR_NOT_AVAILABLE)
      return
    }
    const sent = new Map<string, Waiting>()
    const later: Waiting[] = []
    for (const pending of due) {
      if (sent.has(pending.request.transactionalId)) later.push(pending)
      else sent.set(pending.request.transactionalId, pending)
    }
    this.#waiting.set(brokerId, later)
    const transactions = Array.from(sent.values(), ({ request }) => ({
      ...request,
      topics: Array.from(request.topics, ([name, partitions]) => ({
        name,
        partitions: [...partitions],
      })),
    }))
    this.#connections.send(address, apis.AddPartitionsToTxn, { transactions }, (response) =>
      turn.run(() => {
        for (const { request, done } of sent.values()) done(toResult(request, response))
        this.#send(brokerId, later)
      }),
    )
  }
}

function toResult(
  request: AddPartitions,
  response: AddPartitionsToTxnResponse | undefined,
): AddPartitionsResult {
  if (response === undefined) return code.NETWORK_EXCEPTION
  // A producer must not see that brokers may not talk to each other.
  if (response.errorCode !== 0)
    return response.errorCode === code.CLUSTER_AUTHORIZATION_FAILED
      ? code.INVALID_TXN_STATE
      : response.errorCode
  const responded = new Map<string, Map<number, number>>()
  const result = response.resultsByTransaction.find(
    ({ transactionalId }) => transactionalId === request.transactionalId,
  )
  for (const { name, resultsByPartition } of result?.topicResults ?? []) {
    responded.set(
      name,
      new Map(
        resultsByPartition.map(({ partitionIndex, partitionErrorCode }) => [
          partitionIndex,
          partitionErrorCode,
        ]),
      ),
    )
  }
  return new Map(
    Array.from(request.topics, ([name, partitions]) => [
      name,
      partitions.map(
        (partition) => responded.get(name)?.get(partition) ?? code.UNKNOWN_SERVER_ERROR,
      ),
    ]),
  )
}
