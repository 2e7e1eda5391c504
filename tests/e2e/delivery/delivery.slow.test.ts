// Runs each cell of table.ts against a broker on real sockets. The cells of a column run at the
// same time.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { BATCH } from './consumers.ts'
import { listMembers } from './members.ts'
import { BACKLOG, CRITICAL, startConsumer, startProducer } from './programs.ts'
import type { Host } from './programs.ts'
import { FAST_HEARTBEATS, openSite } from './site.ts'
import * as stress from './stress/table.ts'
import { cellsIn, COLUMNS, CONSUMING, hasOutput, isShared, PRODUCING, toMarkdown } from './table.ts'
import type { Cell, ConsumerName, ProducerName, Repeated, Written } from './table.ts'
import { until, WAIT_MS, without } from './values.ts'

type ProducerCell = Cell<ProducerName, Written>
type ConsumerCell = Cell<ConsumerName, Repeated>

const MOST_REPEATED: Record<Repeated, number> = {
  none: 0,
  record: 1,
  batch: BATCH,
  uncommitted: Infinity,
}

const { broker, admin, connection, prepareGroup, append, valuesIn, close } = await openSite({
  config: {
    'group.min.session.timeout.ms': 1000,
    'group.share.min.record.lock.duration.ms': 1000,
    ...FAST_HEARTBEATS,
  },
})
const reports: Parameters<Host['report']>[] = []
const host: Host = {
  ...connection,
  report: (...report) => void reports.push(report),
}

after(close)

test('the guide shows the tables', () => {
  const guide = readFileSync(new URL('../../../docs/develop/delivery.md', import.meta.url), 'utf8')
  const tables = [{ COLUMNS, PRODUCING, CONSUMING }, stress].flatMap((part) =>
    [part.PRODUCING, part.CONSUMING].map((rows) => toMarkdown(part.COLUMNS, rows)),
  )
  for (const table of tables)
    assert.ok(guide.includes(`\n${table}\n`), `docs/develop/delivery.md needs:\n${table}`)
})

for (const column of COLUMNS) {
  const isSignalled = column === 'SIGTERM' || column === 'kill -9'
  const skip = process.platform === 'win32' && isSignalled && 'it needs signals'
  describe(column, { concurrency: true, skip }, () => {
    const producing = cellsIn<ProducerName, Written>(PRODUCING, column)
    const consuming = cellsIn<ConsumerName, Repeated>(CONSUMING, column)
    before(async () => {
      await Promise.all([
        ...producing.map(({ topic }) => broker.createTopic(topic)),
        ...consuming.map(prepareInput),
      ])
      if (isSignalled) await runInChild(column === 'SIGTERM' ? column : 'SIGKILL')
      // The sessions and transactions of the dead process end.
      if (column === 'kill -9') await broker.clock.advance({ minutes: 3 })
    })
    for (const cell of producing) {
      test(`${column}: ${cell.name} writes ${cell.promised}`, async () => {
        if (!isSignalled) await runProducer(cell)
        await checkWritten(cell)
      })
    }
    for (const cell of consuming) {
      test(`${column}: ${cell.name} repeats ${cell.promised}`, async () => {
        if (!isSignalled) await runConsumer(cell)
        await checkRepeated(cell)
      })
    }
  })
}

async function runInChild(signal: NodeJS.Signals): Promise<void> {
  const args = [
    '--no-warnings',
    join(import.meta.dirname, 'signalled-process.ts'),
    signal,
    host.bootstrapServers,
    host.folder,
  ]
  const child = spawn(process.execPath, args, {
    stdio: ['ignore', 'ignore', 'inherit'],
    timeout: 2 * WAIT_MS,
    killSignal: 'SIGHUP',
  })
  assert.deepEqual(await once(child, 'exit'), [null, signal])
  for (const line of readFileSync(join(host.folder, signal), 'utf8').trimEnd().split('\n'))
    reports.push(JSON.parse(line))
}

async function runProducer(cell: ProducerCell): Promise<void> {
  if (cell.column === 'backlog')
    broker.faults.delay('Produce', { topic: cell.topic, ms: BACKLOG.recordMs, next: Infinity })
  await startProducer(cell, host).critical
}

async function checkWritten({ name, topic, promised }: ProducerCell): Promise<void> {
  const begun = reported(topic, 'begun')
  assert.ok(begun.length >= CRITICAL)
  const required = { all: begun, resolved: reported(topic, 'finished'), some: [], none: [] }[
    promised
  ]
  // With acks=0 the broker may still be reading.
  await until(async () => without(required, await valuesIn(topic)).length === 0)
  const written = await valuesIn(topic)
  assert.deepEqual(without(required, written), [], 'these records are lost')
  // kafkajs drops the responses to sends that meet `disconnect`, connects again, and repeats them.
  const mayRepeat = name.startsWith('kafkajs 2.2.4') && promised === 'resolved'
  if (!mayRepeat) assert.equal(new Set(written).size, written.length, 'a record was written twice')
  if (promised === 'some') assert.deepEqual(written, begun.slice(0, written.length))
  if (promised === 'none') assert.deepEqual(written, [])
}

async function prepareInput(cell: ConsumerCell): Promise<void> {
  const { topic, column } = cell
  await prepareGroup(cell, column === 'backlog' ? BACKLOG.patienceMs : undefined)
  await append(topic, column === 'backlog' ? [BACKLOG.records] : [BATCH, BATCH])
}

async function runConsumer(cell: ConsumerCell): Promise<void> {
  const { topic, column } = cell
  await using running = new AsyncDisposableStack()
  const start = async () =>
    running.adopt(await startConsumer(cell, host), (program) => program.close())
  const first = await start()
  await first.critical
  if (column === 'break' || column === 'throw' || column === 'close at once') return
  const members = await listMembers(admin, cell)
  if (column === 'rebalance') {
    const second = start().then((program) => program.resume())
    assert.ok(
      await until(async () => (await listMembers(admin, cell)).length === 2),
      'the second member has not joined',
    )
    first.resume()
    await second
    if (!isShared(cell)) await broker.groups.stable(topic, 2, { timeoutMs: WAIT_MS })
    await append(topic, [2, 2])
  }
  const input = await valuesIn(topic)
  assert.ok(
    await until(() => without(input, reported(topic, 'finished')).length === 0),
    'some records were never handled',
  )
  assert.deepEqual(
    without(members, await listMembers(admin, cell)),
    [],
    'the member was removed from its group',
  )
}

async function checkRepeated(cell: ConsumerCell): Promise<void> {
  const { topic, column, promised } = cell
  assert.ok(reported(topic, 'finished').length >= BATCH)
  if (column !== 'kill -9')
    assert.deepEqual(await listMembers(admin, cell), [], 'a member has not left its group')
  const input = await valuesIn(topic)
  const finished = hasOutput(cell) ? await valuesIn(`${topic}-out`) : reported(topic, 'finished')
  const left = isShared(cell)
    ? await readShared(topic, without(input, finished))
    : await readUncommitted(topic)
  const all = [...finished, ...left]
  const workload = `finished ${finished.join()}, left ${left.join()}`
  assert.deepEqual(without(input, all), [], `records are lost: ${workload}`)
  assert.ok(
    all.length - input.length <= MOST_REPEATED[promised],
    `too many records are repeated: ${workload}`,
  )
}

/** What the next member of a consumer group gets. */
async function readUncommitted(topic: string): Promise<number[]> {
  const committed = new Map(
    (await broker.groups.offsets(topic)).map(({ partition, offset }) => [partition, offset]),
  )
  const records = await broker.records(topic)
  return records
    .filter(({ partition, offset }) => offset >= (committed.get(partition) ?? 0))
    .map(({ value }) => Number(value))
}

/**
 * What the next member of a share group gets, until it has `expected` and a new record at the end
 * of each partition.
 */
async function readShared(topic: string, expected: readonly number[]): Promise<number[]> {
  const ends = await append(topic, [1, 1])
  await using consumer = broker
    .client()
    .shareConsumer({ groupId: topic, fetchMaxWaitMs: 50 })
    .subscribe(topic)
  const values: number[] = []
  await until(async () => {
    for (const { value } of await consumer.poll({ timeoutMs: 100 }))
      values.push(Number(String(value)))
    return without([...expected, ...ends], values).length === 0
  })
  return without(values, ends)
}

function reported(topic: string, event: 'begun' | 'finished'): number[] {
  return reports
    .filter((report) => report[0] === topic && report[1] === event)
    .map(([, , value]) => value)
}
