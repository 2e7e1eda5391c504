import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'

import type { Scenario } from '../runner/stage.ts'

export const scenario: Scenario = {
  prefix: 'reviews.',
  topics: [{ name: 'reviews.written', configs: { 'cleanup.policy': 'compact' } }],

  async play(stage) {
    const commands = await stage.start('commands.ts')
    const queries = await stage.start('queries.ts')
    const review = (product: string, author: string, stars: number) =>
      stage.request('PUT', `${commands.url}/products/${product}/reviews/${author}`, { stars })
    const best = async (query = '') =>
      (await stage.request('GET', `${queries.url}/best${query}`)).body['products']

    /** The first response after a review must include it. */
    async function reviewAndRead(product: string, author: string, stars: number): Promise<unknown> {
      const { body } = await review(product, author, stars)
      return await best(`?after=${String(body['position'])}`)
    }
    const rating = (product: string, reviews: number, average: number) => ({
      product,
      reviews,
      average,
    })

    assert.deepEqual(await reviewAndRead('book-1', 'reader-1', 5), [rating('book-1', 1, 5)])
    assert.deepEqual(await reviewAndRead('book-1', 'reader-2', 2), [rating('book-1', 2, 3.5)])
    assert.deepEqual(await reviewAndRead('book-2', 'reader-1', 4), [
      rating('book-2', 1, 4),
      rating('book-1', 2, 3.5),
    ])
    assert.equal((await review('book-2', 'reader-2', 6)).status, 400)
    const final = [rating('book-1', 2, 4.5), rating('book-2', 1, 4)]
    assert.deepEqual(await reviewAndRead('book-1', 'reader-2', 4), final)
    await stage.expect('the ratings after a changed review', best, final)

    await queries.stop()
    for (const file of ['ratings.db', 'ratings.db-journal'])
      rmSync(join(stage.directory, file), { force: true })
    queries.start()
    await stage.expect('the ratings after their database was deleted', best, final)
  },
}
