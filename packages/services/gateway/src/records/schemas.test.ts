import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { Schemas } from './schemas.ts'

test("a new subject is noticed, and in an outage the registry's last response counts", async () => {
  await using kafka = await startKafka({ registry: true })
  const world = createNodeWorld()
  let nowMs = 0
  const clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    after: world.clock.after.bind(world.clock),
  }
  const url = kafka.registryUrl
  const schemas = new Schemas({ ...world, clock }, { url }, () => undefined)
  for (const subject of ['late', 'never']) assert.equal(await schemas.encoder(subject), undefined)
  await new SchemaRegistryClient({ url }).register('late', { schema: '"int"' })
  nowMs += 10_000
  const encode = await schemas.encoder('late')
  assert.ok(encode)

  await kafka.close()
  nowMs += 10_000
  assert.equal(await schemas.encoder('late'), encode)
  assert.equal(await schemas.encoder('never'), undefined)
  await assert.rejects(schemas.encoder('unasked'), /not available/)
  await world.close()
})
