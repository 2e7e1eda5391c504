// The suite `cdc-postgresql-short` has a real server.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import { required, testContext } from '../../test/context.ts'
import type { LogEvent } from '../capture/database.ts'
import { Inbox } from '../capture/inbox.ts'
import type { Catalog } from './catalog.ts'
import type { Connection } from './connection.ts'
import type { Message, Relation } from './pgoutput.ts'
import { postgresSettings } from './settings.ts'
import { WalReader } from './wal-reader.ts'

const START_LSN = 100
const hex = (value: number, bytes: number): string => value.toString(16).padStart(2 * bytes, '0')
const text = (value: string): string => Buffer.from(value).toString('hex')
const data = (letter: string, body: string): string => `77${hex(0, 24)}${text(letter)}${body}`

const keepalive = (lsn: number, needsReply = false) =>
  `6b${hex(lsn, 8)}${hex(Number(needsReply), 9)}`
const begin = (commitLsn: number) => data('B', hex(commitLsn, 8) + hex(7, 12))
const commit = (endLsn: number) => data('C', hex(0, 9) + hex(endLsn, 8))
const insert = (oid: number, value = 'a') =>
  data('I', `${hex(oid, 4)}4e000174${hex(1, 4)}${text(value)}`)
const truncate = (...oids: number[]) =>
  data('T', `${hex(oids.length, 4)}00${oids.map((oid) => hex(oid, 4)).join('')}`)
const relation = (oid: number, name: string) =>
  data('R', `${hex(oid, 4)}${text(`public\0${name}\0d`)}000101${text('id\0')}${hex(25, 4)}ffffffff`)

/** A reader at `START_LSN` that captures the table `orders`. */
function openReader(verify = (): Promise<void> => Promise.resolve()) {
  const base = testContext()
  const timers = new Set<() => void>()
  const after = (_delayMs: number, fire: () => void) => {
    timers.add(fire)
    return { cancel: () => void timers.delete(fire) }
  }
  const context = { ...base, world: { ...base.world, clock: { ...base.world.clock, after } } }
  const inbox = new Inbox<Message>({ pause() {}, resume() {} }, base.world.clock, 1000)
  const reports: { received: number; flushed: number; applied: number }[] = []
  const lookups: string[] = []
  let decode = (_bytes: Buffer): Message => assert.fail('the stream has not started')
  const connection = {
    isClosed: false,
    copyOut(_sql: string, _clock: unknown, _batchSize: number, given: typeof decode) {
      decode = given
      return inbox
    },
    onQuiet() {},
    sendCopyData(bytes: Buffer) {
      const lsnAt = (at: number): number => Number(bytes.readBigInt64BE(at))
      reports.push({ received: lsnAt(1), flushed: lsnAt(9), applied: lsnAt(17) })
    },
    close: () => void (connection.isClosed = true),
  }
  const type = { schema: { parameters: { allowed: 'a,b' } } }
  const catalog = {
    isCaptured: ({ name }: Relation) => name === 'orders',
    withIdentityOfPartitions: (relation: Relation) => Promise.resolve(relation),
    async describeTable({ namespace, name }: Relation) {
      lookups.push(name)
      return { namespace, name, columns: [{ name: 'id', type }], key: ['id'], unlogged: [] }
    },
  }
  const reader = new WalReader({
    config: parseSettings(postgresSettings, required),
    context,
    catalog: catalog as unknown as Catalog,
    connection: connection as unknown as Connection,
    command: '',
    start: { lsn: START_LSN },
    history: { systemId: '7', timelines: [{ id: 1, startLsn: 0 }], endLsn: 0, serverStart: '1' },
    checkServer: () => Promise.resolve(),
    verify,
    rethrow(error) {
      throw error
    },
  })
  const push = (...messages: string[]): void => {
    for (const message of messages) inbox.push(decode(Buffer.from(message, 'hex')), 1)
  }
  return {
    reader,
    push,
    reports,
    lookups,
    timers,
    connection,
    receive: async (...messages: string[]): Promise<string[]> => {
      push(...messages)
      return (await reader.read(0)).map(summarize)
    },
    passInterval: () => [...timers].forEach((fire) => fire()),
  }
}

function summarize(event: LogEvent): string {
  return 'ordinal' in event
    ? `${event.type} #${event.ordinal}`
    : `${event.type} ${event.position['lsn']}`
}

test('WAL that is only received is never reported as flushed', async () => {
  const { receive, reports, passInterval } = openReader()
  await receive(relation(1, 'orders'), begin(200), insert(1), commit(210), keepalive(300, true))
  passInterval()
  assert.deepEqual(reports, [
    { received: 0, flushed: 0, applied: 0 },
    { received: 300, flushed: 0, applied: 0 },
    { received: 300, flushed: 0, applied: 0 },
  ])
})

test('the flushed position is the highest that was confirmed', async () => {
  const { reader, receive, reports, passInterval } = openReader()
  await receive(begin(200), commit(210), begin(250), commit(260), keepalive(300))
  reports.length = 0
  reader.confirm({ lsn: 210 })
  reader.confirm({ lsn: 200 })
  await receive(keepalive(400))
  passInterval()
  assert.deepEqual(reports, [
    { received: 300, flushed: 210, applied: 210 },
    { received: 400, flushed: 210, applied: 210 },
  ])
})

test('nothing is returned or confirmed before the slot is verified', async () => {
  const { reader, receive, reports, passInterval } = openReader(() =>
    Promise.reject(new Error('a gap')),
  )
  await assert.rejects(receive(begin(200), commit(210)), /a gap/)
  reader.confirm({ lsn: 210 })
  passInterval()
  assert.deepEqual(new Set(reports.map(({ flushed }) => flushed)), new Set([0]))
})

test('the position advances only between transactions, and never backwards', async () => {
  const { receive } = openReader()
  assert.deepEqual(await receive(keepalive(START_LSN - 1), keepalive(START_LSN)), [])
  assert.deepEqual(await receive(begin(200), keepalive(500)), ['position 200', 'begin #1'])
  assert.deepEqual(await receive(commit(210), keepalive(205), keepalive(220)), [
    'commit 210',
    'position 220',
  ])
})

test('only captured tables have events, but all count for the ordinals', async () => {
  const { receive } = openReader()
  await receive(relation(1, 'orders'), relation(2, 'secrets'))
  const transaction = (lsn: number) => [
    begin(lsn),
    insert(2),
    insert(1),
    truncate(2, 1),
    commit(lsn + 1),
  ]
  for (const lsn of [START_LSN, START_LSN + 1]) {
    const events = await receive(...transaction(lsn))
    assert.deepEqual(events.slice(1), ['begin #1', 'row #3', 'truncate #5', `commit ${lsn + 1}`])
  }
  assert.deepEqual(await receive(relation(1, 'renamed'), insert(1)), [])
})

test('a position names the open transaction, or else the last one that had events', async () => {
  const { reader, push } = openReader()
  push(relation(1, 'orders'), begin(200), insert(1), commit(210))
  push(begin(300), insert(2), commit(310), keepalive(400))
  const lasts = (await reader.read(0)).flatMap((event) =>
    'position' in event ? event.position['last_lsn'] : [],
  )
  assert.deepEqual(lasts, [200, 200, 300, 200, 200])
})

test('a table is looked up again for each new label of an enum', async () => {
  const { receive, lookups } = openReader()
  await receive(relation(1, 'orders'), insert(1, 'a'), insert(1, 'b'))
  assert.equal(lookups.length, 1)
  await receive(insert(1, 'c'), insert(1, 'c'))
  assert.equal(lookups.length, 2)
})

test('a closed reader releases the slot and reports no more', async () => {
  const { reader, receive, timers, connection } = openReader()
  await receive(keepalive(200))
  reader.close()
  assert.deepEqual([connection.isClosed, timers.size], [true, 0])
})
