import type { PartitionLog } from '@samsa/log'
import { emptyImage, imageRecords } from '@samsa/metadata'
import type { MetadataImage } from '@samsa/metadata'
import { assert } from '@samsa/stdx'
import type { QuorumHost } from '../../../packages/server/broker/src/controller/quorum/quorum-host.ts'
import { StoredLog } from '../../../packages/server/log/src/partition/stored-log.ts'

/** Checks every election of the quorum and every image that a node publishes. */
export class QuorumWatch {
  /** The newest image that any node has published. */
  image = emptyImage
  /** The leader of the newest epoch that has had one. */
  leader = { id: -1, epoch: 0 }
  /** The broker epochs of processes that end without a clean shutdown. */
  readonly #crashed = new Set<number>()
  /** The node that leads each epoch, and its process once others can have heard of that. */
  readonly #leaders = new Map<number, { readonly nodeId: number; process?: symbol }>()
  /**
   * The metadata log of each node, and the highest offset below which its earlier processes have
   * flushed theirs.
   */
  readonly #logs = new Map<number, { readonly log: PartitionLog; readonly earlierEnd: number }>()
  /** The first image that was published at each offset. */
  readonly #images = new Map<number, MetadataImage>()

  watch(nodeId: number, quorum: QuorumHost, log: PartitionLog): void {
    const process = Symbol()
    this.#logs.set(nodeId, { log, earlierEnd: this.#flushedEnd(nodeId) })
    quorum.onLeaderChange(() => {
      if (quorum.raft.isLeader) this.#elected(nodeId, process, quorum, log)
    })
    quorum.publishTo({
      name: 'quorum watch',
      onMetadataUpdate: (_delta, image, { from }) => {
        // A new leader first completes a load that it has begun as a follower.
        const isNew =
          image.provenance.lastContainedOffset > this.image.provenance.lastContainedOffset
        this.#published(nodeId, image)
        if (from === 'snapshot') this.compare(nodeId, image)
        else if (quorum.raft.isLeader && isNew) this.#committed(quorum, image)
      },
    })
  }

  /** The serving process of a broker ends without a clean shutdown. */
  crashes(brokerId: number): void {
    this.#crashed.add(this.image.cluster.brokers.get(brokerId)?.epoch ?? -1)
  }

  /** Compares the whole content of an image with that of the first node at the same offset. */
  compare(nodeId: number, image: MetadataImage): void {
    const offset = image.provenance.lastContainedOffset
    const different = formatLines(image).symmetricDifference(
      formatLines(this.#images.get(offset) ?? emptyImage),
    )
    assert(
      different.size === 0,
      () => `metadata differs: node ${nodeId} at offset ${offset}, in ${[...different].join('\n')}`,
    )
  }

  #elected(nodeId: number, process: symbol, { raft }: QuorumHost, log: PartitionLog): void {
    const { epoch } = raft
    const leader = this.#leaders.get(epoch) ?? { nodeId }
    assert(
      leader.nodeId === nodeId && (leader.process ?? process) === process,
      () => `two leaders: node ${nodeId} leads epoch ${epoch} of the quorum after another process`,
    )
    this.#leaders.set(epoch, leader)
    // A process that is killed while its victory is queued has sent nothing, and may win again.
    log.queue.whenDone((error) => {
      if (error === undefined) leader.process = process
    }, log.queue.lastFlush)
    // Delayed votes can elect the leader of an epoch that is over.
    if (epoch < this.leader.epoch) return
    this.leader = { id: nodeId, epoch }
    const { lastContainedOffset: offset, lastContainedEpoch } = this.image.provenance
    if (offset < raft.startOffset) return
    // The log is not read, because its disk may be failing.
    const epochEnd = log.endOffsetForEpoch(lastContainedEpoch)
    assert(
      epochEnd?.leaderEpoch === lastContainedEpoch && epochEnd.endOffset > offset,
      () =>
        `metadata lost: node ${nodeId} leads epoch ${epoch} without the committed offset ${offset}`,
    )
  }

  /** A leader commits up to a record of its own epoch that a majority has flushed (Raft, 5.4.2). */
  #committed({ raft }: QuorumHost, { provenance }: MetadataImage): void {
    const { lastContainedOffset: offset, lastContainedEpoch: epoch } = provenance
    assert(
      epoch === raft.epoch,
      () =>
        `committed too early: offset ${offset} of epoch ${epoch} by the leader of epoch ${raft.epoch}`,
    )
    const voters = raft.voters.ids()
    const flushed = voters.filter((id) => this.#flushedEnd(id) > offset)
    assert(
      2 * flushed.length > voters.length,
      () =>
        `committed too early: ${flushed.length} of ${voters.length} voters have flushed offset ${offset}`,
    )
  }

  #flushedEnd(nodeId: number): number {
    const known = this.#logs.get(nodeId)
    if (known === undefined) return 0
    assert(known.log instanceof StoredLog, 'the metadata log is on a disk')
    // The public recovery point falls back after a roll, until the indexes are synced too.
    const { recoveryPoint } = known.log.log
    // The records before the start of a log are in a snapshot.
    return Math.max(known.earlierEnd, recoveryPoint, known.log.logStartOffset)
  }

  /** Two logs with the same epoch at an offset are equal up to there (Raft, 5.3). */
  #published(nodeId: number, image: MetadataImage): void {
    const { lastContainedOffset: offset, lastContainedEpoch: epoch } = image.provenance
    const first = this.#images.get(offset) ?? image
    const known = first.provenance.lastContainedEpoch
    assert(
      known === epoch,
      () =>
        `metadata differs: offset ${offset} is of epoch ${epoch} on node ${nodeId}, and of ${known} on another`,
    )
    this.#images.set(offset, first)
    if (offset <= this.image.provenance.lastContainedOffset) return
    checkIsrs(image)
    for (const { id, epoch: before } of this.image.cluster.brokers.values()) {
      const broker = image.cluster.brokers.get(id)
      if (this.#crashed.has(before) && broker?.epoch !== before && broker?.fenced === true)
        checkNotEligible(id, image)
    }
    this.image = image
  }
}

/** A fenced broker cannot lead, so it must not count as in sync (KIP-841). */
function checkIsrs({ topics, cluster }: MetadataImage): void {
  for (const { name, partitions } of topics.byId.values()) {
    for (const [index, { isr, leader, replicas }] of partitions.entries()) {
      // As in Kafka, a reassignment that is cancelled while no old replica is in sync makes the
      // first of them the ISR, also if it is fenced.
      const awaitsPreferredReplica =
        name === 'unclean' && leader < 0 && isr.length === 1 && isr[0] === replicas[0]
      if (awaitsPreferredReplica) continue
      const fenced = isr.find((id) => cluster.brokers.get(id)?.fenced !== false)
      assert(
        fenced === undefined,
        () => `fenced broker in the ISR: node ${fenced} in ${name}-${index}`,
      )
    }
  }
}

function formatLines(image: MetadataImage): Set<string> {
  return new Set(imageRecords(image).map((record) => JSON.stringify(record)))
}

/** A broker that registers after a crash may have lost records (KIP-966). */
function checkNotEligible(brokerId: number, { topics }: MetadataImage): void {
  for (const { name, partitions } of topics.byId.values()) {
    assert(
      !partitions.some(({ elr }) => elr.includes(brokerId)),
      () => `crashed broker in the ELR: node ${brokerId} in ${name}`,
    )
  }
}
