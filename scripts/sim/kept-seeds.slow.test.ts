import { test } from 'node:test'
import type { Scenario } from '@samsa/sim'
import { root } from '../command.ts'
import { keptSeeds } from './kept-seeds.ts'

for (const { file, seed, failure } of keptSeeds()) {
  test(`seed ${seed} of ${file}, which failed with: ${failure}`, async () => {
    const { scenario }: { readonly scenario: Scenario } = await import(root + file)
    await scenario.run(seed)
  })
}
