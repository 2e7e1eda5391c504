import type { TopicImage } from '@samsa/metadata'
import { apis, errorByCode } from '@samsa/protocol'
import type { DroppedRecords } from '@samsa/protocol'
import type { DynamicBrokerConfig } from '@samsa/config'
import { code } from '../../base/error-codes.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { ShareGroups } from './share-groups.ts'

const LATEST = -1

interface ShareOffsetDependencies {
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
  readonly shares: ShareGroups
}

export interface ShareOffset {
  readonly partitionIndex: number
  readonly startOffset?: number
  readonly leaderEpoch?: number
  readonly lag?: number
  readonly dropped?: DroppedRecords | null
  readonly errorCode?: number
  readonly errorMessage?: string
}

/**
 * Finds the start offset of a share partition and its lag: the records from there on that are not
 * complete (KIP-1226).
 */
export function describeShareOffset(
  dependencies: ShareOffsetDependencies,
  groupId: string,
  topic: TopicImage,
  partitionIndex: number,
  done: (offset: ShareOffset) => void,
): void {
  if (topic.partitions[partitionIndex] === undefined)
    return done({ partitionIndex, startOffset: -1 })
  dependencies.shares.states.ask(
    'summarize',
    { groupId, topicId: topic.id, partition: partitionIndex },
    (result) => {
      const { startOffset = -1, leaderEpoch = 0, deliveryCompleteCount = -1 } = result
      // Kafka reports this too as a missing start offset, and a backup would then leave the group
      // out.
      if (result.errorCode === code.COORDINATOR_NOT_AVAILABLE)
        return done({ partitionIndex, startOffset: -1, errorCode: result.errorCode })
      if (result.errorCode !== 0) return done({ partitionIndex, startOffset: -1 })
      if (startOffset === -1 || deliveryCompleteCount === -1)
        return done({ partitionIndex, startOffset, leaderEpoch })
      findEndOffset(dependencies, topic, partitionIndex, ({ errorCode, offset = -1 }) => {
        if (errorCode !== 0)
          done({ partitionIndex, errorCode, errorMessage: errorByCode(errorCode).message })
        else
          done({
            partitionIndex,
            startOffset,
            leaderEpoch,
            lag: offset - startOffset - deliveryCompleteCount,
            dropped: result.dropped ?? null,
          })
      })
    },
  )
}

function findEndOffset(
  dependencies: ShareOffsetDependencies,
  { name }: TopicImage,
  partitionIndex: number,
  done: (end: { errorCode: number; offset?: number }) => void,
): void {
  const log = dependencies.partitions.get(name, partitionIndex)?.leaderLog(-1)
  if (typeof log === 'object') return done({ errorCode: 0, offset: log.highWatermark })
  const { node } = dependencies.metadata.leader(
    name,
    partitionIndex,
    dependencies.config.static.interBrokerListenerName,
  )
  if (node === undefined) return done({ errorCode: code.LEADER_NOT_AVAILABLE })
  const request = {
    replicaId: -1,
    topics: [{ name, partitions: [{ partitionIndex, timestamp: LATEST }] }],
  }
  dependencies.shares.offsetConnections.send(node, apis.ListOffsets, request, (response) =>
    done(response?.topics[0]?.partitions[0] ?? { errorCode: code.NETWORK_EXCEPTION }),
  )
}
