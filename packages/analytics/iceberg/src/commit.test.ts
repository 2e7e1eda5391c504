import assert from 'node:assert/strict'
import { existsSync, mkdtempDisposableSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { present } from '@samsa/stdx'
import {
  ancestry,
  commitFiles,
  Content,
  dataFiles,
  expireSnapshots,
  findMark,
  openCatalog,
} from './index.ts'
import type { LiveFile, Table } from './index.ts'
import { readManifestList } from './manifests.ts'

const schema = {
  type: 'struct',
  'schema-id': 0,
  fields: [{ id: 1, name: 'a', required: false, type: 'int' }],
} as const
const spec = { 'spec-id': 0, fields: [] }

async function lake(properties: Record<string, string>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-iceberg-'))
  const world = createNodeWorld()
  let skippedMs = 0
  const clock = {
    nowMs: () => Date.now() + skippedMs,
    monotonicMs: () => 0,
    after: world.clock.after.bind(world.clock),
  }
  const catalog = openCatalog({ warehouse: folder.path }, { ...world, clock })
  const add = (base: Table, name: string, marks = {}, removed: LiveFile[] = []) => {
    const file = {
      content: 0,
      file_path: name,
      file_format: 'PARQUET',
      partition: {},
      record_count: 1n,
      file_size_in_bytes: 1n,
    }
    skippedMs += 1000
    return commitFiles(catalog, base, { files: [{ file, spec }], marks, removed })
  }
  const metadataFiles = (): string[] => readdirSync(join(folder.path, 'lake/t/metadata'))
  return {
    ...folder,
    catalog,
    add,
    metadataFiles,
    first: await catalog.create('lake.t', { schema, spec, properties }),
  }
}

const namesIn = async (table: Table): Promise<string[]> =>
  (await dataFiles(table)).map(({ file }) => file.file_path).sort()

test('of two commits on one version, one succeeds', async () => {
  using test = await lake({})
  const outcomes = await Promise.all([test.add(test.first, 'a'), test.add(test.first, 'b')])
  assert.equal(outcomes.filter(Boolean).length, 1)
  assert.deepEqual(await namesIn(present(await test.catalog.load('lake.t'), 'it exists')), [
    outcomes[0] ? 'a' : 'b',
  ])
})

test('merges and expiry keep all files and marks, and leave nothing unused', async () => {
  using test = await lake({
    'commit.manifest.min-count-to-merge': '3',
    'history.expire.max-snapshot-age-ms': '1500',
    'write.metadata.previous-versions-max': '2',
    'write.metadata.delete-after-commit.enabled': 'True',
  })
  let table = test.first
  for (const name of 'abcdefg')
    table = await expireSnapshots(
      test.catalog,
      present(await test.add(table, name, name === 'a' && { mark: 'x' }), 'no conflict'),
    )
  assert.deepEqual(
    [(await namesIn(table)).join(''), findMark(table.metadata, 'mark')],
    ['abcdefg', 'x'],
  )
  const snapshots = ancestry(table.metadata)
  const manifests = (
    await Promise.all(snapshots.map((snapshot) => readManifestList(table, snapshot)))
  ).flat()
  const used = new Set(
    [
      ...snapshots.map((snapshot) => snapshot['manifest-list']),
      ...manifests.map((manifest) => manifest.manifest_path),
    ].map((path) => basename(path)),
  )
  assert.ok(snapshots.length <= 2 && manifests.length <= 4)
  assert.deepEqual(new Set(test.metadataFiles().filter((name) => name.endsWith('.avro'))), used)

  // The name of the second version is free again.
  await assert.rejects(test.add(test.first, 'stale'), /has changed many times/)
  assert.equal(test.metadataFiles().filter((name) => name.endsWith('.json')).length, 3)
})

test('expiry keeps the files of tagged snapshots, and deletes the other replaced ones', async () => {
  using test = await lake({ 'history.expire.max-snapshot-age-ms': '1500' })
  let table = test.first
  for (const name of 'abcdefghi') {
    const path = join(test.path, `${name}.parquet`)
    writeFileSync(path, '')
    const replaced = name === 'f' ? await dataFiles(table) : []
    table = present(await test.add(table, path, {}, replaced), 'no conflict')
    const { metadata } = table
    const tag = { type: 'tag', 'snapshot-id': metadata['current-snapshot-id']! } as const
    if ('ab'.includes(name))
      table = { ...table, metadata: { ...metadata, refs: { ...metadata.refs, [name]: tag } } }
    table = await expireSnapshots(test.catalog, table)
  }
  const tagged = {
    ...table.metadata,
    'current-snapshot-id': table.metadata.refs!['b']!['snapshot-id'],
  }
  const letters = (paths: string[]) => paths.map((path) => basename(path, '.parquet')).join('')
  assert.equal(letters(await namesIn({ ...table, metadata: tagged })), 'ab')
  assert.equal(
    letters(
      readdirSync(test.path)
        .filter((name) => name !== 'lake')
        .sort(),
    ),
    'abfghi',
  )
})

/** Three snapshots, each of which replaces the file of the one before. Two are due to expire. */
async function agedLake() {
  const made = await lake({ 'history.expire.max-snapshot-age-ms': '1' })
  let table = made.first
  for (const name of 'abc') {
    const path = join(made.path, name)
    writeFileSync(path, '')
    table = present(await made.add(table, path, {}, await dataFiles(table)), 'no conflict')
  }
  const files = readdirSync(made.path, { recursive: true, encoding: 'utf8' })
  const missingFiles = (): string[] => files.filter((name) => !existsSync(join(made.path, name)))
  return { ...made, table, missingFiles }
}

const withMetadata = (table: Table, change: Partial<Table['metadata']>): Table => ({
  ...table,
  metadata: { ...table.metadata, ...change },
})

/** Adds a branch at the snapshot before the current one of `from`. */
function withBranch(table: Table, from = table): Table {
  const audit = {
    type: 'branch',
    'snapshot-id': ancestry(from.metadata)[1]!['snapshot-id'],
  } as const
  return withMetadata(table, { refs: { ...table.metadata.refs, audit } })
}

test('expiry deletes nothing that a property or a branch keeps', async () => {
  using test = await agedLake()
  const withProperty = (name: string, value: string): Table =>
    withMetadata(test.table, { properties: { ...test.table.metadata.properties, [name]: value } })
  const keeping = [
    ...['false', 'False', 'no'].map((value) => withProperty('gc.enabled', value)),
    ...['3', 'many'].map((value) => withProperty('history.expire.min-snapshots-to-keep', value)),
    withProperty('history.expire.max-snapshot-age-ms', '3600000'),
    withBranch(test.table),
  ]
  for (const table of keeping) {
    await expireSnapshots(test.catalog, table)
    assert.deepEqual(test.missingFiles(), [], JSON.stringify(table.metadata.properties))
  }
  await expireSnapshots(test.catalog, withProperty('gc.enabled', 'TRUE'))
  assert.ok(test.missingFiles().includes('a'))
})

test('expiry deletes nothing if another writer has committed or added a branch', async () => {
  using test = await agedLake()
  const { catalog, table } = test
  const next = present(await test.add(table, 'd'), 'no conflict')
  await expireSnapshots(catalog, table)
  assert.deepEqual(test.missingFiles(), [])

  // A REST catalog accepts the commit, and returns the table with the new branch.
  const commit = catalog.commit.bind(catalog)
  catalog.commit = async (...args) =>
    withBranch(present(await commit(...args), 'no conflict'), next)
  await expireSnapshots(catalog, next)
  assert.deepEqual(test.missingFiles(), [])
})

test('local files outside the warehouse are rejected', async () => {
  using test = await lake({ 'write.metadata.path': tmpdir() })
  await assert.rejects(test.add(test.first, 'a'), /it is outside/)
  await assert.rejects(test.catalog.load('lake./../t'), /is not a table name/)
})

test('a writer whose snapshot has just expired has a conflict, not a damaged table', async () => {
  using test = await lake({ 'history.expire.max-snapshot-age-ms': '1' })
  const base = present(await test.add(test.first, 'a'), 'no conflict')
  await expireSnapshots(test.catalog, present(await test.add(base, 'b'), 'no conflict'))
  assert.equal(await test.add(base, 'c'), undefined)
})

test('a commit to a dropped table does not replace its successor', async () => {
  using test = await lake({})
  const base = present(await test.add(test.first, 'a'), 'no conflict')
  rmSync(join(test.path, 'lake'), { recursive: true })
  const successor = await test.catalog.create('lake.t', { schema, spec, properties: {} })
  await assert.rejects(test.catalog.commit(base, []))
  assert.equal(
    (await test.catalog.load('lake.t'))?.metadata['table-uuid'],
    successor.metadata['table-uuid'],
  )
})

test('what would be read or written wrongly is rejected', async () => {
  using test = await lake({})
  await assert.rejects(
    test.add(withMetadata(test.first, { 'format-version': 3 }), 'a'),
    /version 3/,
  )
  let table = present(await test.add(test.first, 'a'), 'no conflict')
  const { file } = present((await dataFiles(table))[0], 'it was added')
  const cases = [
    [{ file_path: 'b', file_format: 'ORC' }, /b is ORC/],
    [{ file_path: 'c', content: Content.EQUALITY_DELETES }, /has equality deletes/],
  ] as const
  for (const [change, message] of cases) {
    const files = [{ file: { ...file, ...change }, spec }]
    table = present(await commitFiles(test.catalog, table, { files, marks: {} }), 'no conflict')
    await assert.rejects(dataFiles(table), message)
  }
})

test("the limits of the main branch outlast a commit, and come before the table's", async () => {
  using test = await agedLake()
  const main = { ...test.table.metadata.refs!['main']!, 'min-snapshots-to-keep': 4 }
  const table = present(
    await test.add(withMetadata(test.table, { refs: { main } }), 'd'),
    'no conflict',
  )
  await expireSnapshots(test.catalog, table)
  assert.deepEqual(test.missingFiles(), [])
})

test('expiry keeps a file that was removed and added again, and the snapshot of an idle table', async () => {
  using test = await agedLake()
  const path = join(test.path, 'a')
  const base = present(await test.add(test.table, path), 'no conflict')
  const properties = {
    'history.expire.min-snapshots-to-keep': '0',
    'history.expire.max-snapshot-age-ms': '-60000',
  }
  const table = await expireSnapshots(test.catalog, withMetadata(base, { properties }))
  assert.deepEqual(await namesIn(table), [path, join(test.path, 'c')])
  assert.deepEqual(
    test.missingFiles().filter((name) => name.length === 1),
    ['b'],
  )
})

test('a table that was rolled back to before a mark does not have it', async () => {
  using test = await lake({})
  const before = present(await test.add(test.first, 'a'), 'no conflict')
  const { metadata } = present(await test.add(before, 'b', { mark: 'x' }), 'no conflict')
  const rolledBack = { ...metadata, 'current-snapshot-id': before.metadata['current-snapshot-id']! }
  assert.equal(findMark(rolledBack, 'mark'), undefined)
})

test('deletes apply to the files of their time, and a snapshot names what it does to rows', async () => {
  using test = await lake({ 'commit.manifest.min-count-to-merge': '2' })
  let table = present(await test.add(test.first, 'a'), 'no conflict')
  const { file } = present((await dataFiles(table))[0], 'it was added')
  // Files in upper case have deletes.
  for (const names of ['bX', 'c', 'Y', 'd']) {
    const files = Array.from(names, (name) => {
      const content = name < 'a' ? Content.POSITION_DELETES : Content.DATA
      return { file: { ...file, file_path: name, content }, spec }
    })
    table = present(await commitFiles(test.catalog, table, { files, marks: {} }), 'no conflict')
  }
  const print = (files: readonly LiveFile[]) => files.map((live) => live.file.file_path).join('')
  assert.deepEqual(
    (await dataFiles(table)).map((live) => print([live, ...live.deletes])),
    ['aXY', 'bXY', 'cY', 'd'],
  )
  assert.deepEqual(
    ancestry(table.metadata).map(({ summary }) => summary?.['operation']),
    ['append', 'delete', 'append', 'overwrite', 'append'],
  )
})

test('versions stay unless a property says otherwise, and a compressed one is not overlooked', async () => {
  using test = await lake({ 'write.metadata.previous-versions-max': '1' })
  await test.add(present(await test.add(test.first, 'a'), 'no conflict'), 'b')
  assert.ok(test.metadataFiles().includes('v1.metadata.json'))
  writeFileSync(join(test.path, 'lake/t/metadata/v4.gz.metadata.json'), '')
  await assert.rejects(test.catalog.load('lake.t'), /compressed metadata/)
})

test('files stay removable after the column of their partitions is dropped', async () => {
  using test = await lake({})
  const dropped = { id: 2, name: 'b', required: false, type: 'int' }
  const wide = { ...schema, 'schema-id': 1, fields: [...schema.fields, dropped] }
  const field = { 'source-id': 2, 'field-id': 1000, name: 'b', transform: 'identity' }
  const former = { 'spec-id': 1, fields: [field] }
  const withHistory = ({ metadata, ...rest }: Table, id: number): Table => ({
    ...rest,
    metadata: {
      ...metadata,
      schemas: [schema, wide],
      'current-schema-id': id,
      'partition-specs': [spec, former],
    },
  })
  const file = {
    content: 0,
    file_path: 'old',
    file_format: 'PARQUET',
    partition: { b: 7 },
    record_count: 1n,
    file_size_in_bytes: 1n,
  }
  const change = { files: [{ file, spec: former }], marks: {} }
  const filled = await commitFiles(test.catalog, withHistory(test.first, 1), change)
  const narrowed = withHistory(present(filled, 'no conflict'), 0)
  const replaced = await test.add(narrowed, 'new', {}, await dataFiles(narrowed))
  assert.deepEqual(await namesIn(present(replaced, 'no conflict')), ['new'])
})
