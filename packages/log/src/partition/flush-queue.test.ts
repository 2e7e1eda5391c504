import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogWorld } from '../../test/log-world.ts'

function appendTo(world: LogWorld, endOffset: number): void {
  while (world.log.logEndOffset < endOffset) assert.equal(world.append({ values: ['value'] }).errorCode, 0)
}

test('a flush that began before a truncation does not cover later appends', () => {
  const world = new LogWorld()
  const answers: [number, boolean][] = []
  const ask = (offset: number): void => world.log.whenFlushed(offset, (durable) => answers.push([offset, durable]))
  appendTo(world, 3)
  ask(3)
  world.log.truncateTo(1)
  appendTo(world, 5)
  world.disk.settle()
  assert.deepEqual(answers, [[3, false]])
  ask(2)
  assert.deepEqual(answers, [[3, false]], 'offset 1 was written again and has not been synced')
  world.disk.settle()
  assert.deepEqual(answers, [
    [3, false],
    [2, true],
  ])
})
