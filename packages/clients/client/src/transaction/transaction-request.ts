import type {
  ConsumerGroupMetadata,
  TopicPartitionOffset,
} from '../consumer/offset-and-metadata.ts'
import type { ProducerIdentity } from '../producer/batches/producer-batch.ts'

/** The offsets of a group that are committed with the transaction. */
export interface OffsetsToCommit {
  readonly group: ConsumerGroupMetadata
  readonly offsets: readonly TopicPartitionOffset[]
}

/** A request to the transaction coordinator; `commitOffsets` and `checkMember` go to the group's. */
export type TransactionRequest =
  | {
      readonly kind: 'initProducerId'
      /** Increases the epoch of this producer id instead of requesting a new id. */ readonly bump:
        | ProducerIdentity
        | undefined
    }
  | {
      readonly kind: 'addPartitions'
      readonly partitions: readonly string[]
      readonly identity: ProducerIdentity
    }
  | {
      readonly kind: 'addOffsets'
      readonly commit: OffsetsToCommit
      readonly identity: ProducerIdentity
    }
  | {
      readonly kind: 'commitOffsets'
      readonly commit: OffsetsToCommit
      readonly identity: ProducerIdentity
    }
  | { readonly kind: 'checkMember'; readonly commit: OffsetsToCommit }
  | {
      readonly kind: 'endTxn'
      readonly committed: boolean
      readonly isVersion2: boolean
      readonly identity: ProducerIdentity
    }

/** The relevant fields of the response. */
export interface TransactionResponse {
  readonly errorCode: number
  readonly errorMessage?: string | null
  /** From InitProducerId, and from EndTxn if it has increased the epoch. */
  readonly identity?: ProducerIdentity | undefined
  /** The error codes by partition, from `addPartitions` and `commitOffsets`. */
  readonly partitionCodes?: ReadonlyMap<string, number>
  /** From `commitOffsets`: the coordinator is too old to check the member and its generation. */
  readonly isMemberUnchecked?: boolean
}

/**
 * `again`: retry after the backoff. `soon`: retry after a short wait, because the previous
 * transaction is still being completed. `lookup`: find the coordinator again, then retry.
 */
export type ResponseVerdict = 'done' | 'again' | 'soon' | 'lookup'
