import { apis } from '@samsa/protocol'
import type { Input, WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@samsa/protocol'
import { addressOn } from '../../base/metadata-view.ts'
import { NodeConnections } from '../../network/node-connections.ts'
import type { BetweenBrokers } from '../../network/node-connections.ts'
import type { EndMarkers, MarkerResult } from './marker-writer.ts'

interface Waiting {
  readonly marker: EndMarkers
  readonly done: (results: readonly MarkerResult[]) => void
}

/**
 * Sends markers to the brokers that lead the partitions (Kafka's TransactionMarkerChannelManager):
 * one request at a time to each, with all that wait.
 */
export class RemoteMarkers {
  readonly #options: BetweenBrokers
  readonly #connections: NodeConnections
  readonly #waiting = new Map<number, Waiting[]>()
  readonly #busy = new Set<number>()

  constructor(options: BetweenBrokers) {
    const { link, nodeId, requestTimeoutMs } = options
    this.#options = options
    this.#connections = new NodeConnections({
      link,
      clientId: `broker-${nodeId}-txn-marker-sender`,
      requestTimeoutMs,
    })
  }

  stop(): void {
    this.#connections.close()
  }

  /** `done` gets no result of a partition if there was no response. */
  write(brokerId: number, marker: EndMarkers, done: Waiting['done']): void {
    const waiting = this.#waiting.get(brokerId)
    if (waiting !== undefined) {
      waiting.push({ marker, done })
      return
    }
    this.#waiting.set(brokerId, [{ marker, done }])
    if (!this.#busy.has(brokerId)) this.#options.link.clock.after(0, () => this.#send(brokerId))
  }

  #send(brokerId: number): void {
    const sent = this.#waiting.get(brokerId)
    if (sent === undefined || this.#busy.has(brokerId)) return
    this.#waiting.delete(brokerId)
    const { metadata, listenerName } = this.#options
    const broker = metadata.broker(brokerId)
    const address = broker && addressOn(broker, listenerName)
    if (address === undefined) {
      for (const { done } of sent) done([])
      return
    }
    this.#busy.add(brokerId)
    this.#connections.send(
      address,
      apis.WriteTxnMarkers,
      { markers: sent.map(({ marker }) => buildMarkerBody(marker)) },
      (response) => {
        this.#busy.delete(brokerId)
        for (const { marker, done } of sent)
          done(response === undefined ? [] : collectResults(marker.producerId, response))
        this.#send(brokerId)
      },
    )
  }
}

function buildMarkerBody(
  marker: EndMarkers,
): NonNullable<Input<typeof WriteTxnMarkersRequest>['markers']>[number] {
  const {
    producerId,
    producerEpoch,
    commit: transactionResult,
    coordinatorEpoch,
    transactionVersion,
  } = marker
  const topics = Array.from(marker.topics, ([name, partitions]) => ({
    name,
    partitionIndexes: [...partitions],
  }))
  return {
    producerId,
    producerEpoch,
    transactionResult,
    coordinatorEpoch,
    transactionVersion,
    topics,
  }
}

/** A producer has one transaction that ends at a time. */
function collectResults(producerId: number, { markers }: WriteTxnMarkersResponse): MarkerResult[] {
  const topics = markers
    .filter((marker) => marker.producerId === producerId)
    .flatMap((marker) => marker.topics)
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, errorCode }) => ({ topic, partition, errorCode })),
  )
}
