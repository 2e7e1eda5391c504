import assert from 'node:assert/strict'
import { test } from 'node:test'
import { completeSettings } from '../src/settings.ts'
import { Shop } from './shop.ts'

const config = {
  intervalMs: 1000,
  alertDelayMs: 3000,
  alertWebhookUrl: 'https://ops:p%40ss@hooks.example/lag?room=1',
}
const takeTexts = ({ posted }: Shop): string[] =>
  posted.splice(0).map(({ body = '' }) => JSON.parse(String(body)).text)

test('an alert is sent once and recovers once, despite a failing receiver and a restart', () =>
  Shop.run(async (shop) => {
    await shop.produce(10)
    await shop.commit({ billing: 3 })
    shop.webhookStatus = 500
    const first = await shop.monitor(config)
    await shop.pause(2000)
    assert.equal(first.alerts().length, 0)
    await shop.pause(4000)
    assert.equal(
      first.problem,
      'Alerts by webhook cannot be sent: hooks.example has responded with status 500',
    )
    shop.webhookStatus = 200
    await shop.pause(3000)
    const headers = { authorization: `Basic ${btoa('ops:p@ss')}` }
    assert.partialDeepStrictEqual(shop.posted, [
      { url: 'https://hooks.example/lag?room=1', headers },
    ])
    assert.match(
      takeTexts(shop).join('\n'),
      /^\[local] ERR: The group billing has stopped committing in orders-0. Its lag is 7,.*$/,
    )
    await first.close()

    const second = await shop.monitor(config)
    await shop.pause(5000)
    await shop.commit({ billing: 10 })
    await shop.pause(3000)
    assert.deepEqual(takeTexts(shop), ['[local] The group billing has recovered.'])
    assert.equal(second.alerts()[0]?.id, first.alerts()[0]?.id)
    assert.notEqual(second.alerts()[0]?.recoveredAtMs, null)
  }))

test('a restart is no recovery of a group that still falls behind', () =>
  Shop.run(async (shop) => {
    let offset = 0
    const fallBehind = async (): Promise<void> => {
      for (let step = 0; step < 4; step++) {
        await shop.produce(5)
        await shop.pause(3000)
        await shop.commit({ billing: ++offset })
      }
    }
    const first = await shop.monitor(config)
    await fallBehind()
    assert.equal(takeTexts(shop).length, 1)
    await first.close()
    await shop.monitor(config)
    await fallBehind()
    assert.doesNotMatch(takeTexts(shop).join(), /recovered/)
  }))

test('a silence outlives its monitor, and holds alerts back until it ends or is removed', () =>
  Shop.run(async (shop) => {
    await shop.produce(10)
    await shop.commit({ billing: 3, shipping: 3 })
    const first = await shop.monitor()
    await first.silence({ group: 'bill*', durationMs: 10_000 })
    const { id } = await first.silence({ group: 'shipping', durationMs: 600_000 })
    const second = await shop.monitor(config)
    await shop.pause(6000)
    assert.partialDeepStrictEqual(second.alerts(), [{ isSilenced: true }, { isSilenced: true }])
    assert.deepEqual(takeTexts(shop), [])
    await shop.pause(6000)
    assert.match(takeTexts(shop).join('\n'), /^.*group billing.*$/)
    assert.deepEqual([await second.unsilence(id), await second.unsilence(id)], [true, false])
    await shop.pause(2000)
    assert.match(takeTexts(shop).join('\n'), /^.*group shipping.*$/)
  }))

test('a group that is too far behind is an alert, which is repeated', () =>
  Shop.run(async (shop) => {
    await shop.produce(10, 600_000)
    await shop.commit({ billing: 3 })
    await shop.monitor({ ...config, allowedLag: 100, alertBehindMs: 60_000, alertRepeatMs: 4000 })
    await shop.pause(9000)
    assert.match(
      takeTexts(shop).join('\n'),
      /^(.*too far behind. Its lag is 7, and it is 10 min behind.*\n?){2}$/,
    )
  }))

test('recipients of mails need a server', () => {
  assert.throws(() => completeSettings({ alertMailTo: ['a@b'] }), /need both/)
})

test('a monitor without a channel stores its alerts for the timeline and the next monitor', () =>
  Shop.run(async (shop) => {
    const quiet = { intervalMs: 1000, alertDelayMs: 3000 }
    await shop.produce(10)
    await shop.commit({ billing: 3 })
    const first = await shop.monitor(quiet)
    await shop.pause(6000)
    await shop.commit({ billing: 10 })
    await shop.pause(3000)
    await first.close()
    const second = await shop.monitor(quiet)
    assert.equal(second.alerts().length, 1)
    assert.deepEqual(second.alerts(), first.alerts())
  }))

for (const what of ['records', 'topic'])
  test(`the deletion of its unread ${what} is no recovery of a group`, () =>
    Shop.run(async (shop) => {
      await shop.produce(10)
      await shop.commit({ billing: 3, mailing: 3 })
      await shop.monitor(config)
      await shop.pause(6000)
      takeTexts(shop)
      await shop.commit({ mailing: 10 })
      if (what === 'records')
        await shop.admin.deleteRecords([{ topic: 'orders', partition: 0, beforeOffset: 10 }])
      await shop.pause(2000)
      await shop.admin.deleteTopics(['orders'])
      await shop.pause(3000)
      const text = takeTexts(shop).join()
      assert.match(text, /billing has ended, but records were deleted/)
      assert.match(text, /mailing has recovered/)
    }))

test('a group that loses its offsets has not recovered', () =>
  Shop.run(async (shop) => {
    await shop.produce(10)
    await shop.commit({ billing: 3, mailing: 3, packing: 3 })
    // This group keeps the offsets of another topic.
    await shop.admin.createTopics([{ name: 'returns', partitions: 1 }])
    await shop.admin.alterConsumerGroupOffsets('mailing', [
      { topic: 'returns', partition: 0, offset: 0 },
    ])
    const monitor = await shop.monitor(config)
    await shop.pause(6000)
    takeTexts(shop)
    await shop.admin.deleteConsumerGroups(['billing'])
    await shop.admin.deleteConsumerGroupOffsets('mailing', [{ topic: 'orders', partition: 0 }])
    await shop.commit({ packing: 10 })
    await shop.pause(3000)
    const text = takeTexts(shop).join()
    assert.match(text, /billing has ended, because the monitor no longer finds its offsets/)
    assert.match(text, /mailing has ended, because the monitor no longer finds its offsets/)
    assert.match(text, /packing has recovered/)
    assert.equal(monitor.alerts().filter((alert) => alert.hasLostOffsets === true).length, 2)
  }))

test('a restart does not end an alert about a partition without a commit', () =>
  Shop.run(async (shop) => {
    await shop.produce(5)
    const other = { topic: 'orders', partition: 1, offset: 0 }
    await shop.admin.alterConsumerGroupOffsets('billing', [other])
    const consumer = shop.kafka.consumer({ groupId: 'billing', enableAutoCommit: false })
    consumer.subscribe(['orders'])
    while (consumer.assignment().length === 0) await consumer.poll()
    const first = await shop.monitor({ ...config, windowSize: 2 })
    await shop.produce(3)
    await shop.pause(10_000)
    assert.match(takeTexts(shop).join(), /stopped committing in orders-0. Its lag is 3,/)
    await first.close()
    await consumer.close()

    const second = await shop.monitor(config)
    await shop.pause(10_000)
    assert.deepEqual(takeTexts(shop), [])
    assert.partialDeepStrictEqual(second.group('billing'), { status: 'ERR', lag: 3 })
    await shop.commit({ billing: 8 })
    await shop.pause(5000)
    assert.deepEqual(takeTexts(shop), ['[local] The group billing has recovered.'])

    // The stored offset has ended with the alert.
    await shop.admin.deleteConsumerGroupOffsets('billing', [{ topic: 'orders', partition: 0 }])
    await shop.pause(5000)
    assert.partialDeepStrictEqual(second.group('billing'), { status: 'OK', lag: 0 })
  }))
