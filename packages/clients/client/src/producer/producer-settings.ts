import { loadSystemCodec } from '@samsa/node-runtime'
import type { BatchOptions } from '@samsa/protocol'
import { ConfigError } from '@samsa/settings'
import type { ValuesOf } from '@samsa/settings'
import type { producerKeys } from '../configuration/producer-keys.ts'
import type { PartitionPreference } from './batches/topic-queues.ts'

const LZ4_FAST_LEVEL = 9

export type ProducerValues = ValuesOf<typeof producerKeys>

/** Settings that depend on several keys. */
export interface ProducerSettings {
  readonly isIdempotent: boolean
  readonly acks: -1 | 0 | 1
  readonly deliveryTimeoutMs: number
}

/** Throws a ConfigError if keys conflict with each other. */
export function producerSettings(
  values: ProducerValues,
  given: ReadonlySet<string>,
): ProducerSettings {
  const isTransactional = values.transactionalId !== undefined
  const wants = given.has('enable.idempotence') ? values.enableIdempotence : undefined
  if (isTransactional && wants === false)
    throw new ConfigError(
      'transactional.id',
      'Cannot set a transactional.id without also enabling idempotence: remove enable.idempotence=false',
    )
  const isMeant = wants === true || isTransactional
  let isIdempotent = values.enableIdempotence
  if (isIdempotent) {
    if (values.acks !== -1) {
      if (isMeant)
        throw new ConfigError(
          'acks',
          'acks must be all for an idempotent producer: set acks to all, or enable.idempotence to false',
        )
      isIdempotent = false
    }
    if (values.retries === 0) {
      if (isMeant)
        throw new ConfigError(
          'retries',
          'retries must be greater than 0 for an idempotent producer: remove retries, or set enable.idempotence to false',
        )
      isIdempotent = false
    }
    if (isIdempotent && values.maxInFlightRequestsPerConnection > 5)
      throw new ConfigError(
        'max.in.flight.requests.per.connection',
        'max.in.flight.requests.per.connection must be at most 5 for an idempotent producer: lower it, or set enable.idempotence to false',
      )
  }
  if (values.partitionerRackAware && values.clientRack === '')
    throw new ConfigError(
      'client.rack',
      'client.rack must be set if partitioner.rack.aware is true: set it to the rack of this client',
    )
  const leastMs = values.lingerMs + values.requestTimeoutMs
  let { deliveryTimeoutMs } = values
  if (deliveryTimeoutMs < leastMs) {
    if (given.has('delivery.timeout.ms'))
      throw new ConfigError(
        'delivery.timeout.ms',
        `delivery.timeout.ms must be at least linger.ms + request.timeout.ms (${leastMs})`,
      )
    deliveryTimeoutMs = leastMs
  }
  return { isIdempotent, acks: values.acks, deliveryTimeoutMs }
}

/** The codec and compression level of batches. */
export function readCompression(values: ProducerValues): BatchOptions {
  const {
    compressionType: compression,
    compressionGzipLevel: gzip,
    compressionLz4Level: lz4,
    compressionZstdLevel: zstd,
  } = values
  const needsHighCompression = compression === 'lz4' && lz4 !== LZ4_FAST_LEVEL
  if (needsHighCompression && loadSystemCodec('lz4Block') === undefined)
    process.emitWarning(
      'compression.lz4.level has no effect without liblz4 and the npm package koffi',
      'SamsaConfigWarning',
    )
  return compression === 'none' || compression === 'snappy'
    ? { compression }
    : { compression, compressionLevel: { gzip, lz4, zstd }[compression] }
}

/** The partitions that the sticky partitioner prefers. */
export function preference(values: ProducerValues): PartitionPreference {
  const {
    partitionerAvailabilityTimeoutMs: availabilityTimeoutMs,
    partitionerRackAware,
    clientRack,
  } = values
  return { availabilityTimeoutMs, rack: partitionerRackAware ? clientRack : undefined }
}
