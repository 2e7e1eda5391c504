import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { after, test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { exportArchive, importArchive } from './archive.ts'

const [from, to] = await Promise.all([
  startKafka({ registry: true }),
  startKafka({ registry: true }),
])
const source = new SchemaRegistryClient({ url: from.registryUrl })
const target = new SchemaRegistryClient({ url: to.registryUrl })
after(() => Promise.all([from.close(), to.close()]))

const named = (name: string) => ({ schema: `{"type":"fixed","name":"${name}","size":1}` })

async function move(): Promise<void> {
  let archive = ''
  const terminal = {
    stdin: Readable.from([]),
    interactive: false,
    clock: createNodeWorld().clock,
    interrupted: new AbortController().signal,
    err: () => undefined,
    out: async (text: Uint8Array | string) => void (archive += String(text)),
  }
  await exportArchive(terminal, { registry: from.registryUrl })
  const stdin = Readable.from([archive])
  await importArchive({ ...terminal, stdin }, undefined, { registry: to.registryUrl })
}

test('a move keeps the versions that a subject had before it became an alias', async () => {
  await source.setCompatibility('NONE', 'old')
  const deleted = await source.register('old', named('A'))
  const live = await source.register('old', named('B'))
  await source.deleteVersion('old', 1)
  await source.register('old-renamed', named('C'))
  await source.request('PUT', '/config/old', { body: { alias: 'old-renamed' } })
  // The second import finds the alias in the target.
  await move()
  await move()
  assert.partialDeepStrictEqual(await target.schemaById(deleted.id), {
    ...named('A'),
    deleted: true,
  })
  assert.partialDeepStrictEqual(await target.schemaById(live.id), { ...named('B'), deleted: false })
  assert.deepEqual(await target.versions('old', { deleted: true }), [1])
})

test('an import adds no version to the subject that an alias in the target stands for', async () => {
  await source.register('a', named('D'))
  await source.register('b', named('D'))
  await target.request('PUT', '/config/a', { body: { alias: 'b' } })
  await assert.rejects(move(), /version 1 of a: the subject is an alias of b/)
  await target.request('DELETE', '/config/a')
})

test('a move keeps the configuration of the global context in force', async () => {
  const subjects = ['plain', ':.test:plain']
  const levels = () => Promise.all(subjects.map((subject) => target.compatibility(subject)))
  await target.request('DELETE', '/config')
  await source.setCompatibility('FULL', ':.__GLOBAL:')
  await move()
  assert.deepEqual(await levels(), ['FULL', 'FULL'])
  await source.setCompatibility('BACKWARD')
  await move()
  assert.deepEqual(await levels(), ['BACKWARD', 'FULL'])
})

test('an import can be repeated after it has made a context read-only', async () => {
  await source.register(':.frozen:s', named('E'))
  await source.setCompatibility('FULL', ':.frozen:')
  await source.setMode('READONLY', ':.frozen:')
  await move()
  await move()
  assert.equal(await target.mode(':.frozen:s'), 'READONLY')
})

test('an import stops if an alias in the target has the text with other references', async () => {
  const schema = '{"type":"array","items":"Part"}'
  for (const [index, registry] of [source, target].entries()) {
    for (const subject of ['part-0', 'part-1'])
      await registry.register(`:.parts:${subject}`, named('Part'))
    const references = [{ name: 'Part', subject: `part-${index}`, version: 1 }]
    await registry.register(':.parts:list', { schema, references })
  }
  await target.request('PUT', '/config/:.parts:list', { body: { alias: 'part-0' } })
  await assert.rejects(move(), /version 1 of :.parts:list: the subject is an alias/)
})
