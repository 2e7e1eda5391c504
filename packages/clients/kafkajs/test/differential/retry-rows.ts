import type { ApiName, ErrorName } from '@samsa/testing'
import { until } from '@samsa/waits'
import type { ConsumerConfig, KafkaConfig, RetryOptions } from '../../src/index.ts'
import { outcome } from './trial.ts'
import type { Row, Trial } from './trial.ts'

interface Path {
  readonly api: ApiName
  readonly error: ErrorName
  /** The type of the client whose `retry` also counts in kafkajs. */
  readonly client: string
  /** Returns the call that sends the request. */
  readonly prepare: (
    trial: Trial,
    own: { retry?: RetryOptions },
    ofKafka: Partial<KafkaConfig>,
  ) => Promise<() => Promise<unknown>>
}

const sending: Path['prepare'] = async (trial, own, ofKafka) => {
  const producer = await trial.producer(own, ofKafka)
  return () => producer.send(trial.record)
}

/** Rejects with the error that `restartOnFailure` receives. */
async function crash(
  trial: Trial,
  own: Partial<ConsumerConfig>,
  ofKafka: Partial<KafkaConfig> = {},
): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<Error>()
  const restartOnFailure = async (error: Error) => {
    resolve(error)
    return false
  }
  const eachMessage = () => Promise.reject(new Error('always'))
  await trial.consume({ retry: { ...own.retry, restartOnFailure } }, { eachMessage }, ofKafka)
  throw await promise
}

const crashing: Path['prepare'] = async (trial, own, ofKafka) => () => crash(trial, own, ofKafka)

const paths: Path[] = [
  { api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', client: 'ProducerConfig', prepare: sending },
  {
    api: 'Metadata',
    error: 'UNKNOWN_TOPIC_OR_PARTITION',
    client: 'ProducerConfig',
    prepare: sending,
  },
  { api: 'Fetch', error: 'KAFKA_STORAGE_ERROR', client: 'ConsumerConfig', prepare: crashing },
  {
    api: 'OffsetCommit',
    error: 'COORDINATOR_LOAD_IN_PROGRESS',
    client: 'ConsumerConfig',
    async prepare(trial, own, ofKafka) {
      const consumer = await trial.consume({ retry: {}, ...own }, undefined, ofKafka)
      return () => consumer.commitOffsets([{ topic: trial.name, partition: 0, offset: '0' }])
    },
  },
  {
    api: 'DeleteTopics',
    error: 'NOT_CONTROLLER',
    client: 'AdminConfig',
    async prepare(trial, own, ofKafka) {
      const admin = await trial.connected(trial.kafka(ofKafka).admin(own))
      // The retries take longer than this.
      return () => admin.deleteTopics({ topics: [trial.name], timeout: 50 })
    },
  },
]

const retry = { retries: 3, initialRetryTime: 40, multiplier: 100, maxRetryTime: 250, factor: 0 }
const WAITS_MS = [40, 250, 250]
/** Less than what the second wait would take without `maxRetryTime`. */
const SLACK_MS = 3000

function pathRow({ api, error, prepare }: Path, level: string): Row {
  return {
    title: `${api} is retried as the retry of ${level} says`,
    options: { [level]: 'retry', RetryOptions: 'retries initialRetryTime multiplier maxRetryTime' },
    async observe(trial) {
      const call = await (level === 'KafkaConfig'
        ? prepare(trial, {}, { retry })
        : prepare(trial, { retry }, { retry: { retries: 1 } }))
      using fault = trial.broker.faults.fail(api, { ...trial.always, error })
      const result = await outcome(call())
      const extrasMs = trial
        .gapsMs(api)
        .slice(-3)
        .map((gapMs, index) => gapMs - (WAITS_MS[index] ?? 0))
      return [result, fault.hits, extrasMs.filter((extraMs) => extraMs < -10 || extraMs > SLACK_MS)]
    },
    expected: ['KafkaJSNumberOfRetriesExceeded 3', 4, []],
  }
}

export const retryRows: Row[] = [
  ...paths.map((path) => pathRow(path, 'KafkaConfig')),
  ...paths.map((path) => pathRow(path, path.client)),
  ...[0, 0.9].map((factor): Row => ({
    title: `a factor of ${factor} decides whether waits can be shorter`,
    options: { RetryOptions: 'factor' },
    async observe(trial) {
      const producer = await trial.producer({
        retry: { retries: 60, initialRetryTime: 60, maxRetryTime: 60, multiplier: 1, factor },
      })
      trial.broker.faults.fail('Produce', {
        clientId: trial.name,
        error: 'NOT_ENOUGH_REPLICAS',
        next: factor === 0 ? 10 : 60,
      })
      await producer.send(trial.record)
      return Math.min(...trial.gapsMs('Produce')) < 47
    },
    expected: factor > 0,
  })),
  {
    title: 'a send has five retries by default',
    options: {},
    async observe(trial) {
      const producer = await trial.producer({ retry: { initialRetryTime: 1 } })
      using fault = trial.broker.faults.fail('Produce', {
        ...trial.always,
        error: 'NOT_ENOUGH_REPLICAS',
      })
      return [await outcome(producer.send(trial.record)), fault.hits]
    },
    expected: ['KafkaJSNumberOfRetriesExceeded 5', 6],
  },
  {
    title: 'a handler that keeps failing crashes its consumer',
    options: { RetryOptions: 'restartOnFailure' },
    async observe(trial) {
      await trial.fill(1)
      return await outcome(crash(trial, { retry }))
    },
    expected: 'KafkaJSNumberOfRetriesExceeded 3',
  },
  {
    title: 'a moved leader costs a consumer no retry',
    options: {},
    async observe(trial) {
      trial.broker.faults.fail('Fetch', { clientId: trial.name, error: 'NOT_LEADER_OR_FOLLOWER' })
      const fetching = until(() => trial.sent('Fetch').length > 3, 'it fetches on')
      return await outcome(Promise.race([crash(trial, { retry: { retries: 0 } }), fetching]))
    },
    expected: 'ok',
  },
  {
    title: "the lookup of a coordinator has the Kafka's retries",
    options: {},
    async observe(trial) {
      using fault = trial.broker.faults.fail('FindCoordinator', {
        ...trial.always,
        error: 'COORDINATOR_NOT_AVAILABLE',
      })
      await trial.consume(
        { retry: { retries: 0, restartOnFailure: async () => false } },
        undefined,
        { retry },
      )
      return fault.hits
    },
    expected: 4,
  },
  {
    title: 'the start of a transaction is retried',
    options: {},
    async observe(trial) {
      const producer = await trial.producer(
        { transactionalId: trial.name },
        { retry: { ...retry, retries: 7 } },
      )
      using fault = trial.broker.faults.fail('InitProducerId', {
        ...trial.always,
        error: 'COORDINATOR_LOAD_IN_PROGRESS',
      })
      return [await outcome(producer.transaction()), fault.hits]
    },
    expected: ['KafkaJSNumberOfRetriesExceeded 5', 6],
    ours: ['KafkaJSNumberOfRetriesExceeded 7', 8],
  },
  {
    title: 'a join without a response is retried',
    options: {},
    async observe(trial) {
      using fault = trial.broker.faults.disconnect('JoinGroup', { ...trial.always, at: 'request' })
      return [await outcome(crash(trial, { retry })), fault.hits]
    },
    expected: ['KafkaJSConnectionClosedError', 1],
    ours: ['KafkaJSNumberOfRetriesExceeded 3', 4],
  },
  {
    title: "an admin's request that times out is retried",
    options: {},
    async observe(trial) {
      const admin = await trial.admin({ requestTimeout: 2000 })
      trial.broker.faults.delay('DescribeConfigs', { clientId: trial.name, ms: 3000 })
      const call = admin.describeConfigs({
        resources: [{ type: 2, name: trial.name }],
        includeSynonyms: false,
      })
      return [await outcome(call), trial.sent('DescribeConfigs').length]
    },
    expected: ['KafkaJSRequestTimeoutError', 1],
    ours: ['ok', 2],
  },
]
