import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { File } from '@samsa/ports'
import { manualCompute } from '../../test/log-world.ts'
import { FIRST, Replica } from '../../test/replica.ts'
import type { SteppedWorld } from '../../test/stepped-world.ts'
import { createTieredWorld } from '../../test/tiered-world.ts'
import { offsetName } from '../files/file-name.ts'
import type { SegmentCopy } from '../index.ts'

function prepareCopy(world: SteppedWorld, baseOffset: number): SegmentCopy | Error {
  return world.wait((done) => world.log.tier.prepareCopy(baseOffset, world.compute, done))
}

function prepareFirst(replica: Replica): SegmentCopy | Error {
  const compute = manualCompute(replica.clock, () => replica.disk)
  return replica.wait((done) => replica.log.tier.prepareCopy(0, compute, done))
}

function contentOf(file: File | undefined): Uint8Array | undefined {
  if (file === undefined) return undefined
  const bytes = new Uint8Array(file.size())
  file.read(bytes, 0, bytes.length, 0)
  return bytes
}

function assertRejected(result: SegmentCopy | Error | undefined, reason: RegExp): void {
  assert.ok(result instanceof Error, String(reason))
  assert.match(result.message, reason)
}

test('the closed segments are listed from the one that holds an offset', () => {
  const { log, disk, path } = createTieredWorld()
  const listed = (fromOffset: number): number[][] =>
    log.tier
      .closedSegments(fromOffset)
      .map(({ baseOffset, nextOffset }) => [baseOffset, nextOffset])
  assert.deepEqual(listed(1).flat(), [0, 2, 2, 4])
  assert.deepEqual([listed(2), listed(4)], [[[2, 4]], []])
  const [first] = log.tier.closedSegments(0)
  assert.deepEqual(
    [first?.sizeBytes, first?.maxTimestampMs()],
    [disk.stat(`${path}/${offsetName(0)}.log`)?.sizeBytes, 1001],
  )
})

test('a copy has the durable files of its segment, and the producers and epochs to its end', () => {
  for (const [baseOffset, epochs] of [
    [0, [0]],
    [2, [0, 1]],
  ] as const) {
    const world = createTieredWorld()
    const copy = prepareCopy(world, baseOffset)
    assert.ok(!(copy instanceof Error))
    assert.equal(
      world.wait<Error | undefined>((done) => copy.confirm(done)),
      undefined,
    )
    const { log, offsetIndex, timeIndex, transactionIndex } = copy.files
    const contents = [log, offsetIndex, timeIndex, transactionIndex].map(contentOf)
    world.losePower()
    const durable = world.volume.contents()
    const stored = (offset: number, suffix: string): Uint8Array | undefined =>
      durable.get(`${world.path}/${offsetName(offset)}${suffix}`)
    assert.deepEqual(
      contents,
      ['.log', '.index', '.timeindex', '.txnindex'].map((suffix) => stored(baseOffset, suffix)),
    )
    assert.deepEqual(copy.producerSnapshot, stored(baseOffset + 2, '.snapshot'))
    assert.deepEqual(
      copy.epochs.map(({ epoch }) => epoch),
      epochs,
    )
  }
})

test('a copy that cannot open one of its files leaves none open', () => {
  for (let index = 0, hasFailed = true; hasFailed; index++) {
    const world = createTieredWorld()
    world.settle()
    const openBefore = world.disk.openFiles.size
    const removeFault = world.failOperation(index, 'EMFILE', 'open')
    const copy = prepareCopy(world, 2)
    hasFailed = removeFault()
    assert.ok(hasFailed || !(copy instanceof Error))
    if (!(copy instanceof Error)) for (const file of Object.values(copy.files)) file?.close()
    assert.equal(world.disk.openFiles.size, openBefore, `operation ${index}`)
  }
})

test('a copy fails if the log is truncated, closed or loses the segment at any step', () => {
  const changes: ((world: SteppedWorld) => void)[] = [
    ({ log }) => log.truncateTo(1),
    ({ log }) => log.close(),
    ({ log }) => {
      log.deleteRecordsBefore(2)
      log.deleteOldSegments(0)
    },
  ]
  for (const change of changes) {
    for (let steps = 0; ; steps++) {
      const world = createTieredWorld()
      world.settle()
      const results: unknown[] = []
      world.log.tier.prepareCopy(0, world.compute, (copy) => results.push(copy))
      for (let step = 0; step < steps; step++) world.step()
      if (results.length > 0) break
      change(world)
      world.settle()
      assert.deepEqual(
        results.map((result) => result instanceof Error),
        [true],
      )
    }
  }
})

test('a damaged segment is not copied, and is handed to the repair', () => {
  const replica = new Replica()
  replica.volume.corrupt(`${FIRST}.log`, 70)
  assertRejected(prepareFirst(replica), /is damaged at byte 0, so it is not copied/)
  assert.equal(replica.suspects.size, 1)
  replica.examine()
  assertRejected(prepareFirst(replica), /is damaged at byte 0/)
  assert.ok(replica.heal(new Replica()))
  assert.ok(!(prepareFirst(replica) instanceof Error))
})

test('a damaged index prevents a copy only where it will be repaired', () => {
  const replica = new Replica()
  replica.volume.corrupt(`${FIRST}.index`, 7)
  assertRejected(prepareFirst(replica), /has a damaged \.index file/)
  assert.equal(replica.suspects.size, 1)

  const unchecked = createTieredWorld()
  unchecked.volume.corrupt(`${FIRST}.index`, 7)
  assert.ok(!(prepareCopy(unchecked, 0) instanceof Error))
  unchecked.volume.corrupt(`${FIRST}.log`, 65)
  assertRejected(prepareCopy(unchecked, 0), /is damaged at byte 0/)
})

test('a copy is not confirmed if its segment was damaged or repaired while it was read', () => {
  const replica = new Replica()
  const copy = prepareFirst(replica)
  assert.ok(!(copy instanceof Error))
  replica.volume.corrupt(`${FIRST}.log`, 70)
  assertRejected(
    replica.wait<Error | undefined>((done) => copy.confirm(done)),
    /is damaged/,
  )
  assert.ok(replica.heal(new Replica()))
  assertRejected(
    replica.wait<Error | undefined>((done) => copy.confirm(done)),
    /has changed/,
  )
})

test('nothing is copied or deleted while a replay has missed damaged batches', () => {
  const replica = new Replica(4, { remoteStorageEnable: true })
  assert.equal(replica.log.tier.awaitsTransactions, false)
  replica.volume.corrupt(`${FIRST}.log`, 70)
  const { log, clock, disk } = replica
  // The truncation replays the first segment.
  log.truncateTo(6)
  log.roll(0)
  assert.equal(log.tier.awaitsTransactions, true)
  assertRejected(prepareFirst(replica), /awaits a repair/)
  const compute = manualCompute(clock, () => disk)
  replica.wait((done) => log.tier.applyLocalRetention(10, { bytes: 0, ms: 0 }, compute, done))
  assert.equal(log.localLogStartOffset, 0)
})
