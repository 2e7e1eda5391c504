import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Clock } from '@samsa/ports'
import { LoadTurns } from './load-turns.ts'

test('each turn has one step, and the loads alternate until all have ended', () => {
  const due: (() => void)[] = []
  const clock: Clock = {
    nowMs: () => 0,
    monotonicMs: () => 0,
    after(_delayMs, fire) {
      due.push(fire)
      return { cancel() {} }
    },
  }
  const turns = new LoadTurns()
  let steps = ''
  const load = (name: string, count: number): void =>
    turns.enqueue(clock, () => {
      steps += name
      if (count > 1) load(name, count - 1)
    })
  load('a', 4)
  load('b', 2)
  while (due.length > 0) {
    for (const fire of due.splice(0)) fire()
    steps += ' '
  }
  assert.equal(steps, 'a b a b a a ')
})
