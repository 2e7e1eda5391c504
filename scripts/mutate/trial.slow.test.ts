import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'

import { root } from '../command.ts'
import { loadSources } from '../tidy/sources.ts'
import { generateMutants } from './mutants.ts'
import { runTests, findTests } from './trial.ts'

const RING = 'packages/foundation/stdx/src/ring.ts'
const RING_TEST = 'packages/foundation/stdx/src/ring.test.ts'
const HEAP = 'packages/foundation/stdx/src/heap.ts'
const HEAP_TEST = 'packages/foundation/stdx/src/heap.test.ts'

test('a planted fault fails the test that covers it, and the test passes without it', async () => {
  const sources = loadSources()
  assert.equal(findTests(RING, sources)[0], RING_TEST)
  const fault = generateMutants(RING, sources.get(RING)?.text ?? '').find(
    ({ before }) => before === 'this.#grow()',
  )
  assert.ok(fault !== undefined)
  const tests = [HEAP_TEST, RING_TEST]
  const usual = await runTests({ tests, places: [fault] }, () => 60_000)
  assert.deepEqual([...usual.reached.values()], [new Set(), new Set([0])])
  assert.deepEqual([usual.outcome, [...usual.tookMs.keys()]], ['passed', tests])
  const found = await runTests({ tests: tests.toReversed(), fault }, () => 60_000)
  assert.deepEqual([found.outcome, found.test], ['failed', RING_TEST])
})

test('a test is found that reaches a source only through another package', () => {
  const tests = findTests('packages/clients/client/src/consumer/consumer.ts', loadSources())
  assert.ok(tests.includes('packages/clients/client/test/commit-order.test.ts'))
})

test('a fault that makes a test run for ever is ended', async () => {
  const sources = loadSources()
  const at = sources.get(RING)?.text.indexOf('export class') ?? 0
  const fault = { path: RING, start: at, end: at, after: 'for (;;);' }
  assert.equal((await runTests({ tests: [RING_TEST], fault }, () => 1000)).outcome, 'timed out')
})

test('a TypeError, a ReferenceError and a file that does not load are not catches', async () => {
  const text = readFileSync(root + RING, 'utf8')
  const outcomeWith = async (before: string, code: string): Promise<string> => {
    const at = text.indexOf(before)
    const fault = { path: RING, start: at, end: at + before.length, after: code }
    return (await runTests({ tests: [RING_TEST], fault }, () => 60_000)).outcome
  }
  const inCall = (code: string) => outcomeWith('this.#grow()', code)
  const outcomes = await Promise.all([
    inCall('throw new RangeError()'),
    inCall('null.length'),
    inCall('undeclared'),
    inCall("try { null.length } catch { throw new Error('status 500') }"),
    outcomeWith('export class', 'throw new RangeError(); export class'),
  ])
  assert.deepEqual(outcomes, ['failed', 'crashed', 'crashed', 'crashed', 'crashed'])
})

test('a TypeError that the code catches counts only in the test that fails', async () => {
  const text = readFileSync(root + HEAP, 'utf8')
  const hidden = 'try { null.length } catch {}'
  const outcomeWith = async (inPush: string, inClear: string): Promise<unknown> => {
    const after = text
      .replace('let hole = this', `${inPush}; $&`)
      .replace('this.#items.length = 0', inClear)
    const fault = { path: HEAP, start: 0, end: text.length, after }
    const trial = await runTests({ tests: [RING_TEST, HEAP_TEST], fault }, () => 60_000)
    return [trial.outcome, trial.passedTests]
  }
  const inFirstPush = `if (!globalThis.hasPushed) { globalThis.hasPushed = true; ${hidden} }`
  assert.deepEqual(await outcomeWith('', hidden), ['crashed', 1])
  assert.deepEqual(await outcomeWith(inFirstPush, ''), ['failed', 1])
})
