import assert from 'node:assert/strict'
import { test } from 'node:test'
import { StallWatch } from './stall-watch.ts'

/** The warnings of 12 s in which a poll returns records each second, and waits in these seconds. */
function warningsIf(waitsIn: (second: number) => boolean): string[] {
  let second = 0
  const clock = { monotonicMs: () => 1000 * second }
  const warnings: string[] = []
  const watch = new StallWatch(
    clock,
    () => ['t-0: a leader'],
    (text) => void warnings.push(text),
  )
  for (; second <= 12; second++) {
    if (waitsIn(second)) watch.check()
    watch.gotRecords(clock.monotonicMs())
  }
  return warnings
}

test('two short waits with only records in between are no stall', () => {
  assert.deepEqual(
    warningsIf((second) => second % 12 === 0),
    [],
  )
})

test('the records of other partitions do not hide a stall', () => {
  assert.deepEqual(
    warningsIf(() => true),
    ['No records for 10 s: waiting for t-0: a leader'],
  )
})
