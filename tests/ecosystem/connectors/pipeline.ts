import { isDeepStrictEqual, inspect } from 'node:util'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

export interface Pipeline {
  readonly kafka: TestKafka
  readonly worker: ConnectWorker
  readonly log: Transcript
}

export const STRINGS = 'org.apache.kafka.connect.storage.StringConverter'
export const schemaless = {
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
}
export const deadLetters = {
  'errors.tolerance': 'all',
  'errors.deadletterqueue.topic.name': 'dead',
  'errors.deadletterqueue.topic.replication.factor': '1',
}

/**
 * A record for JsonConverter with every type. `payload` is text, so that it can hold a 64-bit
 * integer.
 */
export function typedRecord(payload: string): string {
  const logical = (name: string, type: string) => ({
    type,
    name: `org.apache.kafka.connect.data.${name}`,
    version: 1,
  })
  const optional = {
    text: { type: 'string' },
    small: { type: 'int8' },
    ratio: { type: 'double' },
    flag: { type: 'boolean' },
    blob: { type: 'bytes' },
    price: { ...logical('Decimal', 'bytes'), parameters: { scale: '2' } },
    day: logical('Date', 'int32'),
    time: logical('Time', 'int32'),
    at: logical('Timestamp', 'int64'),
    lines: {
      type: 'array',
      items: {
        type: 'struct',
        name: 'Line',
        optional: true,
        fields: [{ field: 'count', type: 'int32', optional: true }],
      },
    },
    tags: { type: 'map', keys: { type: 'string' }, values: { type: 'float', optional: true } },
  }
  const fields = [
    { field: 'id', type: 'int64' },
    ...Object.entries(optional).map(([field, schema]) => ({ field, ...schema, optional: true })),
  ]
  return `{"schema":${JSON.stringify({ type: 'struct', name: 'Order', fields })},"payload":${payload}}`
}

export const FULL_PAYLOAD =
  '{"id":9007199254740993,"text":"Řehoř","small":-8,"ratio":0.25,"flag":true,"blob":"AP8=","price":"/2o=","day":19000,"time":3723004,"at":1700000000123,"lines":[{"count":2},null,{"count":null}],"tags":{"a":1.5,"b":null}}'

export async function becomes(
  name: string,
  read: () => Promise<unknown>,
  expected: unknown,
): Promise<void> {
  const shown = (value: unknown): string =>
    inspect(value, { depth: 5, maxArrayLength: 5, breakLength: Infinity })
  await eventually(
    `${name} is ${shown(expected)}`,
    async () => {
      const found = await read()
      return isDeepStrictEqual(found, expected) ? undefined : shown(found)
    },
    120_000,
  )
}

/** A suite with an embedded broker and a worker of Samsa in a process of its own. */
export function connectorSuite(
  name: string,
  title: string,
  check: (pipeline: Pipeline, smoke: boolean) => Promise<void>,
): Suite {
  return {
    name,
    title,
    ownNode: true,
    async run({ log, nodes, smoke }) {
      await using kafka = await startKafka({ brokers: nodes })
      const settings = {
        'key.converter': STRINGS,
        'consumer.session.timeout.ms': '10000',
        'offset.flush.interval.ms': '3000',
      }
      await using worker = await ConnectWorker.start('samsa', kafka.bootstrapServers, { settings })
      await check({ kafka, worker, log }, smoke).catch((error: unknown) => {
        log.note(worker.output.slice(-3000))
        throw error
      })
    },
  }
}
