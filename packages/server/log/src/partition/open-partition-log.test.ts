import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'
import { SteppedWorld } from '../../test/stepped-world.ts'
import { TOPIC_ID } from '../../test/store-world.ts'

const OTHER_ID = 'otherotherotherotherAA'

test('a log takes its name from its folder, and other folders are rejected', () => {
  const world = new SteppedWorld()
  const { topic, partition, directory } = world.open({ path: '/data/two-words-7' })
  assert.deepEqual([topic, partition, directory], ['two-words', 7, '/data'])
  assert.throws(() => world.open({ path: '/data/words' }), /does not name a partition's folder/)
})

test("the topic id in the folder wins, and the caller's replaces one that is lost", () => {
  const cases = [
    { file: 'kept', hasRecords: true, expected: [TOPIC_ID, 0] },
    { file: 'damaged', hasRecords: false, expected: [OTHER_ID, 1] },
    { file: 'removed', hasRecords: true, expected: [OTHER_ID, 1] },
    // A folder that was only formatted is no reason for a warning.
    { file: 'removed', hasRecords: false, expected: [OTHER_ID, 0] },
  ]
  for (const { file, hasRecords, expected } of cases) {
    const world = new SteppedWorld()
    const path = `${world.path}/partition.metadata`
    if (hasRecords) world.append()
    if (file === 'damaged') world.volume.corrupt(path, 0)
    if (file === 'removed') world.disk.remove(path)
    world.open({ topicId: OTHER_ID })
    const { topicId } = world.open({ topicId: ZERO_UUID })
    const warnings = world.logger.lines.filter((line) => line.startsWith('WARN The topic id'))
    assert.deepEqual([topicId, warnings.length], expected, file)
  }
})

test('a failed removal of deleted segments is reported, unless the fault is a passing one', () => {
  for (const [code, expected] of [
    ['EIO', ['EIO']],
    ['EMFILE', []],
  ] as const) {
    const world = new SteppedWorld({ retentionBytes: 0, fileDeleteDelayMs: 10 })
    world.append()
    world.log.updateHighWatermark(1)
    world.log.deleteOldSegments(0)
    world.settle()
    world.volume.fault = () => code
    world.clock.advance(10)
    assert.deepEqual(world.failures, expected)
  }
})

test('a log whose epochs cannot be written goes offline, and its flush fails', () => {
  const world = new SteppedWorld()
  world.append()
  world.volume.fault = (_action, path) => (path.endsWith('checkpoint.tmp') ? 'EIO' : undefined)
  const isDurable = world.wait((done) => world.log.flush(done))
  assert.deepEqual([isDurable, world.log.isOffline, world.failures], [false, true, ['EIO']])
})
