import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { test } from 'node:test'
import type { Properties } from '@samsa/connect'
import { jdbcSink, openDatabaseSide } from '@samsa/connect-jdbc'
import { createNodeWorld } from '@samsa/node-runtime'
import { Planner } from './plan.ts'
import type { VerifyRequest } from './request.ts'
import { findSharedCopies } from './shared-copies.ts'

type Client = Parameters<typeof findSharedCopies>[0]

test('the rows of other tables, topics and connectors in a copy are not extra', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-verify-'))
  const path = join(folder.path, 'both')
  using database = new DatabaseSync(path)
  for (const name of ['part_1', 'part_2', 'users'])
    database.exec(`CREATE TABLE ${name} (id INT PRIMARY KEY)`)
  const access = { user: null, password: null, isOwn: true, world: createNodeWorld() }
  await using side = await openDatabaseSide({ ...access, url: `jdbc:sqlite:${path}` })
  const sinkProperties = {
    name: 'copy',
    'connector.class': jdbcSink.className,
    'connection.url': 'jdbc:sqlite:copy',
    'topics.regex': '.*',
    transforms: 'merge',
    'transforms.merge.type': 'RegexRouter',
    'transforms.merge.regex': '.*\\.([a-z]+).*',
    'transforms.merge.replacement': '$1',
  }
  const pipeline: VerifyRequest['pipeline'] = {
    source: {
      url: '',
      user: undefined,
      password: undefined,
      hasChangeEvents: true,
      topicOf: (table) => `eu.${table.join('.')}`,
      fieldOf: (_table, column) => column,
    },
    sink: await jdbcSink.tables!(sinkProperties),
    sourceProperties: { name: 'eu' },
    sinkProperties,
  }
  const request = { source: side, copy: side, pipeline, keys: [], ignoredColumns: [] }
  const planner = new Planner({ ...request, tables: ['part_2'] } as unknown as VerifyRequest)
  assert.deepEqual(
    (await planner.plan()).map(({ tableIds }) => tableIds),
    [['part_2', 'part_1']],
  )

  async function shared(topics: Record<string, string[]>, other: Properties = {}) {
    const connectors = {
      eu: { info: { type: 'source' } },
      us: { info: { type: 'source' } },
      other: { info: { type: 'sink', config: { ...sinkProperties, ...other } } },
    }
    const client = { list: async () => connectors, topics: async (name: string) => topics[name] }
    return [
      ...(await findSharedCopies(client as unknown as Client, request, planner.topics)).keys(),
    ]
  }
  assert.deepEqual(await shared({ copy: ['eu.users', 'eu.part_0'], eu: ['eu.part_0'] }), [])
  assert.deepEqual(await shared({ copy: ['eu.part_1', 'us.users'] }), ['users'])
  assert.deepEqual(await shared({ us: ['eu.part_1'] }), ['part'])
  assert.deepEqual(await shared({ other: ['us.users'] }), ['users'])
  assert.deepEqual(await shared({ other: ['us.users'] }, { 'connection.url': 'jdbc:sqlite:b' }), [])
})
