import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readCommitted } from '@samsa/sim'
import { BATCH_BYTES, CleanedWorld, FOLDER, keyed } from '../../test/cleaned-world.ts'

/** The first round swaps each segment by itself. The next one merges them. */
function createWorld(): CleanedWorld {
  const segments = ['aa', 'bb'].map((key) => [keyed(key), keyed(key), keyed(key)])
  return new CleanedWorld(segments, { segmentBytes: 4 * BATCH_BYTES })
}

/** One batch at a time, so that each offset is looked up. */
function offsetsAfterRestart(world: CleanedWorld): number[] {
  world.close(1)
  const log = world.open().log('words', 0) ?? assert.fail()
  log.updateHighWatermark(log.logEndOffset)
  return readCommitted(log, BATCH_BYTES).map(({ offset }) => offset)
}

test('a passing fault in any operation of a round loses no record in later rounds', () => {
  for (let failing = 0; ; failing++) {
    const world = createWorld()
    let [operations, failed] = [0, '']
    world.volume.fault = (action, path) => {
      if (operations++ !== failing) return undefined
      failed = `${action} ${path}`
      return 'ENOMEM'
    }
    world.clean()
    world.volume.fault = undefined
    if (operations <= failing) return
    if (world.log.isOffline) {
      assert.match(failed, /^(rename|stat) /)
      const kept = offsetsAfterRestart(world).filter((offset) => offset % 3 === 2)
      assert.deepEqual(kept, [2, 5], failed)
      continue
    }
    const unfinished = world.disk.list(FOLDER).filter((name) => /\.(swap|cleaned)$/.test(name))
    assert.deepEqual(unfinished, [], failed)
    world.clean()
    world.write([[keyed('cc')]])
    world.clean()
    assert.deepEqual([world.failures, offsetsAfterRestart(world)], [[], [2, 5, 6]], failed)
  }
})

test('a swap that cannot be withdrawn takes its directory offline', () => {
  const world = createWorld()
  world.volume.fault = (action) => {
    const hasSwap = world.volume.resolve(`${FOLDER}/00000000000000000003.log.swap`).entry
    return hasSwap && (action === 'syncDirectory' || action === 'remove') ? 'ENOMEM' : undefined
  }
  world.clean()
  world.volume.fault = undefined
  assert.deepEqual([world.failures, offsetsAfterRestart(world)], [['/a EIO'], [2, 5]])
})
