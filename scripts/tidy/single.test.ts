import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'

import { root } from '../command.ts'
import { secondCopyFindings, SINGLES } from './single.ts'

for (const { example, use, home, except = [], inTests = false } of SINGLES) {
  test(`a second copy of ${use} is found, and the first is named`, () => {
    const isFound = (place: string, line: string) =>
      secondCopyFindings([{ path: `packages/${place}`, isTest: inTests, lines: [line] }]).some(
        ({ what }) => what.includes(use) && what.includes(home),
      )
    assert.ok(isFound('services/new/src/copy.ts', example))
    assert.ok(!isFound('services/new/src/copy.ts', `// ${example}`))
    for (const place of [home, ...except]) {
      assert.ok(existsSync(`${root}packages/${place}`), `${place} does not exist`)
      assert.ok(!isFound(place, example))
    }
  })
}
