import type { ApiName, TestKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import type {
  ConsumerConfig,
  ConsumerRunConfig,
  Kafka,
  KafkaConfig,
  ProducerConfig,
} from '../../src/index.ts'

/** A program that runs on kafkajs and on this package, and what it must observe on both. */
export interface Row {
  readonly title: string
  /** The options that it tests, by their type or admin call, and separated by spaces. */
  readonly options: Readonly<Record<string, string>>
  readonly observe: (trial: Trial) => Promise<unknown>
  /** `NAME` stands for the name of the trial. */
  readonly expected: unknown
  /** What this package does instead, on purpose. The README gives the reason. */
  readonly ours?: unknown
}

// oxlint-disable-next-line typescript/no-explicit-any -- the body of any request
type Body = Record<string, any>

/** One run of a row. Its name is that of its client, its topic with two partitions, and its group. */
export class Trial {
  readonly broker: TestKafka
  readonly name: string
  /** Makes a fault apply to all requests of this trial. */
  readonly always: { readonly clientId: string; readonly next: number }
  readonly #Kafka: typeof Kafka
  readonly #requests: { api: string; body: Body; atMs: number }[] = []
  readonly #cleanup = new AsyncDisposableStack()

  constructor(broker: TestKafka, Client: typeof Kafka, name: string) {
    this.broker = broker
    this.name = name
    this.always = { clientId: name, next: Infinity }
    this.#Kafka = Client
    this.#cleanup.use(
      broker.faults.drop('any', {
        ...this.always,
        // It only records, and never applies.
        when: ({ api, body }) => {
          this.#requests.push({ api, body: structuredClone(body), atMs: performance.now() })
          return false
        },
      }),
    )
  }

  /** The bodies of the requests that the broker has received. */
  sent(api: ApiName): Body[] {
    return this.#requests.filter((request) => request.api === api).map(({ body }) => body)
  }

  /** The times between these requests. */
  gapsMs(api: ApiName): number[] {
    const times = this.#requests.filter((request) => request.api === api).map(({ atMs }) => atMs)
    return times.slice(1).map((atMs, index) => atMs - (times[index] ?? 0))
  }

  /** Waits for the first request of an API, and returns these fields of it. */
  async first(api: ApiName, fields: string): Promise<Body> {
    await until(() => this.sent(api).length > 0, `${api} was sent`)
    return Object.fromEntries(fields.split(' ').map((field) => [field, this.sent(api)[0]?.[field]]))
  }

  kafka(config: Partial<KafkaConfig> = {}): Kafka {
    const brokers = [this.broker.bootstrapServers]
    return new this.#Kafka({
      brokers,
      clientId: this.name,
      logLevel: 0,
      connectionTimeout: 30_000,
      ...config,
    })
  }

  /** Connects a client, and disconnects it at the end of the trial. */
  async connected<T extends { connect(): Promise<void>; disconnect(): Promise<void> }>(
    client: T,
  ): Promise<T> {
    this.#cleanup.defer(() => client.disconnect())
    await client.connect()
    return client
  }

  admin(ofKafka?: Partial<KafkaConfig>) {
    return this.connected(this.kafka(ofKafka).admin())
  }

  producer(config?: ProducerConfig, ofKafka?: Partial<KafkaConfig>) {
    return this.connected(this.kafka(ofKafka).producer(config))
  }

  consumer(config?: Partial<ConsumerConfig>, ofKafka?: Partial<KafkaConfig>) {
    return this.connected(
      this.kafka(ofKafka).consumer({ groupId: this.name, maxWaitTimeInMs: 100, ...config }),
    )
  }

  /** Runs a consumer from the beginning of the topic. */
  async consume(
    config?: Partial<ConsumerConfig>,
    run?: ConsumerRunConfig,
    ofKafka?: Partial<KafkaConfig>,
  ) {
    const consumer = await this.consumer(config, ofKafka)
    await consumer.subscribe({ topics: [this.name], fromBeginning: true })
    await consumer.run(run ?? { eachMessage: async () => {} })
    return consumer
  }

  get record() {
    return { topic: this.name, messages: [{ value: 'v', partition: 0 }] }
  }

  /** Writes the values 0, 1, … to a partition, in one batch. */
  async fill(count: number, partition = 0): Promise<void> {
    await this.broker.produce(
      this.name,
      Array.from({ length: count }, (_, index) => ({ value: `${index}`, partition })),
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup.disposeAsync()
  }
}

/** `ok`, or the name of the error, with its number of retries if it has one. */
export async function outcome(call: Promise<unknown>): Promise<string> {
  return await call.then(
    () => 'ok',
    (error: Error & { retryCount?: number }) => `${error.name} ${error.retryCount ?? ''}`.trim(),
  )
}
