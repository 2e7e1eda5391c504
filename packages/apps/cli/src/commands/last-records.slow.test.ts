import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { samsa } from '../../test/command-line.ts'

const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.ms': '1',
  'min.cleanable.dirty.ratio': '0',
}
const broker = await startKafka({
  topics: [
    { name: 'spread', partitions: 4 },
    { name: 'compacted', partitions: 1, configs: COMPACTED },
    ...['aborted', 'empty', 'followed', 'users', 'copy'].map((name) => ({ name, partitions: 1 })),
  ],
  config: { 'log.cleaner.backoff.ms': 20 },
})
after(() => broker.close())
const kafka = broker.client()

const run = async (line: string, input = ''): Promise<string> =>
  (await samsa(`${line} -q -b ${broker.bootstrapServers}`, { input })).out
const values = async (line: string): Promise<string> =>
  (await run(`consume ${line}`)).trim().replaceAll('\n', ' ')

test('--last counts all partitions together, and keeps the order of each', async () => {
  // The last record of partition 1 has an earlier timestamp than the one before it.
  const times = [[10, 50, 60, 70, 80], [20, 90, 40], [30], []]
  const startMs = Date.now()
  await using producer = kafka.producer()
  for (const [partition, all] of times.entries())
    for (const at of all)
      await producer.send({ topic: 'spread', partition, timestampMs: startMs + at, value: `${at}` })
  const all = '10 20 30 90 40 50 60 70 80'.split(' ')
  for (const count of [1, 2, 4, 5, 7, 9, 1000])
    assert.equal(await values(`spread --last ${count}`), all.slice(-count).join(' '))
  assert.equal(await values('spread --last 3 --partition 1 2'), '30 90 40')
  assert.equal(await values('spread --last 4 --limit 2'), '50 60')
  assert.equal(await values('empty --last 5'), '')
})

test('--last does not count markers, or with --read-committed aborted and open records', async () => {
  await using producer = kafka.producer({ transactionalId: 'last' })
  const send = async (...texts: string[]): Promise<void> => {
    producer.beginTransaction()
    for (const value of texts) await producer.send({ topic: 'aborted', value })
  }
  await producer.initTransactions()
  for (const value of ['a', 'b', 'c']) {
    await send(value)
    await producer.commitTransaction()
  }
  await send(...Array.from({ length: 12 }, () => 'x'))
  await producer.abortTransaction()
  await send('open')
  assert.equal(await values('aborted --last 2'), 'x open')
  assert.equal(await values('aborted --last 2 --read-committed'), 'b c')
  await producer.abortTransaction()
})

test('--last reads across the gaps of compaction', async () => {
  await run('produce compacted -k :', `a:1\nb:2\n${'c:old\n'.repeat(100)}c:3\n`)
  await until(async () => {
    await run('produce compacted -k :', 'd:4\n')
    return !(await values('compacted --from-beginning --until-end')).includes('old')
  })
  // The cleaner may still remove copies of d, so only the first lines are certain.
  const all = await values('compacted --last 50')
  assert.match(all, /^1 2 3( 4)+$/)
})

test('--follow continues after the last records', async () => {
  await run('produce followed', '1\n2\n3\n')
  const following = values('followed --last 1 --follow --limit 2')
  let next = 4
  await until(async () => {
    await run('produce followed', `${next++}\n`)
    return (await Promise.race([following, Promise.resolve()])) !== undefined
  })
  const [first = 0, second] = (await following).split(' ').map(Number)
  assert.ok(first >= 3 && second === first + 1)
})

test('tombstones and empty values stay apart through consume and produce', async () => {
  await run('produce users -k : --null-marker NULL', 'a:1\nb:\nc:NULL\nNULL:2\n')
  await run('produce users --tombstones', 'a\n')
  const text = await run('consume users --last 9 --format key-value --null-marker ~')
  await run('produce copy -k \t --null-marker ~', text)
  const lines = (await run('consume copy --last 9 --json')).trim().split('\n')
  assert.deepEqual(
    lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, value]),
    [
      ['a', '1'],
      ['b', ''],
      ['c', null],
      [null, '2'],
      ['a', null],
    ],
  )
  await assert.rejects(
    run('consume users --last 9 --null-marker 1'),
    /Offset 0 of users-0 has the text/,
  )
})

test('--from with --until-end passes over a partition that ends before that offset', async () => {
  ;(await kafka.admin().createTopics([{ name: 'uneven', partitions: 2 }])).all()
  // They need more than one fetch.
  const lines = `${'x'.repeat(700_000)}\n`.repeat(4)
  await run('produce uneven --partition 0', `skipped\n${lines}`)
  assert.equal((await run('consume uneven --from 1 --until-end')).length, lines.length)
})

test('--key-format without keys is rejected', async () => {
  await assert.rejects(run('produce users --key-format hex', 'a\n'), /needs --key-separator/)
})
