import { decodeEpochs } from '@samsa/log'
import type { PartitionLog } from '@samsa/log'
import { apis } from '@samsa/protocol'
import { lastEpochOf } from '@samsa/log/tier'
import type { RemoteSegment } from '@samsa/log/tier'
import type { Partition } from '../../replicas/partitions/partition.ts'
import { accepted, POINTS } from './broker-calls.ts'
import { RemoteFile } from './remote-file.ts'
import type { Tier } from './tier.ts'

/**
 * Lets the log of a follower begin where its leader can continue it (Kafka's TierStateMachine). The
 * log gets the leader epochs and the producers of the remote segment before that offset. Nothing
 * changes once `isWanted` is false.
 */
export async function restartFollower(
  tier: Tier,
  partition: Partition,
  log: PartitionLog,
  isWanted: () => boolean,
): Promise<void> {
  const { leader, leaderEpoch } = partition.registration
  const asked = [{ partitionIndex: partition.index, currentLeaderEpoch: leaderEpoch }]
  const offsetAt = async (point: keyof typeof POINTS): Promise<number> => {
    const [response] = await tier.leaders.listOffsets(
      leader,
      tier.config.static.nodeId,
      partition.topic,
      asked,
      POINTS[point],
    )
    return accepted(response, `the leader does not report its ${point} offset`).offset
  }
  const logStartOffset = await offsetAt('earliest')
  const skipsTiered =
    tier.config.current.get('follower.fetch.last.tiered.offset.enable') && log.logEndOffset === 0
  const wanted = Math.max(
    await offsetAt('earliestLocal'),
    skipsTiered ? await offsetAt('earliestPendingUpload') : -1,
  )
  if (!isWanted() || wanted <= log.logEndOffset) return
  if (wanted <= logStartOffset) return log.truncateFullyAndStartAt(logStartOffset)
  const segment = await segmentBefore(tier, partition, wanted)
  const file = new RemoteFile(tier, partition, segment)
  const [checkpoint, producerSnapshot] = await Promise.all([
    file.load('leader_epoch_checkpoint'),
    file.load('snapshot'),
  ])
  const epochs = decodeEpochs(checkpoint)
  if (typeof epochs === 'string')
    throw new Error(`the epochs of remote segment ${segment.id} are damaged: ${epochs}`)
  if (!isWanted() || !log.tier.isEnabled) return
  const offset = segment.endOffset + 1
  const problem = log.tier.restart({ logStartOffset, offset, epochs, producerSnapshot })
  if (problem !== undefined)
    throw new Error(`cannot begin after remote segment ${segment.id}: ${problem}`)
  tier.logger.info('A follower begins after the records in remote storage', {
    partition: partition.name,
    logStartOffset,
    offset,
  })
}

/**
 * The first segment that reaches the offset and belongs to the leader's log up to its end. After an
 * unclean election others may not.
 */
async function segmentBefore(
  { topic, leaders, config }: Tier,
  partition: Partition,
  offset: number,
): Promise<RemoteSegment> {
  const { leader, leaderEpoch: currentLeaderEpoch } = partition.registration
  const reaching =
    topic.segmentsOf(partition)?.copied.filter(({ endOffset }) => endOffset + 1 >= offset) ?? []
  const ends = new Map<number, number>()
  for (const segment of reaching.sort((a, b) => a.endOffset - b.endOffset)) {
    const leaderEpoch = lastEpochOf(segment)
    if (!ends.has(leaderEpoch)) {
      const topics = [
        {
          topic: partition.topic,
          partitions: [{ partition: partition.index, currentLeaderEpoch, leaderEpoch }],
        },
      ]
      const api = apis.OffsetForLeaderEpoch
      const response = await leaders.send(leader, api, { replicaId: config.static.nodeId, topics })
      const end = accepted(
        response.topics[0]?.partitions[0],
        'the leader does not report its epochs',
      )
      ends.set(leaderEpoch, end.leaderEpoch === leaderEpoch ? end.endOffset : -1)
    }
    if (segment.endOffset < (ends.get(leaderEpoch) ?? -1)) return segment
  }
  throw new Error(`no remote segment that reaches offset ${offset} is known yet`)
}
