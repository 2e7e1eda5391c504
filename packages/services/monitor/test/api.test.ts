import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Shop } from './shop.ts'

test("Burrow's API and the metrics show a stalled group", () =>
  Shop.run(async (shop) => {
    await shop.produce(10)
    await shop.commit({ 'a/"b': 4 })
    await shop.pause(5000)
    await shop.commit({ 'a/"b': 4 })
    const monitor = await shop.monitor({ windowSize: 4 })
    const send = await shop.serve(monitor)
    const get = async (path: string) => JSON.parse((await send(`GET ${path}`)).body)
    const group = '/v3/kafka/local/consumer/a%2F%22b'

    const stalled = {
      partition: 0,
      status: 'STALL',
      current_lag: 6,
      complete: 0.5,
      end: { offset: 4, lag: 6 },
    }
    const { status } = await get(`${group}/status`)
    assert.partialDeepStrictEqual(status, {
      status: 'ERR',
      totallag: 6,
      partition_count: 2,
      maxlag: stalled,
      partitions: [stalled],
    })
    assert.deepEqual(
      [status.partitions.length, (await get(`${group}/lag`)).status.partitions.length],
      [1, 2],
    )
    assert.partialDeepStrictEqual((await get(group)).topics.orders[0], {
      offsets: [null, null, { offset: 4 }],
      'current-lag': 6,
    })
    assert.deepEqual((await get('/v3/kafka/local/topic/orders')).offsets, [10, 0])
    assert.deepEqual((await get('/v3/kafka/local/topic/orders/consumers')).consumers, ['a/"b'])
    assert.equal((await get('/v3/config/storage/default')).module.intervals, 4)
    for (const path of [
      '/v3/kafka/other/topic',
      '/v3/kafka/local/topic/x',
      '/v3/config/constructor',
      '/groups/x',
      '/x',
    ])
      assert.equal((await send(`GET ${path}`)).status, 404, path)
    assert.equal((await send('GET /groups/%')).status, 400)
    assert.partialDeepStrictEqual((await send('GET /metrics')).body.split('\n'), [
      'kafka_consumergroup_current_offset_sum{consumergroup="a/\\"b",topic="orders"} 4',
      'kafka_consumergroup_lag{consumergroup="a/\\"b",partition="0",topic="orders"} 6',
      'kafka_consumergroup_lag{consumergroup="a/\\"b",partition="1",topic="orders"} -1',
      'burrow_kafka_consumer_status{cluster="local",consumer_group="a/\\"b"} 3',
    ])

    await send(`DELETE ${group}`)
    await monitor.refresh()
    assert.equal((await get(`${group}/status`)).status.status, 'NOTFOUND')
    await shop.commit({ 'a/"b': 10 })
    await monitor.refresh()
    assert.equal((await get(`${group}/status`)).status.status, 'OK')
  }))

test('the API checks sites, credentials, permissions and bodies', () =>
  Shop.run(async (shop) => {
    const send = await shop.serve(await shop.monitor(), {
      allowedHosts: ['client0'],
      authenticate: async (_, allowed) =>
        allowed === undefined
          ? undefined
          : { access: () => ({ allows: (need) => need === allowed, has: () => false }) },
    })
    const silence = { group: 'a', durationMs: 1000 }
    const cases: [number, ...Parameters<typeof send>][] = [
      [200, 'GET /burrow/admin/ready'],
      [200, 'GET /burrow/admin', undefined, { host: '[::1]:8000', origin: 'http://[::1]:8000' }],
      [403, 'GET /burrow/admin', undefined, { host: 'localhost.example:8000' }],
      [
        403,
        'GET /burrow/admin',
        undefined,
        { host: 'localhost:8000', origin: 'http://localhost:3000' },
      ],
      [403, 'GET /burrow/admin', undefined, { origin: 'null' }],
      [401, 'GET /metrics'],
      [200, 'GET /metrics', undefined, { authorization: 'Describe' }],
      [403, 'POST /silences', silence, { authorization: 'Describe' }],
      [201, 'POST /silences', silence, { authorization: 'Alter' }],
      [400, 'POST /silences', { ...silence, group: 7 }, { authorization: 'Alter' }],
      [400, 'POST /silences', { ...silence, durationMs: '1h' }, { authorization: 'Alter' }],
    ]
    for (const [status, ...request] of cases)
      assert.equal((await send(...request)).status, status, JSON.stringify(request))
  }))
