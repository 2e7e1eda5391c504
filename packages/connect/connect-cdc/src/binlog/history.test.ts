import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import { createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'
import { required, testContext } from '../../test/context.ts'
import { BASELINE, SchemaHistory } from './history.ts'
import { binlogSettings } from './settings.ts'

const at = (pos: number) => ({ file: 'binlog.000001', pos })
const statements = (...all: string[]) => all.map((ddl) => ({ databaseName: 'db', ddl }))

test('the history gives the columns at a position, and ignores statements that are read again', async () => {
  await using kafka = await startKafka()
  const context = {
    ...testContext(),
    world: createNodeWorld(),
    kafkaProperties: { 'bootstrap.servers': kafka.bootstrapServers },
  }
  const load = async (): Promise<SchemaHistory> => {
    const history = new SchemaHistory(parseSettings(binlogSettings, required), context)
    await history.load()
    return history
  }
  const first = await load()
  assert.equal(first.covers(at(100)), false)
  await first.append(at(100), statements(`${BASELINE}latin1`, 'CREATE TABLE t (a int)'))
  await first.append(at(200), statements('ALTER TABLE t ADD b int'))
  const second = await load()
  await second.append(at(200), statements('ALTER TABLE t ADD b int'))
  const columnsAt = (pos: number): number =>
    second.definitionsAt(at(pos), false).get({ namespace: 'db', name: 't' }).columns.length
  assert.deepEqual([199, 200].map(columnsAt), [1, 2])
  assert.deepEqual([second.covers(at(99)), second.covers(at(100))], [false, true])
  await second.append(
    at(50),
    statements(`${BASELINE}latin1`, 'CREATE TABLE t (x int, y int, z int)'),
  )
  assert.equal(columnsAt(200), 3)

  // The replica has the first statement at a lower position, and never got the second.
  const on = (server: number, pos: number, gtids: string) => ({
    ...at(pos),
    binlog_server: server,
    failovers: server - 1,
    gtids,
  })
  await second.append(on(1, 300, '0-1-5'), statements('ALTER TABLE t ADD replicated int'))
  await second.append(on(1, 400, '0-1-6'), statements('ALTER TABLE t ADD lost int'))
  await second.append(on(2, 10, '0-1-5'), statements('ALTER TABLE t ADD replicated int'))
  await second.append(on(2, 20, '0-2-6'), statements('ALTER TABLE t DROP x'))
  const { columns } = (await load())
    .definitionsAt(on(2, 30, '0-1-5,0-2-7'), false)
    .get({ namespace: 'db', name: 't' })
  assert.equal(columns.map(({ name }) => name).join(), 'y,z,replicated')

  // The first server is the primary again, and its sequence numbers pass that of the lost statement.
  await second.fork(on(1, 400, '0-1-5'))
  await second.append(on(2, 20, '0-2-6'), statements('ALTER TABLE t DROP x'))
  const later = (await load()).definitionsAt(on(3, 10, '0-2-7,0-1-9'), false)
  assert.deepEqual(later.get({ namespace: 'db', name: 't' }).columns, columns)

  const anew = statements(
    `${BASELINE}latin1`,
    'CREATE DATABASE db',
    "CREATE TABLE t (a text DEFAULT '\\n')",
  )
  await second.append(
    at(10),
    anew.map((one) => ({ ...one, serverCharset: 'gbk', hasPlainBackslashes: true })),
  )
  const table = (await load()).definitionsAt(at(10), false).get({ namespace: 'db', name: 't' })
  assert.partialDeepStrictEqual(table.columns, [{ charset: 'gbk', constant: '\\n' }])
})
