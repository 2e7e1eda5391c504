// The rows of PRODUCING, as their guides write them.
import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import { Kafka } from '@samsa/client'
import { Kafka as SamsaKafkaJs } from '@samsa/kafkajs'
import { KafkaApplication } from '@samsa/listeners'
import { SamsaClientKafka } from '@samsa/nestjs'
import { Kafka as KafkaJs } from 'kafkajs'
import { lastValueFrom } from 'rxjs'
import { startGateway } from '../../../packages/services/gateway/test/running-gateway.ts'
import { runCommand } from './command-line.ts'
import type { ProducerName } from './table.ts'

export type Send = (value: number) => Promise<unknown>

interface Job {
  readonly bootstrapServers: string
  readonly topic: string
  readonly work: (send: Send) => Promise<void>
}

/** Opens a producer, calls `work`, and closes the producer however that ends. */
type Program = (job: Job) => Promise<void>

function client(acks: 0 | 1 | 'all'): Program {
  return async ({ bootstrapServers, topic, work }) => {
    await using producer = new Kafka({ bootstrapServers }).producer({ acks })
    await work((value) => producer.send({ topic, value: String(value) }))
  }
}

function kafkaJs(Client: typeof KafkaJs | typeof SamsaKafkaJs, acks: number): Program {
  return async ({ bootstrapServers, topic, work }) => {
    const producer = new (Client as typeof SamsaKafkaJs)({
      brokers: [bootstrapServers],
      logLevel: 0,
      connectionTimeout: 30_000,
    }).producer()
    await producer.connect()
    await using _closing = { [Symbol.asyncDispose]: () => producer.disconnect() }
    await work((value) => producer.send({ topic, acks, messages: [{ value: String(value) }] }))
  }
}

/** A send is a line of the input. When `work` throws, reading fails after the earlier lines. */
function command(start: string): Program {
  return async ({ bootstrapServers, topic, work }) => {
    async function* input(): AsyncGenerator<Uint8Array> {
      const lines = new PassThrough()
      const worked = work((value) => turn(lines.write(`${value}\n`)))
      void Promise.allSettled([worked]).then(() => lines.end())
      yield* lines
      await worked
    }
    await runCommand(`${start} ${topic} --bootstrap-server ${bootstrapServers}`, {
      stdin: input(),
      interrupted: new AbortController().signal,
    })
  }
}

export const producers: Record<ProducerName, Program> = {
  'send, acks=0': client(0),
  'send, acks=1': client(1),
  'send, acks=all': client('all'),
  async transaction({ bootstrapServers, topic, work }) {
    await using producer = new Kafka({ bootstrapServers }).producer({ transactionalId: topic })
    await producer.transaction((transaction) =>
      work((value) => transaction.send({ topic, value: String(value) })),
    )
  },
  async template({ bootstrapServers, topic, work }) {
    await using app = new KafkaApplication({ client: { bootstrapServers } })
    await app.start()
    await work((value) => app.template.send({ topic, value }))
  },
  async 'template, transaction'({ bootstrapServers, topic, work }) {
    await using app = new KafkaApplication({
      client: { bootstrapServers },
      transactionalIdPrefix: topic,
    })
    await app.start()
    await app.template.transaction(() => work((value) => app.template.send({ topic, value })))
  },
  '@samsa/kafkajs, acks=0': kafkaJs(SamsaKafkaJs, 0),
  'kafkajs 2.2.4, acks=0': kafkaJs(KafkaJs, 0),
  '@samsa/kafkajs, acks=all': kafkaJs(SamsaKafkaJs, -1),
  'kafkajs 2.2.4, acks=all': kafkaJs(KafkaJs, -1),
  async 'Nest emit, acks=0'({ bootstrapServers, topic, work }) {
    const proxy = new SamsaClientKafka({
      client: { brokers: [bootstrapServers], logLevel: 0 },
      producerOnlyMode: true,
      send: { acks: 0 },
    })
    await proxy.connect()
    await using _closing = { [Symbol.asyncDispose]: () => proxy.close() }
    await work((value) => lastValueFrom(proxy.emit(topic, value)))
  },
  async gateway({ bootstrapServers, topic, work }) {
    await using gateway = await startGateway(bootstrapServers)
    await work(async (value) =>
      assert.match(
        await gateway.send(`/topics/${topic}/records`, [{ value: String(value) }]),
        /^200 .*"offset"/,
      ),
    )
  },
  'samsa produce, acks=0': command('samsa produce --acks 0'),
  // The tool's own timeout of 1.5 s would break the connection on a busy machine.
  'kafka-console-producer, acks=0': command(
    'kafka-console-producer --request-required-acks 0 --request-timeout-ms 30000 --topic',
  ),
}
