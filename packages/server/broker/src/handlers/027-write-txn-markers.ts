import { apis, NO_PRODUCER_EPOCH, NO_PRODUCER_ID } from '@samsa/protocol'
import type { Input, WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@samsa/protocol'
import { pushAll } from '@samsa/stdx'
import { handleInTurns } from '../requests/respond-in-turns.ts'
import { cluster } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import type { EndMarkers, MarkerResult } from '../coordinators/transaction/marker-writer.ts'
import { partitionsByTopic } from './partitions-by-topic.ts'

/** 1 flexible · 2 transaction version (KIP-1228) */
export const writeTxnMarkers = brokerHandler(apis.WriteTxnMarkers, {
  needs: [cluster('ClusterAction', { or: { operation: 'Alter', resource: 'Cluster' } })],
  errorResponse: (request, { errorCode }) => allPartitions(request, errorCode),
  handle(context, request, call) {
    // Kafka cannot create such a marker, and rejects the whole request.
    if (
      request.markers.some(
        ({ producerId, producerEpoch }) =>
          producerId === NO_PRODUCER_ID || producerEpoch === NO_PRODUCER_EPOCH,
      )
    ) {
      return allPartitions(request, code.UNKNOWN_SERVER_ERROR)
    }
    const write = function* (): Generator<void, void> {
      const markers: EndMarkers[] = []
      for (const marker of request.markers) markers.push(yield* buildMarkers(marker))
      context.markers.write(markers, (results) => {
        call.reply({
          markers: Array.from(byProducer(markers, results), ([producerId, of]) => ({
            producerId,
            topics: byTopic(of),
          })),
        })
      })
    }
    return handleInTurns(context, call, write())
  },
})

function allPartitions(
  request: WriteTxnMarkersRequest,
  errorCode: number,
): Input<typeof WriteTxnMarkersResponse> {
  return {
    markers: request.markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    })),
  }
}

function* buildMarkers(
  marker: WriteTxnMarkersRequest['markers'][number],
): Generator<void, EndMarkers> {
  const {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    transactionResult: commit,
    transactionVersion,
  } = marker
  return {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    commit,
    transactionVersion,
    topics: yield* partitionsByTopic(
      marker.topics.map(({ name, partitionIndexes }) => ({ name, partitions: partitionIndexes })),
    ),
  }
}

/** Merges the results by producer id, because the response has one entry per producer. */
function byProducer(
  markers: readonly EndMarkers[],
  results: readonly (readonly MarkerResult[])[],
): Map<number, MarkerResult[]> {
  const producers = new Map<number, MarkerResult[]>()
  markers.forEach(({ producerId }, at) => {
    const of = results[at] ?? []
    const before = producers.get(producerId)
    if (before !== undefined) pushAll(before, of)
    else if (of.length > 0) producers.set(producerId, [...of])
  })
  return producers
}

/**
 * Groups the results by topic. If several markers have the same partition, the last result is
 * returned.
 */
function byTopic(
  results: readonly MarkerResult[],
): { name: string; partitions: { partitionIndex: number; errorCode: number }[] }[] {
  const topics = new Map<string, Map<number, number>>()
  for (const { topic, partition, errorCode } of results) {
    const partitions = topics.get(topic) ?? new Map<number, number>()
    topics.set(topic, partitions.set(partition, errorCode))
  }
  return Array.from(topics, ([name, partitions]) => ({
    name,
    partitions: Array.from(partitions, ([partitionIndex, errorCode]) => ({
      partitionIndex,
      errorCode,
    })),
  }))
}
