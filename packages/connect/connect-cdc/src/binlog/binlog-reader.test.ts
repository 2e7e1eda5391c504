import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import { parseSettings, toJsonText } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { required, testContext } from '../../test/context.ts'
import type { LogEvent, RowChange } from '../capture/database.ts'
import { TableFormats } from '../events/table-format.ts'
import { BinlogReader } from './binlog-reader.ts'
import { Definitions } from './ddl/definitions.ts'
import type { TableDefinition } from './ddl/table-editor.ts'
import { EventType } from './format/codes.ts'
import { packetSplitter } from './format/packets.ts'
import type { Statement } from './history.ts'
import { binlogSettings } from './settings.ts'
import type { BinlogConfig } from './settings.ts'

const configWith = (more: Properties = {}): BinlogConfig => ({
  ...parseSettings(binlogSettings, { ...required, ...more }),
  flavor: 'mysql',
})

function loadEvents(server: string): Buffer[] {
  const file = readFileSync(new URL(`../../testdata/${server}.binlog`, import.meta.url))
  const events = []
  for (let at = 4; at < file.length;)
    events.push(file.subarray(at, (at += file.readUInt32LE(at + 9))))
  return events
}

async function read(
  events: Buffer[],
  properties: Properties = {},
  stored: Statement[] = [],
  hasGtids = false,
  definitions = new Definitions(false),
): Promise<LogEvent[]> {
  const pieces = events.map((bytes) => ({ bytes, isLast: true }))
  const reader = new BinlogReader({
    config: configWith(properties),
    context: testContext(),
    position: { file: 'binlog.000002', pos: 4 },
    hasGtids,
    definitions,
    history: {
      append: (_position, statements) => Promise.resolve(void stored.push(...statements)),
    },
    inbox: { take: () => Promise.resolve(pieces), wake: () => {} },
    files: { names: () => assert.fail(), read: () => assert.fail() },
    close: () => {},
  })
  return await reader.read(0)
}

const rowsOf = (events: LogEvent[]): RowChange[] => events.filter((event) => event.type === 'row')

function formatChange({ table, before, after, source }: RowChange): string {
  const value = new TableFormats(configWith(), testContext(), source.schema)
    .of(table)
    .valueOf(after ?? before ?? [])
  return `${before ? (after ? 'update' : 'delete') : 'insert'} ${toJsonText(value.schema, value).replace('\\uD83D\\uDE00', '😀')}`
}

for (const server of ['mariadb', 'mysql']) {
  test(`${server}: rows have the columns of their time`, async () => {
    const stored: Statement[] = []
    const events = await read(loadEvents(server), { 'decimal.handling.mode': 'string' }, stored)
    const times =
      '{"a":22464,"b":-3016800250000,"c":253402300799999999,"d":"2038-01-19T03:14:07.500Z"}'
    const noted = `{"note":"${'n'.repeat(300)}","id":1,"a":-128}`
    assert.deepEqual(rowsOf(events).map(formatChange), [
      'insert {"id":1,"a":-128,"b":16777215,"c":-9223372036854775808,"d":0.1,"e":"-12345678901234567890.0123456789","f":"Awg=","g":2155}',
      'insert {"id":2,"a":null,"b":0,"c":1,"d":0.0,"e":"0.5000000000","f":"AAA=","g":0}',
      `insert ${times}`,
      `insert ${JSON.stringify({ a: '😀', b: 'é€', c: "it's", d: 'r,b', e: 'AQAA', f: '{"a":[1,-70000,2.5,null,true,"s",9007199254740993],"b":{}}' })}`,
      `delete ${times}`,
      `update ${noted}`,
      `delete ${noted}`,
    ])
    assert.equal(rowsOf(events)[0]?.source.get('snapshot'), 'false')
    assert.deepEqual(
      stored.map(({ ddl }) => ddl.slice(0, 5)),
      ['CREAT', 'CREAT', 'CREAT', 'ALTER'],
    )
    assert.match(
      events.map(({ type }) => type).join(' '),
      /schema unlogged position begin row row row commit truncate position position$/,
    )
    assert.deepEqual(events.at(-1), {
      type: 'position',
      position: { file: 'binlog.000003', pos: 4 },
    })
  })

  test(`${server}: ordinals do not depend on the captured tables`, async () => {
    const all = rowsOf(await read(loadEvents(server))).filter(
      ({ table }) => table.name === 'numbers',
    )
    const some = rowsOf(await read(loadEvents(server), { 'table.include.list': 'test.numbers' }))
    assert.deepEqual(
      some.map(({ ordinal }) => ordinal),
      all.map(({ ordinal }) => ordinal),
    )
  })

  test(`${server}: a missed DDL statement or a damaged event is an error`, async () => {
    const events = loadEvents(server)
    const without = (text: string): Buffer[] => events.filter((event) => !event.includes(text))
    await assert.rejects(
      read(without('ALTER TABLE')),
      /binlog.000002 at position \d+: test.numbers has 3 columns in the binlog and 8/,
    )
    await assert.rejects(
      read(without('CREATE TABLE times')),
      /The columns of test.times are unknown/,
    )
    await assert.rejects(
      read(events.filter((event) => event[4] !== EventType.tableMap)),
      /has no table map/,
    )
    const incident = Buffer.from(events.at(-1)!).fill(EventType.incident, 4, 5)
    incident.writeUInt32LE(crc32(incident.subarray(0, -4)), incident.length - 4)
    const last = (await read([...events, incident, ...events])).at(-1)
    assert.match(JSON.stringify(last), /"gap":"the server reports that its binlog lacks changes/)
    events.at(-1)?.write('x', 30)
    await assert.rejects(read(events), /checksum/)
  })
}

/** The event of a statement in a session with this `sql_mode` and these numbers of collations. */
function statement(sql: Buffer | string, { mode = 0, client = 45, server = 45 } = {}): Buffer {
  const variables = Buffer.from(
    '00000000000100000000000000000603737464030200010004000000000000',
    'hex',
  )
  variables.writeUInt32LE(mode, 6)
  variables.writeUInt16LE(client, 25)
  variables.writeUInt16LE(server, 29)
  const head = Buffer.alloc(32)
    .fill(EventType.query, 4, 5)
    .fill(2, 27, 28)
    .fill(variables.length, 30, 31)
  const event = Buffer.concat([
    head,
    variables,
    Buffer.from('db\0'),
    Buffer.from(sql),
    Buffer.alloc(4),
  ])
  event.writeUInt32LE(event.length, 9)
  event.writeUInt32LE(crc32(event.subarray(0, -4)), event.length - 4)
  return event
}

/** The columns of db.t after these events, and again from the statements that were stored. */
async function columnsAfter(...statements: Buffer[]): Promise<TableDefinition['columns']> {
  const [live, restored] = [new Definitions(false), new Definitions(false)]
  const stored: Statement[] = []
  await read([...loadEvents('mysql').slice(0, 1), ...statements], {}, stored, false, live)
  for (const entry of stored) restored.apply(entry.ddl, entry.databaseName, entry)
  const table = { namespace: 'db', name: 't' }
  assert.deepEqual(restored.get(table), live.get(table))
  return live.get(table).columns
}

test('a statement is in the character set of its client, unless the server wrote it', async () => {
  const gbk = Buffer.from("CREATE TABLE t (\u00c3\u00fb enum('\u00c4\u00d0'))", 'latin1')
  for (const sql of [gbk, "CREATE TABLE t (名 enum('男'))"])
    assert.partialDeepStrictEqual(await columnsAfter(statement(sql, { client: 28 })), [
      { name: '名', labels: ['男'] },
    ])
})

test('a new database gets the character_set_server of its session', async () => {
  for (const [server, charset] of [
    [8, 'latin1'],
    [1032, 'latin1'],
    [2048, 'utf8mb3'],
  ] as const) {
    const events = [
      statement('CREATE DATABASE db', { server }),
      statement('CREATE TABLE t (a text)'),
    ]
    assert.partialDeepStrictEqual(await columnsAfter(...events), [{ charset }])
  }
})

test('NO_BACKSLASH_ESCAPES applies to a statement, unless the server wrote it', async () => {
  for (const sql of [
    "CREATE TABLE t (a enum('x\\n', 'C:\\'), b int COMMENT 'b')",
    "CREATE TABLE `t` (\n  `a` enum('x\\\\n','C:\\\\'),\n  `b` int\n)",
  ])
    assert.partialDeepStrictEqual(await columnsAfter(statement(sql, { mode: 1 << 20 })), [
      { labels: ['x\\n', 'C:\\'] },
      { name: 'b' },
    ])
})

test('a position gets GTIDs at the start of a file, and then only transactions advance it', async () => {
  const events = await read(loadEvents('mariadb'), {}, [], true)
  const [announced, finished] = events
    .flatMap((event) => ('position' in event ? [event.position] : []))
    .slice(-2)
  assert.deepEqual([announced?.['gtids'], announced?.['next_gtid']], ['0-1-9', '0-1-10'])
  assert.deepEqual(
    [finished?.['gtids'], finished?.['next_gtid'], finished?.['file']],
    ['0-1-10', undefined, 'binlog.000002'],
  )
})

test('payloads end where they should, across chunks and packets', () => {
  const packet = (length: number): Buffer =>
    Buffer.concat([Buffer.from([length, length >> 8, length >> 16, 0]), Buffer.alloc(length)])
  const lengths: number[] = []
  let joined = 0
  const receive = packetSplitter(({ length }, isLast) => {
    joined += length
    if (!isLast) return
    lengths.push(joined)
    joined = 0
  })
  for (const byte of Buffer.concat([packet(3), packet(300)])) receive(Buffer.from([byte]))
  receive(Buffer.concat([packet(0xff_ffff), packet(0), packet(1)]))
  assert.deepEqual(lengths, [3, 300, 0xff_ffff, 1])
})

test('schema changes can be limited to the captured tables', async () => {
  const countChanges = async (properties: Properties): Promise<number> =>
    (await read(loadEvents('mysql'), { 'table.whitelist': 'none', ...properties })).filter(
      ({ type }) => type === 'schema',
    ).length
  const limited = await countChanges({ 'database.history.store.only.captured.tables.ddl': 'true' })
  assert.ok(limited < (await countChanges({})))
})
