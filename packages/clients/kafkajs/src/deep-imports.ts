import { KafkaClientError, murmur2 } from '@samsa/client'
import { sleep } from '@samsa/ports'
import * as errors from './errors/errors.ts'
import { protocolError } from './errors/protocol-messages.ts'
import { Broker } from './internals/broker.ts'
import { Cluster } from './internals/cluster.ts'
import { Decoder } from './internals/decoder.ts'
import { Encoder } from './internals/encoder.ts'
import { filterAbortedMessages } from './internals/fetched-messages.ts'
import { RequestQueue } from './internals/missing.ts'
import { createRetrier } from './internals/retrier.ts'
import { defaultSocketFactory } from './internals/socket-factory.ts'
import { consoleLogCreator, createLogger } from './logger.ts'
import { legacyMurmur2 } from './producer/partitioners.ts'
import * as api from './public-api.ts'
import { clock } from './world.ts'

const LAST_ERROR_CODE = 88
const REBALANCING = ['ILLEGAL_GENERATION', 'NOT_COORDINATOR_FOR_GROUP', 'REBALANCE_IN_PROGRESS']
const STALE = ['LEADER_NOT_AVAILABLE', 'NOT_LEADER_FOR_PARTITION', 'UNKNOWN_TOPIC_OR_PARTITION']

/**
 * The files below `kafkajs/src` that programs import, each with a function that returns its
 * exports. The packed package has a file for each.
 *
 * @hidden
 */
export const deepImports: Readonly<Record<string, () => object>> = {
  index: () => api.Kafka,
  constants: () => ({ EARLIEST_OFFSET: -2, LATEST_OFFSET: -1, INT_32_MAX_VALUE: 0x7fffffff }),
  errors: () => ({
    ...errors,
    isKafkaJSError: (error: unknown) => error instanceof errors.KafkaJSError,
    isRebalancing: ({ type }: api.KafkaJSProtocolError) => REBALANCING.includes(type),
  }),
  'broker/index': () => Broker,
  'cluster/index': () => Cluster,
  'consumer/assignerProtocol': () => api.AssignerProtocol,
  'consumer/assigners/index': () => api.PartitionAssigners,
  'consumer/assigners/roundRobinAssigner/index': () => api.PartitionAssigners.roundRobin,
  'consumer/filterAbortedMessages': () => filterAbortedMessages,
  'loggers/console': () => consoleLogCreator,
  'loggers/index': () => ({
    LEVELS: api.logLevel,
    createLogger: (options: { level?: api.logLevel; logCreator: api.logCreator }) =>
      createLogger(options.level, options.logCreator),
  }),
  'network/requestQueue/index': () => RequestQueue,
  'network/socketFactory': () => () => defaultSocketFactory,
  'producer/partitioners/index': () => api.Partitioners,
  'producer/partitioners/default/index': () => api.Partitioners.DefaultPartitioner,
  'producer/partitioners/default/murmur2': () => (key: unknown) => murmur2(keyBytes(key)),
  'producer/partitioners/legacy/index': () => api.Partitioners.LegacyPartitioner,
  'producer/partitioners/legacy/murmur2': () => (key: unknown) => legacyMurmur2(keyBytes(key)),
  'protocol/aclOperationTypes': () => api.AclOperationTypes,
  'protocol/aclPermissionTypes': () => api.AclPermissionTypes,
  'protocol/aclResourceTypes': () => api.AclResourceTypes,
  'protocol/configResourceTypes': () => api.ConfigResourceTypes,
  'protocol/configSource': () => api.ConfigSource,
  'protocol/decoder': () => Decoder,
  'protocol/encoder': () => Encoder,
  'protocol/error': protocolErrors,
  'protocol/isolationLevel': () => ({ READ_UNCOMMITTED: 0, READ_COMMITTED: 1 }),
  'protocol/message/compression/index': compression,
  'protocol/resourcePatternTypes': () => api.ResourcePatternTypes,
  'retry/index': () => createRetrier,
  'utils/sleep': () => async (durationMs: number) => await sleep(clock, durationMs),
  'utils/waitFor': () => waitFor,
}

function keyBytes(key: unknown): Buffer {
  return Buffer.isBuffer(key) ? key : Buffer.from(String(key))
}

function protocolErrors(): object {
  const createErrorFromCode = (code: number) => protocolError(new KafkaClientError(code))
  return {
    createErrorFromCode,
    errorCodes: [-1, ...Array.from({ length: LAST_ERROR_CODE }, (_, index) => index + 1)]
      .map(createErrorFromCode)
      .map(({ type, code, retriable, message }) => ({ type, code, retriable, message })),
    failure: (code: number) => code !== 0,
    failIfVersionNotSupported(code: number) {
      const error = createErrorFromCode(code)
      if (error.type === 'UNSUPPORTED_VERSION') throw error
    },
    staleMetadata: ({ type }: api.KafkaJSProtocolError) => STALE.includes(type),
  }
}

function compression(): object {
  const mask = 0b111
  const codecs: Record<number, () => unknown> = api.CompressionCodecs
  const lookupCodec = (type: number) => codecs[type]?.() ?? null
  return {
    Types: api.CompressionTypes,
    Codecs: codecs,
    COMPRESSION_CODEC_MASK: mask,
    lookupCodec,
    lookupCodecByAttributes: (attributes: number) => lookupCodec(attributes & mask),
  }
}

/** Polls until `condition` returns a truthy value. The tests of plugins use it. */
async function waitFor(
  condition: (waitedMs: number) => unknown,
  { delay = 50, maxWait = 10_000, timeoutMessage = 'Timeout', ignoreTimeout = false } = {},
): Promise<unknown> {
  const deadlineMs = ignoreTimeout ? Infinity : clock.monotonicMs() + maxWait
  for (let waitedMs = delay; clock.monotonicMs() < deadlineMs; waitedMs += delay) {
    await sleep(clock, delay)
    const result = await condition(waitedMs)
    if (result) return result
  }
  throw new errors.KafkaJSTimeout(timeoutMessage)
}
