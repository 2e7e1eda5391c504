import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import type { TestKafka } from '../src/index.ts'
import { startKafka } from '../src/index.ts'

/** An argument from JavaScript, without types. */
const untyped = (value: unknown): never => value as never

let kafka: TestKafka
before(async () => {
  kafka = await startKafka({ topics: ['orders'] })
})
after(() => kafka.close())

test('reading a missing topic does not create it, and the error suggests a similar name', async () => {
  await assert.rejects(kafka.records('odrers'), {
    message: 'There is no topic odrers (did you mean orders?)',
  })
  await assert.rejects(
    kafka.records('odrers', { atLeast: 1, timeoutMs: 50 }),
    /There is no topic odrers/,
  )
  await assert.rejects(kafka.groups.lag('g', 'odrers'), /There is no topic odrers/)
  await assert.rejects(
    kafka.groups.caughtUp('g', 'odrers', { timeoutMs: 50 }),
    /There is no topic odrers/,
  )
  await assert.rejects(kafka.deleteTopic('odrers'), /There is no topic odrers/)
  assert.deepEqual(
    [...(await kafka.client().admin().listTopics())].map(String).join().includes('odrers'),
    false,
  )
})

test('records() with atLeast also waits for the topic', async () => {
  const records = kafka.records('later', { atLeast: 1 })
  await kafka.produce('later', 'a')
  assert.equal((await records)[0]?.value, 'a')
})

test('misspelt settings, options and faults throw an error that suggests the right name', async () => {
  await assert.rejects(startKafka({ config: { 'auto.creat.topics.enable': false } }), {
    message:
      'Unknown configuration auto.creat.topics.enable; did you mean auto.create.topics.enable?',
  })
  await assert.rejects(startKafka({ config: { 'registry.mode.mutability': false } }), /no effect/)
  await assert.rejects(
    startKafka(untyped({ topic: ['a'] })),
    /startKafka has no option topic \(did you mean topics\?\)/,
  )
  await assert.rejects(
    kafka.createTopic('x', untyped({ partition: 3 })),
    /a topic has no option partition \(did you mean partitions\?\)/,
  )
  await assert.rejects(
    kafka.records('orders', untyped({ atleast: 1 })),
    /records has no option atleast \(did you mean atLeast\?\)/,
  )
  await assert.rejects(
    kafka.produce('orders', untyped({ valeu: 'a' })),
    /a record has no option valeu/,
  )
  await assert.rejects(kafka.produce('orders', untyped({ value: 5 })), /strings or bytes, not 5/)
  await assert.rejects(
    kafka.produce('orders', { value: 'a', partition: 7 }),
    /There is no partition 7 of orders: it has 1/,
  )
  await assert.rejects(
    kafka.records('orders', { partition: 1 }),
    /There is no partition 1 of orders/,
  )
  assert.throws(
    () => kafka.clock.advance(untyped({ day: 1 })),
    /a duration has no option day \(did you mean days\?\)/,
  )
  await assert.rejects(
    kafka.records('orders', untyped({ isolation: 'read_commited' })),
    /did you mean read_committed/,
  )
  await assert.rejects(kafka.restart(untyped({ crashed: true })), /restart has no option crashed/)
  const { faults } = kafka
  assert.throws(
    () => faults.drop(untyped('produce')),
    /There is no API produce \(did you mean Produce\?\)/,
  )
  assert.throws(
    () => faults.drop(untyped(['Fetch', 'Commit']), { next: 2 }),
    /There is no API Commit/,
  )
  assert.throws(
    () => faults.fail('Produce', { error: untyped('NOT_LEADER') }),
    /There is no error NOT_LEADER/,
  )
  assert.throws(
    () => faults.fail('Produce', untyped({ eror: 'NOT_COORDINATOR' })),
    /There is no error undefined/,
  )
  assert.throws(
    () => faults.disconnect('Produce', untyped({ topics: 'orders' })),
    /a fault has no option topics \(did you mean topic\?\)/,
  )
  assert.throws(
    () => faults.disconnect('Produce', { at: untyped('answer') }),
    /There is no moment of a fault answer/,
  )
  assert.throws(
    () => faults.disconnect('Produce', { listener: 'PLAIN' }),
    /There is no listener PLAIN/,
  )
  assert.throws(() => faults.disconnect('Produce', { next: 0 }), /1 or more, or Infinity, not 0/)
  assert.throws(
    () => faults.delay('Produce', untyped({})),
    /the delay of the response in milliseconds, not undefined/,
  )
  assert.throws(
    () => faults.diskError('ENOSPCE'),
    /There is no error of the operating system ENOSPCE \(did you mean ENOSPC\?\)/,
  )
})

test('the error after waiting for a missing group contains its name', async () => {
  await kafka.produce('orders', 'a')
  await assert.rejects(
    kafka.groups.caughtUp('nobody', 'orders', { timeoutMs: 20 }),
    /there is no such group \(there is none\)/,
  )
  await assert.rejects(
    kafka.groups.stable('nobody', 1, { timeoutMs: 20 }),
    /Group nobody is Dead with 0 members: there is no such group/,
  )
  await assert.rejects(
    kafka.faults.rebalance('nobody'),
    /Group nobody has no members: there is no such group/,
  )
})

test('calls fail at once if the broker is stopped or closed', async () => {
  const other = await startKafka({ topics: ['t'] })
  await other.stop()
  await assert.rejects(
    other.records('t'),
    /The broker is stopped: call start\(\) to start it again/,
  )
  await other.start()
  assert.deepEqual(await other.records('t'), [])
  await other.close()
  await other.close()
  await assert.rejects(other.records('t'), /The broker was closed/)
  await assert.rejects(other.start(), /The broker was closed/)
  assert.throws(() => other.client(), /The broker was closed/)
})

test('records() with atLeast reads partitions that are added while it waits', async () => {
  await kafka.produce('growing', 'a')
  const records = kafka.records('growing', { atLeast: 2 })
  await kafka.records('growing')
  await kafka
    .client()
    .admin()
    .createPartitions({ growing: { total: 2 } })
  await kafka.client().producer().send({ topic: 'growing', partition: 1, value: 'b' })
  assert.equal((await records)[1]?.value, 'b')
})

test('an object is written as JSON, and a Map, which JSON would lose, is rejected', async () => {
  await using kafka = await startKafka({ topics: ['orders'] })
  await kafka.produce('orders', [
    { value: { cents: 4 } },
    { value: [1] },
    { value: Buffer.from('bytes') },
  ])
  assert.deepEqual(
    (await kafka.records('orders')).map(({ value }) => value),
    ['{"cents":4}', '[1]', 'bytes'],
  )
  await assert.rejects(kafka.produce('orders', { value: new Map() }), /strings or bytes/)
})
