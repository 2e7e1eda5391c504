import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'

/** Prints the number of collections for the same work, before and during a flood. */
const PROGRAM = `
  import { PerformanceObserver } from 'node:perf_hooks'
  import { setImmediate } from 'node:timers/promises'
  import { noteConnection } from '${import.meta.resolve('./connection-flood.ts')}'
  let collections = 0
  new PerformanceObserver((list) => (collections += list.getEntries().length)).observe({ entryTypes: ['gc'] })
  async function work(connections) {
    for (let count = 0; count < connections; count++) noteConnection()
    collections = 0
    for (let turn = 0; turn < 1000; turn++) {
      globalThis.kept = new Array(5000).fill(turn)
      await setImmediate()
    }
    return collections
  }
  console.log(JSON.stringify([await work(100), await work(400)]))`

test('V8 collects its young generation earlier during a flood of connections', () => {
  const flags = ['--min-semi-space-size=4', '--max-semi-space-size=4', '--input-type=module']
  const [usual, flooded] = JSON.parse(execFileSync(process.execPath, [...flags, '--eval', PROGRAM], { encoding: 'utf8' }))
  assert.ok(usual > 0 && flooded > 2 * usual, `${usual} and ${flooded} collections`)
})
