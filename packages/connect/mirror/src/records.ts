// The records of MirrorMaker's internal topics, in the formats of Apache Kafka (KIP-382).
import { decodeMessage, encodeMessage, ProtocolError } from '@samsa/protocol'
import type { FieldSchemas, Input, Message, MessageSchema } from '@samsa/protocol'

interface Bytes {
  readonly key: Buffer | null
  readonly value: Buffer | null
}

const string = { type: 'string', versions: '0+' } as const
const int32 = { type: 'int32', versions: '0+' } as const
const int64 = { type: 'int64', versions: '0+' } as const
const version = { type: 'int16', versions: '0+' } as const

const part = <const F extends FieldSchemas>(name: string, fields: F) =>
  ({ name, type: 'data', validVersions: '0', flexibleVersions: 'none', fields }) as const

function recordFormat<K extends MessageSchema, V extends MessageSchema>(
  keySchema: K,
  valueSchema: V,
) {
  return {
    schemas: { key: keySchema, value: valueSchema },
    encode: (fields: Input<K> & Input<V>) => ({
      key: Buffer.concat(encodeMessage(keySchema, 0, fields)),
      value: Buffer.concat(encodeMessage(valueSchema, 0, fields)),
    }),
    /** Returns undefined for a tombstone, another version, and a record in another format. */
    decode({ key, value }: Bytes): (Message<K> & Message<V>) | undefined {
      const isVersionZero = value?.[0] === 0 && value[1] === 0
      const isOtherVersion = 'version' in valueSchema.fields && !isVersionZero
      if (key === null || value === null || isOtherVersion) return undefined
      try {
        return { ...decodeMessage(keySchema, 0, key), ...decodeMessage(valueSchema, 0, value) }
      } catch (error) {
        if (error instanceof ProtocolError) return undefined
        throw error
      }
    },
  }
}

/** The record at `upstream` in the source was written at `downstream` in the target. */
export interface OffsetSync {
  readonly upstream: number
  readonly downstream: number
}

/**
 * The committed offset of a group in the source, and its translation. `topic` is the name in the
 * target.
 */
export interface Checkpoint extends OffsetSync {
  readonly group: string
  readonly topic: string
  readonly partition: number
  readonly metadata: string
}

/** `topic` is the name in the source. */
export const offsetSyncFormat = recordFormat(
  part('OffsetSyncKey', { topic: string, partition: int32 }),
  part('OffsetSyncValue', { upstream: int64, downstream: int64 }),
)

export const checkpointFormat = recordFormat(
  part('CheckpointKey', { group: string, topic: string, partition: int32 }),
  part('CheckpointValue', { version, upstream: int64, downstream: int64, metadata: string }),
)

export const heartbeatFormat = recordFormat(
  part('HeartbeatKey', { sourceClusterAlias: string, targetClusterAlias: string }),
  part('HeartbeatValue', { version, timestamp: int64 }),
)
