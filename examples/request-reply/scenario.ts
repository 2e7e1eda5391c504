import assert from 'node:assert/strict'

import type { Scenario } from '../runner/stage.ts'

export const scenario: Scenario = {
  prefix: 'quotes.',
  // One partition for replies, so that each gateway also sees those of the other.
  topics: [
    { name: 'quotes.requests' },
    { name: 'quotes.replies', partitions: 1, configs: { 'retention.ms': '3600000' } },
  ],

  async play(stage) {
    const first = await stage.start('gateway.ts', { name: 'gateway-1' })
    const second = await stage.start('gateway.ts', { name: 'gateway-2' })
    await stage.expect(
      'the status while pricing is down',
      async () => (await fetch(`${first.url}/quotes/stale?count=1`)).status,
      504,
    )

    const pricing = await stage.start('pricing.ts')
    const ask = (count: number) =>
      stage.request('GET', `${(count % 2 === 0 ? first : second).url}/quotes/lamp?count=${count}`)
    const counts = [1, 2, 3, 4, 5, 6, 7, 8]
    const responses = await Promise.all(counts.map(ask))
    assert.deepEqual(
      responses.map(({ body }) => body),
      counts.map((count) => ({ item: 'lamp', cents: count * 3000 })),
    )
    console.log('ok: each of 8 concurrent callers has its own response')
    assert.equal((await stage.request('GET', `${first.url}/quotes/unicorn?count=1`)).status, 404)

    await stage.caughtUp('quotes.pricing', 'quotes.requests')
    await stage.expect(
      'work for callers that had given up',
      () => pricing.lines.filter((line) => line.includes('stale')),
      [],
    )
  },
}
