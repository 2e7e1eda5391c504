import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { SchemaCopier } from './schemas.ts'

function record(name: string, type: string): string {
  return JSON.stringify({ type: 'record', name, fields: [{ name: 'field', type }] })
}

test('schemas keep their ids and references, and an id that is taken is reported', async () => {
  await using source = await startKafka({ registry: true })
  await using target = await startKafka({ registry: true })
  const [theirs, ours] = [source, target].map(
    ({ registryUrl }) => new SchemaRegistryClient({ url: registryUrl }),
  ) as [SchemaRegistryClient, SchemaRegistryClient]
  await ours.register('clash', { schema: '"int"' })
  await theirs.register('clash', { schema: '"string"' })
  await theirs.register('price', { schema: record('Price', 'long') })
  const references = [{ name: 'Price', subject: 'price', version: 1 }]
  const { id } = await theirs.register('order', { schema: record('Order', 'Price'), references })
  const stored = (url: string) => ({ properties: { 'schema.registry.url': url }, files: {} })
  const world = createNodeWorld()
  const failures: string[] = []
  await new SchemaCopier(world, {
    source: stored(source.registryUrl),
    target: stored(target.registryUrl),
  }).copy({ fail: (text) => failures.push(text) })
  await world.close()
  assert.deepEqual(failures, [
    'The schemas of clash are not copied: the id 1 stands for another schema here than at the source',
  ])
  assert.deepEqual((await ours.schemaById(id)).references, references)
  assert.equal((await ours.register('new', { schema: '"long"' })).id, id + 1)
  assert.equal(await ours.mode('order'), 'READWRITE')
})
