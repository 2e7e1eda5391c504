import assert from 'node:assert/strict'
import { appendFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { defineTransform, RetriableError, testConnect } from '../src/index.ts'
import type { Diagnostics, Plugin, Properties, TestConnect } from '../src/index.ts'
import { counter, numbered, sinkOf, sourceOf } from './plugins.ts'

const STRINGS = { 'value.converter': 'StringConverter' }
const SINK = { 'connector.class': 'Sink', topics: 'abc' }
const SOURCE = { 'connector.class': 'Source' }

const fetchOffsets = async (connect: TestConnect, name: string): Promise<unknown[]> =>
  (await connect.offsets(name)).flatMap(({ offset }) => Object.values(offset ?? {}))

test('sinks', async (t) => {
  await using kafka = await startKafka({ topics: ['abc'] })
  await kafka.produce(
    'abc',
    ['a', 'b', 'c'].map((value) => ({ value, key: '1', headers: { h: 'ü' } })),
  )
  const start = (plugin: Plugin, properties: Properties = {}) =>
    testConnect(kafka, { plugins: [plugin], properties: { ...STRINGS, ...properties } })

  await t.test(
    'records are put again after a RetriableError, and not committed before',
    async () => {
      const puts: string[] = []
      let isDown = true
      await using connect = await start(
        sinkOf(({ timeout, requestCommit }) => ({
          put(records) {
            if (records.length === 0) return
            puts.push(
              JSON.stringify(
                records.map(({ value, offset, headers }) => [value, offset, headers[0]?.value]),
              ),
            )
            // A plugin in plain JavaScript may drain its list.
            Object.assign(records, { length: 0 })
            timeout(1)
            requestCommit()
            if (isDown) throw new RetriableError('down')
          },
        })),
      )
      await connect.run('retry', SINK)
      await connect.until(() => puts.length > 2)
      assert.deepEqual(await connect.offsets('retry'), [])
      const [seen]: Diagnostics[] = JSON.parse(
        await (await connect.request('GET', '/connectors/retry/diagnostics')).text(),
      )
      assert.deepEqual(seen?.warnings, [
        { task: 0, message: 'The task tries again to write: down' },
      ])
      isDown = false
      await connect.until(async () => (await fetchOffsets(connect, 'retry'))[0] === 3)
      assert.deepEqual([...new Set(puts)], ['[["a",0,"ü"],["b",1,"ü"],["c",2,"ü"]]'])
      const metrics = await (await connect.request('GET', '/metrics')).text()
      assert.match(metrics, /_put_batch_failure_total\{connector="retry",task="0"\} [1-9]/)
      assert.match(metrics, /_startup_attempts_total\{connector="retry",task="0"\} 1\n/)
      assert.match(metrics, /_sink_record_send_total\{connector="retry",task="0"\} 3\n/)
    },
  )

  await t.test(
    'a sink that has lost its buffer gets the records again after an automatic restart',
    async () => {
      const written: unknown[] = []
      let flushes = 0
      const sink = sinkOf(({ raiseError }) => {
        const buffer: unknown[] = []
        return {
          put: (records) => void buffer.push(...records.map(({ value }) => value)),
          flush() {
            const taken = buffer.splice(0)
            if (flushes++ > 0) return void written.push(...taken)
            const error = Object.assign(new Error('disk full'), { code: 'ENOSPC' })
            raiseError(error)
            throw error
          },
        }
      })
      await using connect = await start(sink, {
        'task.restart.max.attempts': '1',
        'task.restart.backoff.ms': '1',
      })
      await connect.worker.putConnector('buffer', SINK)
      await connect.until(async () => (await fetchOffsets(connect, 'buffer'))[0] === 3)
      assert.deepEqual(written, ['a', 'b', 'c'])
      assert.deepEqual(connect.states('buffer'), ['RUNNING', 'RUNNING'])
    },
  )

  await t.test('a sink seeks, chooses its commits, and is closed before it stops', async () => {
    const calls: unknown[] = []
    await using connect = await start(
      sinkOf(({ seek }) => ({
        open: (partitions) => seek(partitions.map((partition) => ({ ...partition, offset: 1 }))),
        put: (records) => void calls.push(...records.map(({ value }) => value)),
        preCommit: (offsets) =>
          offsets.flatMap((entry) => [2, 99].map((offset) => ({ ...entry, offset }))),
        close: () => void calls.push('close'),
        stop: () => void calls.push('stop'),
      })),
      { 'offset.flush.interval.ms': '60000' },
    )
    await connect.run('seek', SINK)
    await connect.until(() => calls.length === 2)
    await connect.stop('seek')
    assert.deepEqual(calls, ['b', 'c', 'close', 'stop'])
    assert.deepEqual(await fetchOffsets(connect, 'seek'), [2])
    await connect.request('PATCH', '/connectors/seek/offsets', {
      offsets: [
        { partition: { kafka_topic: 'abc', kafka_partition: 0 }, offset: { kafka_offset: 1 } },
      ],
    })
    assert.deepEqual(await fetchOffsets(connect, 'seek'), [1])
    await connect.request('DELETE', '/connectors/seek/offsets')
    assert.deepEqual(await fetchOffsets(connect, 'seek'), [])
  })

  await t.test('bad records go to a new dead-letter topic', async () => {
    await using connect = await start(
      sinkOf(() => ({ put() {} })),
      { 'value.converter': 'JsonConverter' },
    )
    const queue = {
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.topic.replication.factor': 1,
    }
    await connect.run('dead', { ...SINK, ...queue, 'errors.tolerance': 'all' })
    assert.deepEqual(
      (await kafka.records('dead', { atLeast: 3 })).map(({ value }) => value),
      ['a', 'b', 'c'],
    )
  })
})

test('sources', async (t) => {
  await using kafka = await startKafka({
    topics: ['large', 'lines', 'paused', 'named', 'versions'],
  })
  const readValues = async (topic: string, atLeast = 0) =>
    (await kafka.records(topic, { atLeast })).map(({ value }) => value)

  await t.test(
    'no offset passes a record that was not written, unless errors are tolerated',
    async () => {
      const heard: unknown[] = []
      const source = sourceOf(() => {
        const batches = [
          [numbered('large', 1), { ...numbered('large', 2), value: 'x'.repeat(2000) }],
          [numbered('large', 3)],
        ]
        return {
          poll: () => batches.shift() ?? [],
          commitRecord: (_record, written) => void heard.push(written?.offset),
        }
      })
      await using connect = await testConnect(kafka, {
        plugins: [source],
        properties: { ...STRINGS, 'producer.max.request.size': '1000' },
      })
      await connect.worker.putConnector('strict', SOURCE)
      assert.match(await connect.failure('strict'), /max\.request\.size[^]*stays failed/)
      await connect.stop('strict')
      assert.deepEqual(
        [await fetchOffsets(connect, 'strict'), await readValues('large')],
        [[1], ['a:1']],
      )
      await connect.run('tolerant', { ...SOURCE, 'errors.tolerance': 'all' })
      await connect.until(async () => (await fetchOffsets(connect, 'tolerant'))[0] === 3)
      assert.deepEqual(heard, [0, 1, undefined, 2])
    },
  )

  await t.test('a denied write fails even a tolerant task, and skips nothing', async () => {
    const source = sourceOf(() => {
      const records = [numbered('denied', 1), numbered('denied', 2)]
      return { poll: () => records.splice(0) }
    })
    await using connect = await testConnect(kafka, { plugins: [source], properties: STRINGS })
    kafka.faults.fail('Produce', { error: 'TOPIC_AUTHORIZATION_FAILED' })
    await connect.worker.putConnector('denied', { ...SOURCE, 'errors.tolerance': 'all' })
    assert.match(await connect.failure('denied'), /topics: \[denied\][^]*stays failed/)
    await connect.stop('denied')
    assert.deepEqual(await fetchOffsets(connect, 'denied'), [])
  })

  await t.test('a record for an invalid topic is a bad record', async () => {
    const source = sourceOf(() => {
      const records = ['a b', '..', 'named'].map((topic, at) => numbered(topic, at))
      return { poll: () => records.splice(0) }
    })
    await using connect = await testConnect(kafka, { plugins: [source], properties: STRINGS })
    await connect.run('invalid', { ...SOURCE, 'errors.tolerance': 'all' })
    assert.deepEqual(await readValues('named', 1), ['a:2'])
    await connect.stop('invalid')
    assert.deepEqual(await (await connect.request('GET', '/connectors/invalid/topics')).json(), {
      invalid: { topics: ['named'] },
    })
  })

  await t.test('each transform has its own version, and a predicate must be listed', async () => {
    const stamps = ['1', '2'].map((version) =>
      defineTransform({
        className: 'Stamp',
        version,
        settings: {},
        create: () => (record) => ({ ...record, value: `${record.value as string} v${version}` }),
      }),
    )
    await using connect = await testConnect(kafka, {
      plugins: [counter, ...stamps],
      properties: STRINGS,
    })
    const chain = {
      'transforms.old.type': 'Stamp',
      'transforms.old.plugin.version': '1',
      'transforms.new.type': 'Stamp',
    }
    const config = {
      'connector.class': 'Counter',
      topic: 'versions',
      transforms: 'old,new',
      ...chain,
    }
    await connect.run('versions', config)
    assert.equal((await readValues('versions', 1))[0], 'a:1 v1 v2')
    await connect.worker.putConnector('unlisted', {
      ...config,
      'transforms.new.predicate': 'p',
      'predicates.p.type': 'RecordIsTombstone',
    })
    assert.match(
      await connect.failure('unlisted'),
      /transforms\.new\.predicate: Expected a name that the key predicates lists/,
    )
  })

  await t.test(
    'records that a poll returns during a pause wait for the end of the pause',
    async () => {
      const batch = Promise.withResolvers<ReturnType<typeof numbered>[]>()
      const batches = [batch.promise]
      let commits = 0
      const source = sourceOf(() => ({
        poll: () => batches.shift() ?? [],
        commit: () => void commits++,
      }))
      await using connect = await testConnect(kafka, { plugins: [source], properties: STRINGS })
      await connect.run('paused', SOURCE)
      await connect.request('PUT', '/connectors/paused/pause')
      batch.resolve([numbered('paused', 1)])
      commits = 0
      await connect.until(() => commits > 1)
      assert.deepEqual(
        [connect.states('paused'), await readValues('paused')],
        [['PAUSED', 'PAUSED'], []],
      )
      await connect.resume('paused')
      assert.deepEqual(await readValues('paused', 1), ['a:1'])
    },
  )

  await t.test('new topics follow the rules of the connector', async () => {
    await using connect = await testConnect(kafka, { plugins: [counter] })
    const rules = {
      groups: 'wide',
      'wide.include': 'w.*',
      'wide.partitions': 3,
      'default.partitions': 1,
      'default.replication.factor': 1,
    }
    const keys = Object.fromEntries(
      Object.entries(rules).map(([key, value]) => [`topic.creation.${key}`, value]),
    )
    await connect.run('rules', { 'connector.class': 'Counter', topic: 'wide', ...keys })
    await connect.until(async () => (await connect.offsets('rules')).length > 0)
    assert.equal(
      (await kafka.partition('wide', 2)).leader,
      (await kafka.partition('wide', 0)).leader,
    )
    assert.deepEqual(await (await connect.request('GET', '/connectors/rules/topics')).json(), {
      rules: { topics: ['wide'] },
    })
  })

  await t.test('a standalone worker continues a file after its restart', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-connect-'))
    const [input, output] = [join(folder.path, 'in'), join(folder.path, 'out')]
    const properties = {
      'offset.storage.file.filename': join(folder.path, 'offsets'),
      'offset.flush.interval.ms': '60000',
    }
    for (const [added, last] of [
      ['žluťoučký\r\nkůň\nhal', 'kůň\n'],
      ['f\n', 'half\n'],
    ] as const) {
      appendFileSync(input, added)
      await using connect = await testConnect(kafka, { properties })
      await connect.run('in', {
        'connector.class': 'FileStreamSource',
        file: input,
        topic: 'lines',
      })
      await connect.run('out', {
        'connector.class': 'FileStreamSink',
        file: output,
        'topics.regex': 'line.',
      })
      await connect.until(() => readFileSync(output, 'utf8').endsWith(last))
    }
    assert.equal(readFileSync(output, 'utf8'), 'žluťoučký\nkůň\nhalf\n')
    writeFileSync(properties['offset.storage.file.filename'], 'of another program')
    await assert.rejects(testConnect(kafka, { properties }), /is not an offset file of Samsa/)
  })

  await t.test('a deleted connector cleans up after its tasks have stopped', async () => {
    const calls: string[] = []
    const source = {
      ...sourceOf(() => ({ poll: () => [], stop: () => void calls.push('stop') })),
      deleted: () => void calls.push('deleted'),
    }
    await using connect = await testConnect(kafka, { plugins: [source] })
    await connect.run('a/b', SOURCE)
    await connect.delete('a/b')
    assert.deepEqual([calls, connect.states('a/b')], [['stop', 'deleted'], []])
  })

  await t.test(
    'a connector whose file of secrets is gone reports that, and can be deleted',
    async () => {
      const source = { ...sourceOf(() => ({ poll: () => [] })), deleted: () => {} }
      const properties = {
        'config.providers': 'file',
        'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
      }
      await using connect = await testConnect(kafka, { plugins: [source], properties })
      {
        using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-secret-'))
        writeFileSync(join(folder.path, 'secrets'), 'password=1')
        await connect.run('secret', {
          ...SOURCE,
          password: `\${file:${folder.path}/secrets:password}`,
        })
      }
      await assert.rejects(
        connect.offsets('secret'),
        /Could not read properties from file .*secrets/,
      )
      await connect.delete('secret')
      assert.deepEqual(connect.states('secret'), [])
    },
  )

  await t.test(
    'a task that leaks or never returns is ended, and the worker continues',
    async () => {
      const properties = {
        'task.isolation': 'thread',
        'task.heap.max.mb': '48',
        'task.shutdown.graceful.timeout.ms': '20',
      }
      await using connect = await testConnect(kafka, {
        plugins: [import.meta.resolve('./plugins.ts')],
        properties,
      })
      await connect.run('loop', { 'connector.class': 'Rogue' })
      await connect.until(() => connect.logs.some(({ message }) => message === 'Here we go'))
      await connect.stop('loop')
      await connect.worker.putConnector('leak', { 'connector.class': 'Rogue' })
      assert.match(await connect.failure('leak'), /has used up its heap of 48 MiB/)
    },
  )
})

test('TestConnect shows offsets beyond 2^53 exactly', async () => {
  await using kafka = await startKafka({ topics: ['abc'] })
  const at = 2n ** 53n + 1n
  const records = [{ ...numbered('abc', 1), sourceOffset: { at } }]
  const source = sourceOf(({ sleep }) => ({
    async poll() {
      await sleep(1)
      return records.splice(0)
    },
  }))
  await using connect = await testConnect(kafka, { plugins: [source], properties: STRINGS })
  await connect.worker.putConnector('large', SOURCE)
  await connect.until(async () => (await connect.offsets('large')).length > 0)
  assert.deepEqual(await fetchOffsets(connect, 'large'), [at])
})

test('a send that times out fails even a tolerant source, and skips nothing', async () => {
  await using kafka = await startKafka({ topics: ['late'] })
  const source = sourceOf(() => {
    const records = [numbered('late', 1)]
    return { poll: () => records.splice(0) }
  })
  const impatient = {
    'producer.delivery.timeout.ms': '1100',
    'producer.request.timeout.ms': '1000',
  }
  await using connect = await testConnect(kafka, {
    plugins: [source],
    properties: { ...STRINGS, ...impatient },
  })
  kafka.faults.fail('Produce', { error: 'NOT_ENOUGH_REPLICAS', next: Infinity })
  await connect.worker.putConnector('late', { ...SOURCE, 'errors.tolerance': 'all' })
  assert.match(await connect.failure('late'), /KafkaTimeoutError/)
  await connect.stop('late')
  assert.deepEqual(await fetchOffsets(connect, 'late'), [])
})

test('the pause of a sink outlasts a rebalance', async () => {
  await using kafka = await startKafka({ topics: ['abc'] })
  const seen: unknown[] = []
  let opened = 0
  const sink = sinkOf(({ pause }) => ({
    open(partitions) {
      if (opened === 0) pause(partitions)
      opened = partitions.length
    },
    put: (records) => void seen.push(...records.map(({ value }) => value)),
  }))
  await using connect = await testConnect(kafka, { plugins: [sink], properties: STRINGS })
  await connect.run('paused', { ...SINK, 'consumer.override.metadata.max.age.ms': '100' })
  await connect.until(() => opened === 1)
  await kafka.produce('abc', 'held')
  await using client = kafka.client()
  ;(await client.admin().createPartitions({ abc: { total: 2 } })).all()
  await connect.until(() => opened === 2)
  await client.producer().send({ topic: 'abc', partition: 1, value: 'free' })
  await connect.until(() => seen.includes('free'))
  assert.deepEqual(seen, ['free'])
})
