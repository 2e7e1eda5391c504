import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'
import { required, testContext } from '../../test/context.ts'
import { MysqlServer } from '../../test/mysql-server.ts'
import type { Position } from '../capture/database.ts'
import { BinlogDatabase } from './database.ts'
import { hasReached, parsePosition } from './position.ts'
import { binlogSettings } from './settings.ts'

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562'
const VARIABLES = '@@server_id'
const variables = (changes: Record<number, string> = {}) => [
  Object.assign(['1', '9.6.0', '0', '1', 'ROW', 'FULL'], changes),
]
const START = { file: 'binlog.000002', pos: 200, binlog_server: 1 }

async function judge(database: BinlogDatabase, position: Position): Promise<string> {
  return Object.values(await database.verdictAt(position)).join(': ')
}

test('a session with a server of binlogs', async (t) => {
  await using kafka = await startKafka()
  await using server = new MysqlServer()
  const port = await server.listen()
  using sessions = new DisposableStack()
  const { signal } = sessions.adopt(new AbortController(), (controller) => controller.abort())
  const warnings: string[] = []
  const connect = (properties: Properties = {}): Promise<BinlogDatabase> => {
    const address = { 'database.hostname': '127.0.0.1', 'database.port': `${port}` }
    const config = parseSettings(binlogSettings, { ...required, ...address, ...properties })
    const kafkaProperties = { 'bootstrap.servers': kafka.bootstrapServers }
    const context = { ...testContext({}, warnings), kafkaProperties, world: createNodeWorld() }
    return BinlogDatabase.connect({ ...config, flavor: 'mysql' }, context, signal)
  }
  t.beforeEach(() => {
    server.dumpError = undefined
    server.results.clear()
    server.results
      .set(VARIABLES, variables())
      .set('gtid_mode', [['OFF']])
      .set('BINARY LOG STATUS', [[START.file, `${START.pos}`, '', '', `${UUID}:1-5`]])
      .set('BINARY LOGS', [
        ['binlog.000001', '900'],
        ['binlog.000002', '500'],
      ])
  })

  await t.test('needs a binlog with whole rows', async () => {
    for (const changes of [{ 3: '0' }, { 4: 'MIXED' }, { 5: 'MINIMAL' }]) {
      server.results.set(VARIABLES, variables(changes))
      await assert.rejects(connect(), /The server needs log_bin=1/)
    }
    server.results.set(VARIABLES, variables()).set('value_options', [['', 'PARTIAL_JSON']])
    await assert.rejects(connect(), /needs an empty binlog_row_value_options/)
  })

  await t.test('goes without TLS only if that is allowed', async () => {
    for (const mode of ['required', 'trust', 'verify_ca', 'verify-ca'])
      await assert.rejects(connect({ 'database.ssl.mode': mode }), /does not support secure/)
    for (const mode of ['verify_identity', 'verify-full'])
      await assert.rejects(connect({ 'database.ssl.mode': mode }), /needs a host name/)
  })

  await t.test(
    'is tried again after a deadlock or in offline mode, but not after a denial',
    async () => {
      for (const code of [1213, 3032]) {
        server.results.set(VARIABLES, code)
        await assert.rejects(connect(), { name: 'RetriableError' })
      }
      server.results.set(VARIABLES, 1142)
      await assert.rejects(connect(), { name: 'ConnectError' })
    },
  )

  await t.test('reads the position and begins the view under one lock', async () => {
    const recordSteps = async (mode: string): Promise<string> => {
      const database = await connect({ 'snapshot.locking.mode': mode })
      server.queries.length = 0
      assert.deepEqual((await database.openView()).position, START)
      const steps = /READ LOCK|LOG STATUS|REPEATABLE READ|CONSISTENT SNAPSHOT|UNLOCK/
      return server.queries.flatMap((sql) => steps.exec(sql) ?? []).join(', ')
    }
    const view = 'LOG STATUS, REPEATABLE READ, CONSISTENT SNAPSHOT'
    assert.equal(await recordSteps('minimal'), `READ LOCK, ${view}, UNLOCK`)
    assert.equal(await recordSteps('extended'), `READ LOCK, ${view}`)
    assert.equal(await recordSteps('none'), view)
  })

  await t.test('continues at a place only in the same file of the same server', async () => {
    const database = await connect()
    assert.match(await judge(database, START), /lacks the schemas/)
    await database.initialize()
    for (const pos of [200, 500])
      assert.equal(await judge(database, { ...START, pos }), 'continues')
    for (const [change, gap] of [
      [{ pos: 501 }, /^diverged: .* ends before the offset/],
      [{ file: 'binlog.000003' }, /^diverged: the binlog ends before the file/],
      [{ file_created: 5 }, /^diverged: .* was written again/],
      [{ file: 'binlog.000000' }, /^gap: the server no longer has the binlog file/],
      [{ binlog_server: 2 }, /^diverged: .* in the binlog of server 2/],
      [{ gtids: `${UUID}:1` }, /gtid_mode of the server is not ON/],
    ] as const)
      assert.match(await judge(database, { ...START, ...change }), gap)
    await database.openLog({ ...START, pos: 300 }).then((log) => log.read(5000).catch(() => []))
    const request = server.dumps.at(-1)
    assert.deepEqual([request?.readUInt32LE(1), request?.toString('utf8', 11)], [300, START.file])
  })

  await t.test('continues at GTIDs only if the server has all that were read', async () => {
    server.results.set('gtid_mode', [['ON']]).set('gtid_executed', [[`${UUID}:1-7`]])
    const database = await connect({ 'topic.prefix': 'gtids' })
    const { position } = await database.initialize()
    assert.deepEqual(position, { ...START, file_created: 0, gtids: `${UUID}:1-5` })
    const read = { ...position, gtids: `${UUID}:1-7` }
    assert.equal(await judge(database, read), 'continues')
    assert.equal(server.dumps.at(-1)?.subarray(-8).readBigUInt64LE(), 8n)
    for (const ahead of [{ gtids: `${UUID}:1-8` }, { next_gtid: `${UUID}:8` }])
      assert.match(await judge(database, { ...read, ...ahead }), /lacks captured/)
    server.results.set('read_only', [['read_only', 'ON']])
    assert.match(await judge(database, { ...read, gtids: `${UUID}:1-8` }), /^behind/)
    const { file_created: _created, ...older } = position
    server.dumpError = 1236
    assert.match(await judge(database, older), /no longer has the binlog files/)
    server.dumpError = 1227
    await assert.rejects(database.verdictAt(read), /error 1227/)
  })

  await t.test("continues at MariaDB's last GTID of each domain", async () => {
    server.results
      .set(VARIABLES, variables({ 1: '11.8-MariaDB' }))
      .set('binlog_snapshot', [
        ['file', START.file],
        ['position', `${START.pos}`],
      ])
      .set('binlog_gtid_pos', [['0-1-5']])
      .set('gtid_binlog_state', [['0-1-5,0-2-9']])
    const database = await connect({ 'topic.prefix': 'maria' })
    const { position } = await database.initialize()
    assert.deepEqual(position, { ...START, file_created: 0, gtids: '0-1-5' })
    assert.equal(await judge(database, { ...position, gtids: '0-1-5,0-2-9' }), 'continues')
    assert.equal(server.queries.at(-1), "SET @slave_connect_state = '0-2-9'")
    assert.match(await judge(database, { ...position, gtids: '0-2-10' }), /lacks captured/)
    server.results.set('gtid_binlog_state', [['0-2-5', '0-2-9']]).set('uptime', [['1']])
    const before = { ...position, binlog_server: 2, gtids: '0-1-5,0-2-6' }
    assert.match(await judge(database, before), /^gap: .* without log_slave_updates/)
  })

  await t.test('notices when another server responds', async () => {
    const database = await connect()
    const positions = [START, { ...START, binlog_server: 2 }, { file: START.file, pos: 4 }]
    assert.deepEqual(
      positions.map((position) => database.isFailover(position)),
      [false, true, false],
    )
    server.results.set(VARIABLES, variables({ 0: '2' }))
    await assert.rejects(database.openLog(START), /server 2 responds in place of server 1/)
  })

  await t.test('warns of a replica that receives changes and does not apply them', async () => {
    const database = await connect()
    for (const [applies, count] of Object.entries({ Yes: 0, No: 1 })) {
      server.results.set('REPLICA STATUS', [[...Array<string>(10).fill(''), 'Yes', applies]])
      await database.inspect(undefined)
      assert.equal(warnings.filter((text) => text.includes('is not running')).length, count)
    }
  })
})

test('positions are ordered by GTIDs, or else by failovers, file and place', () => {
  const ordered = [
    { file: 'binlog.999999', pos: 90 },
    { file: 'binlog.999999', pos: 100 },
    { file: 'binlog.1000000', pos: 4 },
    { file: 'other.000001', pos: 4, failovers: 1 },
  ]
  for (const [at, position] of ordered.entries())
    for (const [goalAt, goal] of ordered.entries())
      assert.equal(hasReached(position, goal), at >= goalAt)
  const [earlier, later] = [
    { ...START, pos: 900, gtids: `${UUID}:1-4` },
    { ...START, gtids: `${UUID}:1-5` },
  ]
  assert.deepEqual([hasReached(earlier, later), hasReached(later, earlier)], [false, true])
})

test("an offset keeps its GTIDs, unless it is Debezium's", () => {
  const own = { ...START, failovers: 1, gtids: `${UUID}:1`, next_gtid: `${UUID}:2` }
  assert.deepEqual(parsePosition({ ...own, ordinal: 3 }), own)
  assert.deepEqual(parsePosition({ file: 'f', pos: 4n, gtids: `${UUID}:1` }), { file: 'f', pos: 4 })
  assert.throws(() => parsePosition({ file: 'f', pos: 3 }), /from 4 on/)
})
