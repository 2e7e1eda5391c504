import { test } from 'node:test'
import type { Scenario } from '@samsa/sim'
import { root } from '../command.ts'
import { keptSeeds } from './kept-seeds.ts'

/** Together they take minutes, so only the nightly run has all. */
const step = process.env['KEPT_SEEDS'] === 'all' ? 1 : 4
const seeds = keptSeeds().filter((_seed, index) => index % step === 0)

for (const { file, seed, failure } of seeds) {
  test(`seed ${seed} of ${file}, which failed with: ${failure}`, async () => {
    const { scenario }: { readonly scenario: Scenario } = await import(root + file)
    await scenario.run(seed)
  })
}
