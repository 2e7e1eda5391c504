import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { DEAD_LETTER_FORMATS } from './dead-letter-formats.ts'
import { readDeadLetter } from './dead-letter.ts'
import type { DeadLetter } from './dead-letter.ts'
import { HEADERS } from './run-options.ts'

/** Headers that the respective software has written, with shortened stack traces. */
const recorded: Readonly<Record<string, readonly (readonly [string, string])[]>> = JSON.parse(
  readFileSync(new URL('../../../testdata/dead-letters.json', import.meta.url), 'utf8'),
)

function readHeaders(...pairs: readonly (readonly [string, string | null])[]): {
  headers: { key: string; value: Buffer | null }[]
} {
  return {
    headers: pairs.map(([key, value]) => ({
      key,
      value: value === null ? null : Buffer.from(value),
    })),
  }
}

/** The fields of a dead letter that are set. */
function details(letter: DeadLetter | undefined): Partial<DeadLetter> {
  return Object.fromEntries(Object.entries(letter ?? {}).filter(([, value]) => value !== undefined))
}

test('dead letters of Connect, Streams and share groups are returned in one format', () => {
  const read = Object.entries(recorded).map(([writer, headers]) => [
    writer.split(',')[0],
    details(readDeadLetter(readHeaders(...headers))),
  ])
  assert.deepEqual(read, [
    [
      'Kafka Connect 4.4.0',
      {
        writtenBy: 'connect',
        topic: 'orders',
        partition: 0,
        offset: 1,
        errorName: 'org.apache.kafka.connect.errors.DataException',
        errorMessage: 'Converting byte[] to Kafka Connect data failed due to serialization error: ',
        errorStack: '…',
        stage: 'VALUE_CONVERTER',
        connector: 'sink',
        taskId: 0,
        className: 'org.apache.kafka.connect.json.JsonConverter',
      },
    ],
    [
      'Kafka Streams 4.4.0',
      {
        writtenBy: 'streams',
        topic: 'in',
        partition: 0,
        offset: 1,
        errorName: 'java.lang.IllegalStateException',
        errorMessage: 'boom',
        errorStack: '…',
      },
    ],
    [
      'Apache Kafka 4.4.0',
      {
        writtenBy: 'share-group',
        topic: 'sg',
        partition: 0,
        offset: 0,
        group: 'shares',
        errorMessage: 'Offset rejected by client.',
        attempts: 1,
      },
    ],
  ])
})

test('dead letters of Spring Cloud Stream and Quarkus name the original record', () => {
  // Each character is one byte, since Spring's numbers are binary.
  const file = new URL('../../../testdata/framework-dead-letters.json', import.meta.url)
  const ofFrameworks: typeof recorded = JSON.parse(readFileSync(file, 'utf8'))
  const read = Object.values(ofFrameworks).map((pairs) => {
    const headers = pairs.map(([key, value]) => ({ key, value: Buffer.from(value, 'latin1') }))
    const letter = readDeadLetter({ headers }) ?? assert.fail()
    assert.match(letter.errorMessage ?? '', /no bank$/)
    return [letter.writtenBy, letter.topic, letter.offset, letter.timestamp, letter.attempts]
  })
  assert.deepEqual(read, [
    ['spring-cloud-stream', 'payments', 2, 1798684727123, undefined],
    ['quarkus', 'plain', 2, undefined, undefined],
    ['quarkus', 'orders', 2, 1798684727041, 2],
  ])
})

test('a record without these headers is not a dead letter, and the last of several sets applies', () => {
  assert.equal(readDeadLetter(readHeaders(['h', '1'])), undefined)
  const twice = readHeaders(
    ['__connect.errors.topic', 'first'],
    ['__connect.errors.offset', '1'],
    ['__connect.errors.topic', 'second'],
    ['__connect.errors.offset', '2'],
  )
  assert.deepEqual(details(readDeadLetter(twice)), {
    writtenBy: 'connect',
    topic: 'second',
    offset: 2,
  })
  twice.headers.push(
    ...readHeaders(['__streams.errors.topic', null], ['__streams.errors.partition', '-1']).headers,
  )
  assert.deepEqual(details(readDeadLetter(twice)), { writtenBy: 'streams' })
})

test('our format covers all our headers, so that a redrive removes them', () => {
  const own = DEAD_LETTER_FORMATS.find(({ writtenBy }) => writtenBy === 'client')
  for (const name of Object.values(HEADERS)) assert.ok(own?.headers.test(name), name)
})
