import type { PartitionId, RemoteSegment } from '@samsa/log/tier'
import { allocateProducerIdsApi } from '../../controller/apis/controller-decisions.ts'
import { keyOf } from './metadata-topic.ts'
import { deleteObjects, deleteSegments } from './segment-deletion.ts'
import type { Tier } from './tier.ts'
import { ownCaller } from '../../controller/controller-caller.ts'

const IMAGE_CHECK_MS = 20

/**
 * Deletes the segments of topics that were deleted or have turned remote storage off (KIP-950). For
 * a deleted topic this is the work of its last leader, and also of the leader of its metadata
 * partition, so that nothing stays behind if a broker was down.
 */
export class Purge {
  readonly #tier: Tier
  readonly #isTiered: (topic: string) => boolean
  /** The partitions that this broker led when their topic was deleted. */
  readonly #lastLed = new Set<string>()

  constructor(tier: Tier, isTiered: (topic: string) => boolean) {
    this.#tier = tier
    this.#isTiered = isTiered
  }

  ledToTheEnd(partition: PartitionId): void {
    this.#lastLed.add(keyOf(partition))
  }

  async run(): Promise<void> {
    const { topic, purging, leftovers } = this.#tier
    for (const [segment, partition] of topic.takeAbandoned()) leftovers.set(segment, partition)
    for (const [segment, partition] of leftovers) {
      await deleteObjects(this.#tier, partition, segment)
      leftovers.delete(segment)
    }
    const lastLed = [...this.#lastLed]
    const orphans = topic.partitions().flatMap((partition): [PartitionId, RemoteSegment[]][] => {
      const segments = this.#isOrphan(partition) ? topic.segmentsOf(partition) : undefined
      return segments === undefined
        ? []
        : [[partition, segments.inState('copying', 'copied', 'deleting')]]
    })
    if (orphans.length > 0) await this.#awaitCurrentImage()
    for (const [partition, segments] of orphans) {
      purging.add(keyOf(partition))
      await deleteSegments(this.#tier, partition, segments, () =>
        this.#isOrphan(partition),
      ).finally(() => purging.delete(keyOf(partition)))
    }
    for (const key of lastLed) this.#lastLed.delete(key)
  }

  #isOrphan(partition: PartitionId): boolean {
    const { metadata, topic, config, partitions } = this.#tier
    const { nodeId } = config.static
    const existing = metadata.topicById(partition.topicId)
    if (existing === undefined)
      return this.#lastLed.has(keyOf(partition)) || topic.leaderFor(partition) === nodeId
    const hosted = partitions.topicById(partition.topicId)?.partitions[partition.index]
    return (
      hosted?.isLeader === true && hosted.remote === undefined && !this.#isTiered(existing.name)
    )
  }

  /**
   * The metadata of this broker may be old: a topic that it lacks may be new, not deleted. So the
   * controller is made to commit a record, which only the active one can, and the image must reach
   * that record. Allocating producer ids is the one such request without other effects.
   */
  async #awaitCurrentImage(): Promise<void> {
    const { controller, config, brokerEpoch, metadata, timers } = this.#tier
    const firstId = await new Promise<number>((resolve, reject) =>
      controller.send(
        allocateProducerIdsApi,
        ownCaller(0),
        { brokerId: config.static.nodeId, brokerEpoch: brokerEpoch() },
        (response) => {
          if (response !== undefined && (response.errorCode ?? 0) === 0)
            resolve(response.producerIdStart ?? 0)
          else reject(new Error('the controller does not respond'))
        },
      ),
    )
    while (metadata.image.nextProducerId <= firstId) await timers.sleep(IMAGE_CHECK_MS)
  }
}
