import { test } from 'node:test'

import { compareWithDuckDb } from './comparison.ts'

const SEEDS_PER_TEST = 1000

for (let first = 0; first < 10_000; first += SEEDS_PER_TEST)
  test(`the random queries from the seed ${first} agree with DuckDB`, async () => {
    await compareWithDuckDb(first, SEEDS_PER_TEST)
  })
