import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { SchemaRegistryClient, unlessMissing } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { subjectScopes } from './finality.ts'
import type { SubjectScope } from './finality.ts'
import { SchemaCopier } from './schemas.ts'

function record(name: string, type: string): string {
  return JSON.stringify({ type: 'record', name, fields: [{ name: 'field', type }] })
}

function setAlias(registry: SchemaRegistryClient, subject: string, alias: string | null) {
  return registry.request('PUT', `/config/${subject}`, { body: { alias } })
}

/** Two registries. `copy` runs a round of one copier, and returns what has failed. */
async function startRegistries() {
  await using owned = new AsyncDisposableStack()
  const world = createNodeWorld()
  owned.defer(() => world.close())
  const start = async () => {
    const { registryUrl: url } = owned.use(await startKafka({ registry: true }))
    const stored = { properties: { 'schema.registry.url': url }, files: {} }
    return { client: new SchemaRegistryClient({ url }), stored }
  }
  const [source, target] = [await start(), await start()]
  const copier = new SchemaCopier(world, { source: source.stored, target: target.stored })
  const copy = async (
    scopeOf: (subject: string) => SubjectScope = () => 'all',
    confirm = async () => {},
  ): Promise<string[]> => {
    const failures: string[] = []
    await copier.copy({ fail: (failure) => failures.push(failure), confirm }, scopeOf)
    return failures
  }
  return Object.assign(owned.move(), { theirs: source.client, ours: target.client, copy })
}

test('schemas keep their ids and references, and an id that is taken is reported', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  await ours.register('clash', { schema: '"int"' })
  await theirs.register('clash', { schema: '"string"' })
  await theirs.register('price', { schema: record('Price', 'long') })
  const references = [{ name: 'Price', subject: 'price', version: 1 }]
  const { id } = await theirs.register('order', { schema: record('Order', 'Price'), references })
  assert.deepEqual(await copy(), [
    'The schemas of clash are not copied: the id 1 stands for another schema here than at the source',
  ])
  assert.deepEqual((await ours.schemaById(id)).references, references)
  assert.equal((await ours.register('new', { schema: '"long"' })).id, id + 1)
  assert.equal(await ours.mode('order'), 'READWRITE')
})

test('an id with the same text is reported if it has other references here', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  const order = (subject: string) => ({
    schema: record('Order', 'Price'),
    references: [{ name: 'Price', subject, version: 1 }],
  })
  for (const registry of [theirs, ours])
    for (const type of ['long', 'string'])
      await registry.register(type, { schema: record('Price', type) })
  await theirs.register('order', order('long'))
  await ours.register('order', order('string'))
  for (const type of ['long', 'string'])
    await ours.register(`:.staging:${type}`, { schema: record('Price', type) })
  await ours.register(':.staging:order', order('long'))
  assert.match(String(await copy()), /the id 3 stands for another schema here/)
})

test('soft deletions and inherited levels follow, and a killed import is ended', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  await theirs.setCompatibility('NONE')
  await theirs.register('order', { schema: '"int"' })
  const withdrawn = await theirs.register('order', { schema: '"string"' })
  await theirs.deleteVersion('order', 2)
  const { id } = await theirs.register('amount', { schema: record('Amount', 'long') })
  const references = [{ name: 'Amount', subject: 'amount', version: 1 }]
  await theirs.register('bill', { schema: record('Bill', 'Amount'), references })
  await theirs.deleteSubject('bill')
  await theirs.deleteSubject('amount')
  await ours.setMode('IMPORT', 'killed')
  const killed = await theirs.register('killed', { schema: '"long"' })
  await ours.register('killed', { schema: '"long"', id: killed.id, version: 1 })
  await copy()
  assert.deepEqual(await copy(), [])
  assert.deepEqual(await ours.subjects(), ['killed', 'order'])
  assert.equal((await ours.version('order')).version, 1)
  assert.equal((await ours.schemaById(withdrawn.id)).schema, '"string"')
  assert.equal((await ours.schemaById(id)).schema, record('Amount', 'long'))
  assert.equal(await ours.compatibility('order'), 'NONE')
  assert.equal(await ours.mode('killed'), 'READWRITE')
  await theirs.setCompatibility('FULL', 'killed')
  await theirs.deleteSubject('order')
  await theirs.register('order', { schema: '"int"' })
  assert.deepEqual(await copy(), [])
  assert.equal(await ours.compatibility('killed'), 'FULL')
  assert.deepEqual(await ours.versions('order'), await theirs.versions('order'))
  assert.equal(await ours.compatibility('order'), 'NONE')
})

test('a subject that comes back with another id is reported until it is deleted here', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  const remove = async (registry: SchemaRegistryClient): Promise<void> => {
    for (const permanent of [false, true]) await registry.deleteSubject('order', { permanent })
  }
  await theirs.register('order', { schema: '"int"' })
  assert.deepEqual(await copy(), [])
  await remove(theirs)
  const { id } = await theirs.register('order', { schema: '"string"' })
  assert.match(String(await copy()), /version 1 has the id 1 here, and 2 at the source/)
  await remove(ours)
  assert.deepEqual(await copy(), [])
  assert.equal((await ours.version('order')).id, id)
})

test('after a cutover only the subjects of mirrors follow, and shared ones only grow', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  const subjects = ['a-b-value', 'a-value', 'shop.Price']
  await theirs.setCompatibility('NONE')
  for (const subject of subjects) await theirs.register(subject, { schema: '"int"' })
  await copy()
  for (const subject of subjects) {
    await theirs.register(subject, { schema: '"string"' })
    await theirs.deleteVersion(subject, 1)
  }
  const versions = () => Promise.all(subjects.map((subject) => ours.versions(subject)))
  await copy(undefined, () => Promise.reject(new Error('cut over')))
  assert.deepEqual(await versions(), [[1], [1], [1]])
  const mirrors = new Map([
    ['a-b', { link: 'old', state: 'promoted' }],
    ['a', { link: 'old', state: 'mirroring' }],
  ] as const)
  assert.deepEqual(await copy(subjectScopes({ link: 'old', mirrors })), [])
  assert.deepEqual(await versions(), [[1], [2], [1, 2]])
})

test('encryption keys follow with their age, and none is replaced by another', async () => {
  await using registries = await startRegistries()
  const { copy } = registries
  const theirs = registries.theirs.keys
  const ours = registries.ours.keys
  const kek = { name: 'pii', kmsType: 'local-kms', kmsKeyId: 'key' }
  const series = { kekName: 'pii', subject: 'order', algorithm: 'AES256_SIV' } as const
  const dek = (version: number, encryptedKeyMaterial: string, ts = version) => ({
    ...series,
    version,
    encryptedKeyMaterial,
    ts,
  })
  await theirs.createKek(kek)
  const first = await theirs.createDek(dek(1, 'first'))
  assert.deepEqual(await copy(), [])
  assert.deepEqual(await ours.dek(series, 1), first)

  await theirs.updateKek({ ...kek, doc: 'Changed' })
  await theirs.createDek(dek(1, 'rewrapped'), { rewrap: true })
  await theirs.createDek(dek(2, 'second'))
  assert.deepEqual(await copy(), [])
  await theirs.deleteDek(series, 1)
  assert.deepEqual(await copy(), [])
  assert.deepEqual(await ours.kek('pii'), await theirs.kek('pii'))
  assert.deepEqual(await ours.dek(series, 1, { deleted: true }), {
    ...dek(1, 'rewrapped'),
    deleted: true,
  })

  await theirs.createDek(dek(3, 'theirs'))
  await ours.createDek(dek(3, 'ours', 4))
  assert.match(String(await copy()), /version 3 of the DEK of order is another key here/)
  assert.equal((await ours.dek(series, 3))?.encryptedKeyMaterial, 'ours')
  for (const permanent of [false, true]) await ours.deleteDek(series, 3, { permanent })
  assert.deepEqual(await copy(), [])
  const kept = ['pii', ...(await ours.conflictKeks(series))].map(
    async (kekName) => (await ours.dek({ ...series, kekName }, 3))?.encryptedKeyMaterial,
  )
  assert.deepEqual((await Promise.all(kept)).sort(), ['ours', 'theirs', 'theirs'])
})

test('a subject is copied though another context has its name', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  await theirs.register(':.staging:pay', { schema: '"int"' })
  const { id } = await theirs.register('pay', { schema: '"string"' })
  assert.deepEqual(await copy(), [])
  assert.partialDeepStrictEqual(await ours.version('pay'), { subject: 'pay', id })
})

test('the versions of a subject that has become an alias are copied', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  await theirs.setCompatibility('NONE')
  await theirs.register('old', { schema: '"int"' })
  const { id } = await theirs.register('old', { schema: '"long"' })
  await theirs.deleteVersion('old', 1)
  await theirs.register('new', { schema: '"string"' })
  await theirs.request('PUT', '/config/old', { body: { alias: 'new' } })
  assert.deepEqual(await copy(), [])
  assert.equal((await ours.schemaById(id)).schema, '"long"')
  await setAlias(ours, 'old', null)
  assert.deepEqual(await ours.versions('old', { deleted: true }), [1, 2])
  assert.deepEqual(await ours.versions('old'), [2])
})

test('a deleted subject costs no search of the registry, unless it is an alias', async (t) => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  await theirs.register('gone', { schema: '"int"' })
  await theirs.deleteSubject('gone')
  const { mock } = t.mock.method(SchemaRegistryClient.prototype, 'request')
  assert.deepEqual(await copy(), [])
  const searches = mock.calls.filter(({ arguments: [, path] }) => path === '/schemas')
  assert.ok(searches.every(({ arguments: [, , options] }) => options?.query?.['aliases'] === true))
  const { id } = await theirs.register('old', { schema: '"long"' })
  await theirs.request('PUT', '/config/old', { body: { alias: 'gone' } })
  assert.deepEqual(await copy(), [])
  assert.equal((await ours.schemaById(id)).schema, '"long"')
})

test('aliases follow the source, and one that only this registry has stays', async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  const resolve = async (alias: string) => (await unlessMissing(ours.version(alias)))?.subject
  for (const subject of ['one', 'two', ':.staging:one'])
    await theirs.register(subject, { schema: '"int"' })
  await setAlias(theirs, 'short', 'one')
  await setAlias(theirs, ':.staging:other', 'one')
  await setAlias(ours, 'local', 'one')
  assert.deepEqual(await copy(), [])
  assert.deepEqual(
    [await resolve('short'), await resolve(':.staging:other')],
    ['one', ':.staging:one'],
  )
  await setAlias(theirs, 'short', 'two')
  assert.deepEqual([await copy(() => 'versions'), await resolve('short')], [[], 'one'])
  assert.deepEqual([await copy(), await resolve('short')], [[], 'two'])
  await setAlias(theirs, 'short', null)
  assert.deepEqual([await copy(), await resolve('short')], [[], undefined])
  assert.equal(await resolve('local'), 'one')
  assert.equal(await ours.mode('short'), 'READWRITE')
})

test("changes of an alias's own versions do not reach the subject that it stands for", async () => {
  await using registries = await startRegistries()
  const { theirs, ours, copy } = registries
  await theirs.setCompatibility('NONE')
  await theirs.register('old', { schema: '"int"' })
  await theirs.register('new', { schema: '"string"' })
  await setAlias(theirs, 'old', 'new')
  assert.deepEqual(await copy(), [])
  await setAlias(theirs, 'old', null)
  await theirs.register('old', { schema: '"long"' })
  await theirs.deleteVersion('old', 1)
  await setAlias(theirs, 'old', 'new')
  assert.deepEqual(await copy(), [])
  assert.equal((await ours.version('old')).subject, 'new')
  assert.deepEqual(await ours.versions('new'), [1])
  await setAlias(theirs, 'old', null)
  assert.deepEqual([await copy(), await ours.versions('old')], [[], [2]])
})
