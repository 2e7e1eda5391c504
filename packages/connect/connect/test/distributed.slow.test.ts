import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import { startKafka } from '@samsa/testing'
import { testConnect } from '../src/index.ts'
import type { Plugin, Properties } from '../src/index.ts'
import { ConfigState } from '../src/storage/config-state.ts'
import { counter, numbered, sourceOf } from './plugins.ts'

test('distributed workers', async (t) => {
  await using kafka = await startKafka({ topics: ['numbers', 'chosen', 'not-compacted'] })
  const common = {
    'exactly.once.source.support': 'enabled',
    'scheduled.rebalance.max.delay.ms': '0',
    'value.converter': 'StringConverter',
  }
  const start = (plugin: Plugin, more: Properties = {}) =>
    testConnect(kafka, {
      mode: 'distributed',
      plugins: [plugin],
      properties: { ...common, ...more },
    })
  const committed = async (topic: string, atLeast: number) =>
    (await kafka.records(topic, { atLeast, isolation: 'read_committed' })).map(({ value }) => value)

  await t.test('share tasks, forward requests, fence old tasks and take over', async () => {
    const config = {
      'connector.class': 'Counter',
      topic: 'numbers',
      lanes: 'a,b',
      'tasks.max': 2,
      last: 1,
      'offsets.storage.topic': 'own',
    }
    await using leader = await start(counter)
    await using follower = await start(counter)
    await follower.run('c', config)
    assert.equal(new Set(follower.worker.status('c')?.tasks.map((task) => task.worker_id)).size, 2)
    for (const task of [0, 1])
      assert.equal(
        (await leader.request('POST', `/connectors/c/tasks/${task}/restart`)).status,
        204,
      )
    const headers = {
      'x-connect-authorization': 'AAAA',
      'x-connect-request-signature-algorithm': 'HmacSHA256',
    }
    assert.equal(
      (await fetch(`${leader.worker.url}/connectors/c/fence`, { method: 'PUT', headers })).status,
      403,
    )
    await committed('numbers', 2)
    await follower.stop('c')

    await using client = new Kafka({ bootstrapServers: kafka.bootstrapServers })
    const zombie = client.producer({ transactionalId: 'connect-c-1' })
    await zombie.initTransactions()
    await leader.worker.stop()
    await follower.until(() => follower.worker.isLeader)
    await follower.run('c', { ...config, 'tasks.max': 1, last: 2 })
    await assert.rejects(
      zombie.transaction(() => zombie.send({ topic: 'numbers', value: 'zombie' })),
    )
    assert.deepEqual((await committed('numbers', 4)).map(String).sort(), [
      'a:1',
      'a:2',
      'b:1',
      'b:2',
    ])
    await follower.stop('c')
    await follower.request('DELETE', '/connectors/c/offsets')
    assert.deepEqual(await follower.offsets('c'), [])
    await follower.delete('c')
  })

  await t.test('a connector ends its own transactions', async () => {
    const source = sourceOf(({ transaction }) => {
      const records = [1, 2, 3, 4].map((at) => numbered('chosen', at))
      transaction?.commit(records[0])
      transaction?.abort(records[1])
      transaction?.commit(records[2])
      return { poll: () => records.splice(0) }
    })
    await using connect = await start(source, { 'connect.protocol': 'eager' })
    await connect.run('chosen', {
      'connector.class': 'Source',
      'transaction.boundary': 'connector',
    })
    await kafka.records('chosen', { atLeast: 4 })
    await connect.stop('chosen')
    assert.deepEqual(await committed('chosen', 2), ['a:1', 'a:3'])
    assert.deepEqual(await connect.offsets('chosen'), [
      { partition: { lane: 'a' }, offset: { at: 3 } },
    ])
  })

  await t.test(
    'tasks survive the compaction of a configuration that was stored again',
    async () => {
      // Its tasks stay the same when `last` changes.
      const steady = { ...counter, start: () => ({ taskConfigs: () => [{ last: '0' }] }) }
      const tasksAfterCompaction = async (): Promise<number | undefined> => {
        const records = await kafka.records('steady-configs', { isolation: 'read_committed' })
        const state = new ConfigState()
        for (const { key, value, offset } of records)
          if (records.findLast((record) => record.key === key)?.offset === offset)
            state.apply([String(key), JSON.parse(String(value))], offset)
        return state.connectors.get('steady')?.tasks.length
      }
      await using connect = await start(steady, {
        'config.storage.topic': 'steady-configs',
        'exactly.once.source.support': 'disabled',
      })
      const config = { 'connector.class': 'Counter', topic: 'numbers' }
      await connect.run('steady', config)
      for (const again of [config, { ...config, last: 1 }]) {
        await connect.request('PUT', '/connectors/steady/config', again)
        await connect.until(async () => (await tasksAfterCompaction()) === 1)
      }
      const commits = (await kafka.records('steady-configs')).filter(
        ({ key }) => key === 'commit-steady',
      )
      assert.equal(commits.length, 2, 'an unchanged configuration does not restart the tasks')
    },
  )

  await t.test('a topic that could lose offsets is rejected', async () => {
    await assert.rejects(
      start(counter, { 'offset.storage.topic': 'not-compacted' }),
      /has cleanup.policy=delete/,
    )
  })
})

test('the leader and a source outlive their transactional ids and transactions', async () => {
  await using kafka = await startKafka({ topics: ['rare'] })
  let last = 1
  const source = sourceOf(({ offset, sleep }) => {
    let at: number | undefined
    return {
      async poll() {
        await sleep(10)
        at ??= Number((await offset({ lane: 'a' }))?.['at'] ?? 0)
        return at < last ? [numbered('rare', ++at)] : []
      },
    }
  })
  await using connect = await testConnect(kafka, {
    mode: 'distributed',
    plugins: [source],
    properties: {
      'exactly.once.source.support': 'enabled',
      'value.converter': 'StringConverter',
      'task.restart.max.attempts': '20',
      'task.restart.backoff.ms': '1',
    },
  })
  const ofLeader = kafka.faults.fail('Produce', {
    transactionalId: 'connect-cluster-connect',
    error: 'INVALID_PRODUCER_ID_MAPPING',
  })
  await connect.run('rare', { 'connector.class': 'Source' })
  const committed = async () =>
    (await kafka.records('rare', { atLeast: last, isolation: 'read_committed' })).map(
      ({ value }) => value,
    )
  await committed()
  assert.equal(ofLeader.hits, 1)
  const ofTask = { transactionalId: 'connect-rare-0' }
  for (const [api, error] of [
    ['Produce', 'INVALID_PRODUCER_ID_MAPPING'],
    ['Produce', 'INVALID_TXN_STATE'],
    ['Produce', 'PRODUCER_FENCED'],
    ['Produce', 'TRANSACTION_ABORTABLE'],
    ['Produce', 'UNKNOWN_PRODUCER_ID'],
    ['Produce', 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
    ['EndTxn', 'INVALID_TXN_STATE'],
    ['EndTxn', 'TRANSACTION_ABORTABLE'],
  ] as const) {
    const fault = kafka.faults.fail(api, { ...ofTask, error })
    last++
    await assert.doesNotReject(committed(), `${api}: ${error}`)
    assert.equal(fault.hits, 1)
  }
  // A worker that was cut off while it started this task gets through at last.
  await kafka.client().producer(ofTask).initTransactions()
  last++
  assert.deepEqual(
    await committed(),
    Array.from({ length: last }, (_, at) => `a:${at + 1}`),
  )
})

test('a record that the broker rejects fails an exactly-once source once', async () => {
  await using kafka = await startKafka({
    topics: [{ name: 'tiny', configs: { 'max.message.bytes': 1 } }],
  })
  await using connect = await testConnect(kafka, {
    mode: 'distributed',
    plugins: [counter],
    properties: { 'exactly.once.source.support': 'enabled', 'task.restart.max.attempts': '5' },
  })
  await connect.worker.putConnector('large', { 'connector.class': 'Counter', topic: 'tiny' })
  assert.match(await connect.failure('large'), /max\.message\.bytes of the topic tiny/)
  assert.deepEqual(
    connect.logs.filter(({ message }) => message.includes('restarts the task')),
    [],
  )
})
