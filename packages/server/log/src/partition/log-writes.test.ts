import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SteppedWorld } from '../../test/stepped-world.ts'
import { LogWrites } from './log-writes.ts'

test('a held log is written once it is released and what was queued until then is done', () => {
  for (const outcome of [true, false]) {
    const world = new SteppedWorld({}, { isQueued: true })
    const writes = new LogWrites(world.log.queue)
    const results: boolean[] = []
    const release = writes.hold()
    writes.whenWritten((isWritten) => results.push(isWritten))
    world.settle()
    assert.deepEqual([writes.isWritten, results], [false, []])
    world.append()
    release(outcome)
    assert.deepEqual([writes.isWritten, results], [false, []])
    world.settle()
    assert.deepEqual([writes.isWritten, results], [true, [outcome]])
  }
})
