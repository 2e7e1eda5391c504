import type { FetchRequest } from '@samsa/protocol'
import type { IdleReader, Partition } from '../partitions/partition.ts'

type RequestedPartition = FetchRequest['topics'][number]['partitions'][number]

/**
 * A partition of a fetch request. In a session it also has the values of the last response
 * (KIP-227).
 */
export class FetchTarget implements IdleReader {
  /** undefined if the topic id is not known. */
  topic: string | undefined
  readonly topicId: string
  readonly partition: number
  fetchOffset = 0
  maxBytes = 0
  currentLeaderEpoch = -1
  lastFetchedEpoch = -1
  logStartOffset = -1
  reportedHighWatermark = -1
  reportedLogStartOffset = -1
  /** A session reads its targets in the order of their ranks. */
  rank = 0
  /** The `IdlePartitions` of its session. */
  owner: { wake(target: FetchTarget): void } | undefined
  /** Its partition, while the session skips it. */
  idleAt: Partition | undefined
  /** Whether its owner has it in the list of those that may be active. */
  isListed = false

  constructor(topic: string | undefined, topicId: string, request: RequestedPartition) {
    this.topic = topic
    this.topicId = topicId
    this.partition = request.partition
    this.update(request)
  }

  wake(): void {
    this.owner?.wake(this)
  }

  update(request: RequestedPartition): void {
    this.wake()
    this.fetchOffset = request.fetchOffset
    this.maxBytes = request.partitionMaxBytes
    this.currentLeaderEpoch = request.currentLeaderEpoch
    this.lastFetchedEpoch = request.lastFetchedEpoch
    this.logStartOffset = request.logStartOffset
  }
}
