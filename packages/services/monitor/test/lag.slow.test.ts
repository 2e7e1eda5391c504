import assert from 'node:assert/strict'
import { test } from 'node:test'
import { brokerNode, Shop } from './shop.ts'

function assertNear(actual: number | null | undefined, expected: number): void {
  assert.ok(
    Math.abs(Number(actual) - expected) < expected / 10,
    `${actual} is not near ${expected}`,
  )
}

for (const readCommits of [true, false]) {
  test(`status, rates and times follow the groups, ${readCommits ? 'from commits' : 'from polled offsets'}`, () =>
    Shop.run(async (shop) => {
      await shop.produce(100, 600_000)
      await shop.commit({ gaining: 0, slow: 0, stopped: 5, rewound: 90, hidden: 1 })
      const monitor = await shop.monitor({ readCommits, groupDenylist: /^hid/, historyMs: 12_000 })
      for (let round = 1; round <= 4; round++) {
        await shop.pause(5000)
        await shop.produce(10)
        await shop.commit({ gaining: 20 * round, rewound: round })
        if (round > 1) await shop.commit({ slow: round })
        await monitor.refresh()
      }
      const statuses = Object.fromEntries(
        monitor
          .groups()
          .map(({ groupId }) => [groupId, monitor.group(groupId)?.partitions[0]?.status]),
      )
      assert.deepEqual(statuses, {
        gaining: 'OK',
        slow: 'WARN',
        stopped: 'STOP',
        rewound: 'REWIND',
      })
      const gaining = monitor.group('gaining')
      assertNear(gaining?.producedPerSecond, 2)
      assertNear(gaining?.consumedPerSecond, 4)
      assertNear(gaining?.catchUpMs, 30_000)
      assertNear(gaining?.behindMs, 620_000)
      assert.equal(monitor.group('slow')?.catchUpMs, null)
      assert.partialDeepStrictEqual(monitor.history('gaining'), [
        { lag: 80 },
        { lag: 70 },
        { lag: 60 },
      ])
      assert.equal(monitor.history('gaining').length, 3)
      assertNear(monitor.producedHistory(['orders', 'missing']).at(-1)?.perSecond, 2)
      assertNear(monitor.consumedHistory('gaining').at(-1)?.perSecond, 4)

      await shop.admin.deleteConsumerGroups(['slow'])
      await shop.admin.deleteConsumerGroupOffsets('stopped', [{ topic: 'orders', partition: 0 }])
      await monitor.refresh()
      assert.equal(monitor.group('slow'), undefined)
      assert.deepEqual(monitor.group('stopped')?.partitions, [])
      await shop.admin.deleteTopics(['orders'])
      await monitor.refresh()
      assert.deepEqual([monitor.group('gaining')?.partitions, monitor.problem], [[], undefined])
    }))
}

test('a monitor without Read polls the offsets and estimates the time behind', () =>
  Shop.run(
    async (shop) => {
      await shop.commit({ billing: 0 })
      const acl = {
        resourceType: 'TOPIC',
        resourceName: '*',
        patternType: 'LITERAL',
        principal: 'User:*',
        host: '*',
      } as const
      await shop.admin.createAcls(
        (['DESCRIBE', 'WRITE'] as const).map((operation) => ({
          ...acl,
          operation,
          permissionType: 'ALLOW',
        })),
      )
      const monitor = await shop.monitor()
      await shop.pause(10_000)
      await shop.produce(2, 600_000)
      await monitor.refresh()
      assert.deepEqual([monitor.group('billing')?.lag, monitor.problem], [2, undefined])
      assertNear(monitor.group('billing')?.behindMs, 5000)
      assert.deepEqual((await monitor.flows(['orders']))[0]?.writers, [])
    },
    {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  ))

test('the broker reports writers and readers, and the members of each type of group own their partitions', () =>
  Shop.run(
    async (shop) => {
      const consumers = [
        shop.kafka.consumer({ groupId: 'a', clientId: 'classic', groupProtocol: 'classic' }),
        shop.kafka.consumer({ groupId: 'b', clientId: 'consumer', groupProtocol: 'consumer' }),
        shop.kafka.shareConsumer({ groupId: 'c', clientId: 'share' }),
      ]
      for (const consumer of consumers) {
        consumer.subscribe(['orders'])
        void consumer.run({ eachRecord() {} })
      }
      await shop.pause(12_000)
      await shop.produce(3)
      await shop.commit({ d: 1 })
      await shop.pause(6000)
      const monitor = await shop.monitor()
      const owners = ['a', 'b', 'c'].map((id) => monitor.group(id)?.partitions[0]?.owner?.clientId)
      assert.deepEqual(owners, ['classic', 'consumer', 'share'])
      const [flow] = await monitor.flows(['orders'])
      assert.partialDeepStrictEqual(flow?.writers, [
        { clientId: 'checkout', principal: 'User:ANONYMOUS' },
      ])
      assert.deepEqual(
        flow?.readers?.map(({ clientId }) => clientId),
        owners,
      )
      assert.deepEqual(flow?.groups.map(({ groupId, lag }) => groupId + lag).sort(), [
        'a0',
        'b0',
        'c0',
        'd2',
      ])
    },
    {
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      'share.coordinator.state.topic.num.partitions': '1',
    },
  ))

test('an unreachable cluster is a problem of the monitor, and changes no status', () =>
  Shop.run(async (shop) => {
    await shop.produce(10)
    await shop.commit({ billing: 1 })
    await shop.pause(3000)
    await shop.commit({ billing: 2 })
    const monitor = await shop.monitor({ intervalMs: 1000 })
    shop.broker.kill()
    await shop.pause(20_000)
    assert.match(monitor.problem ?? '', /broker:9092/)
    assert.equal(monitor.group('billing')?.status, 'OK')
    shop.broker.start()
    await shop.pause(15_000)
    assert.deepEqual([monitor.group('billing')?.status, monitor.problem], ['ERR', undefined])
  }))

test('the lag in a partition without a leader is unknown', () =>
  Shop.run(async (shop, simulation) => {
    await shop.commit({ billing: 0 })
    const own = { 'process.roles': 'broker', 'node.id': '2', listeners: 'PLAINTEXT://second:9092' }
    const second = brokerNode(simulation, 'second', own)
    second.start()
    await shop.pause(3000)
    ;(await shop.admin.createTopics([{ name: 'far', assignments: new Map([[0, [2]]]) }])).all()
    await shop.pause(1000)
    const offset = { topic: 'far', partition: 0, offset: 0 }
    ;(await shop.admin.alterConsumerGroupOffsets('billing', [offset])).all()
    const monitor = await shop.monitor()
    const before = monitor.problem
    second.kill()
    await shop.pause(15_000)
    await monitor.refresh()
    assert.equal(before, undefined)
    assert.match(monitor.problem ?? '', /billing is unknown: no leader .* far-0/)
  }))

test('the commits for an earlier topic with the same name do not count', () =>
  Shop.run(async (shop, simulation) => {
    const own = { 'process.roles': 'broker', 'node.id': '2', listeners: 'PLAINTEXT://second:9092' }
    const coordinator = brokerNode(simulation, 'second', own)
    const onBroker = (name: string, id: number) => ({ name, assignments: new Map([[0, [id]]]) })
    coordinator.start()
    await shop.pause(3000)
    ;(await shop.admin.createTopics([onBroker('__consumer_offsets', 2)])).all()
    await shop.commit({ billing: 3 })
    coordinator.kill()
    await shop.pause(15_000)
    ;(await shop.admin.deleteTopics(['orders'])).all()
    ;(await shop.admin.createTopics([onBroker('orders', 1)])).all()
    await shop.produce(10)
    coordinator.start()
    await shop.pause(5000)
    const monitor = await shop.monitor()
    assert.deepEqual(monitor.group('billing')?.partitions, [])
    await shop.commit({ billing: 4 })
    await monitor.refresh()
    assert.equal(monitor.group('billing')?.lag, 6)
  }))

test('a commit during a round enters the window exactly once', () =>
  Shop.run(async (shop) => {
    await shop.commit({ billing: 0 })
    const monitor = await shop.monitor({ windowSize: 100 })
    for (let offset = 1; offset <= 20; offset++) {
      await Promise.all([
        monitor.refresh(),
        shop.pause(offset / 2).then(() => shop.commit({ billing: offset })),
      ])
      await monitor.refresh()
    }
    const [position] = monitor.watched.groups.get('billing')?.positions.values() ?? []
    assert.deepEqual(
      position?.window.map(({ offset }) => offset),
      Array.from({ length: 21 }, (_, at) => at),
    )
  }))

test('a group that commits several times in a round is seen to fall behind', () =>
  Shop.run(async (shop) => {
    await shop.produce(10)
    await shop.commit({ billing: 0 })
    const monitor = await shop.monitor()
    for (let offset = 1; offset <= 24; offset++) {
      await shop.pause(5000)
      await shop.produce(2)
      await shop.commit({ billing: offset })
      if (offset % 2 === 0) await monitor.refresh()
    }
    assert.equal(monitor.group('billing')?.status, 'WARN')
  }))

test('a consumer that hangs before its first commit in a partition has stopped', () =>
  Shop.run(async (shop) => {
    await shop.produce(5)
    const other = { topic: 'orders', partition: 1, offset: 0 }
    await shop.admin.alterConsumerGroupOffsets('billing', [other])
    const consumers = ['billing', 'uncommitted'].map((groupId) =>
      shop.kafka.consumer({ groupId, enableAutoCommit: false }),
    )
    for (const consumer of consumers) {
      consumer.subscribe(['orders'])
      while (consumer.assignment().length === 0) await consumer.poll()
    }
    const monitor = await shop.monitor({ intervalMs: 1000, windowSize: 2 })
    const statuses = async (): Promise<string> => {
      await shop.pause(4000)
      const groups = monitor.groups().map(({ groupId, status, lag }) => [groupId, status, lag])
      return groups.map(String).sort().join(' ')
    }
    assert.equal(await statuses(), 'billing,OK,0 uncommitted,OK,0')
    // The group commits rarely in its other partition.
    await shop.pause(20_000)
    await consumers[0]?.commitSync([other])
    await shop.produce(3)
    assert.equal(await statuses(), 'billing,OK,3 uncommitted,OK,0')
    await shop.pause(40_000)
    assert.equal(await statuses(), 'billing,ERR,3 uncommitted,OK,0')
    assert.equal(monitor.group('billing')?.partitions[0]?.committedOffset, -1)
    await consumers[0]?.close()
    assert.match(await statuses(), /billing,ERR,3/)
    await shop.commit({ billing: 8 })
    assert.match(await statuses(), /billing,OK,0/)
  }))

test('the lag of a share group leaves out the records that retention has deleted', () =>
  Shop.run(
    async (shop) => {
      const place = { topic: 'orders', partition: 0 }
      await shop.produce(5)
      ;(await shop.admin.alterShareGroupOffsets('queue', [{ ...place, offset: 0 }])).all()
      ;(await shop.admin.deleteRecords([{ ...place, beforeOffset: 3 }])).all()
      assert.equal((await shop.monitor()).group('queue')?.partitions[0]?.lag, 2)
    },
    {
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
      'share.coordinator.state.topic.num.partitions': '1',
    },
  ))
