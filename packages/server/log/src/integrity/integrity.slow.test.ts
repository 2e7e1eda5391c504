import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchHeader, buildEndTxnMarker, errorCodes, readBatches, Rejection } from '@samsa/protocol'
import { readCommitted } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import { buildTestBatch } from '../../test/log-world.ts'
import { COMPACT, offsetsOf, SOUND } from '../../test/placed-batches.ts'
import { FIRST, FOLDER, Replica } from '../../test/replica.ts'
import { BEING_REPAIRED } from '../index.ts'
import type { LogConfig, PartitionLog } from '../index.ts'

/** Appends a batch as a follower does, and commits it. */
function copyTo(log: PartitionLog, bytes: Uint8Array, nowMs = 1000): void {
  const batch = Buffer.from(bytes)
  batchHeader.setBaseOffset(batch, 0, log.logEndOffset)
  batchHeader.setLeaderEpoch(batch, 0, 0)
  assert.equal(log.appendAsFollower(batch, 0, nowMs).errorCode, 0)
  log.updateHighWatermark(log.logEndOffset)
}

test('no flipped bit of a segment reaches a reader, and each is found and repaired', () => {
  const [replica, other] = [new Replica(), new Replica()]
  const original = replica.file()
  const batchBytes = original.length / 4
  for (let bit = 0; bit < original.length * 8; bit++) {
    replica.volume.corrupt(`${FIRST}.log`, bit >> 3, 1 << (bit & 7))
    for (let offset = 0; offset < 8; offset++) {
      const [bytes, from] = [replica.bytes(offset), (offset >> 1) * batchBytes]
      assert.ok(
        bytes.equals(original.subarray(from, from + bytes.length)),
        `bit ${bit}, offset ${offset}`,
      )
      if (from + batchBytes <= bit >> 3)
        assert.ok(bytes.length > 0, `bit ${bit} hides offset ${offset}`)
    }
    // The fields outside the CRC need no copy.
    assert.ok(replica.heal((bit >> 3) % batchBytes < 17 ? undefined : other))
    assert.ok(replica.file().equals(original), `bit ${bit}`)
  }
  assert.deepEqual(replica.examine(), SOUND)
})

test('each flipped bit of an index is found, misleads no read, and the index is rebuilt', () => {
  const replica = new Replica(6)
  const log = replica.file()
  for (const suffix of ['.index', '.timeindex']) {
    const original = replica.file(suffix)
    assert.ok(original.length >= 16)
    for (let bit = 0; bit < original.length * 8; bit++) {
      replica.volume.corrupt(FIRST + suffix, bit >> 3, 1 << (bit & 7))
      replica.store.checkpoint()
      for (let offset = 0; offset < 12; offset += 3)
        assert.ok(replica.bytes(offset).equals(log.subarray(((offset >> 1) * log.length) / 6)))
      assert.deepEqual(replica.examine(), { damage: [], damagedIndexes: [suffix] }, `bit ${bit}`)
      assert.ok(replica.wait((done) => replica.segment.rebuildIndexes(done)))
      assert.ok(replica.file(suffix).equals(original))
    }
  }
})

test('readers wait for a repair, get an error if the records are lost, and can continue behind them', () => {
  const replica = new Replica(4, { indexIntervalBytes: 4096 })
  const original = replica.file()
  replica.volume.corrupt(`${FIRST}.log`, original.length / 4 + 11, 4)
  assert.deepEqual([offsetsOf(replica.bytes(0)), offsetsOf(replica.bytes(2))], [[0], []])
  assert.equal(replica.read(2), BEING_REPAIRED)
  replica.pass(0)
  assert.deepEqual([...replica.suspects], [replica.segment])
  const [damage] = replica.examine()?.damage ?? []
  assert.partialDeepStrictEqual(damage, { firstOffset: 2, nextOffset: 4 })
  assert.equal(replica.read(3), BEING_REPAIRED)
  if (damage !== undefined) damage.isLost = true
  assert.equal(replica.read(3).errorCode, errorCodes.CORRUPT_MESSAGE)
  assert.deepEqual(offsetsOf(replica.bytes(4)), [4, 6])
})

test('a file that has lost its end, at any byte, gets it back in pieces', () => {
  const other = new Replica(6)
  const original = other.file()
  for (const sizeBytes of [0, 30, original.length / 6, original.length / 2 + 70]) {
    const replica = new Replica(6)
    replica.close(1)
    replica.disk.writeFile(`${FIRST}.log`, original.subarray(0, sizeBytes))
    replica.reopen()
    assert.equal(replica.bytes(10).length, 0)
    assert.ok(replica.heal(other, 1))
    assert.ok(replica.file().equals(original))
    assert.ok(replica.bytes(0).equals(original))
  }
})

test('pages that the device cannot read are overwritten, and the directory stays online', () => {
  const [replica, other] = [new Replica(), new Replica()]
  let isBad = true
  replica.volume.fault = (action, path) => {
    if (action === 'write') isBad = false
    return isBad && action === 'read' && path === `${FIRST}.log` ? 'EIO' : undefined
  }
  assert.ok(replica.heal(other))
  assert.deepEqual([isBad, replica.failures, replica.examine()], [false, [], SOUND])
})

test('a copy with another leader epoch, a gap or damage is rejected', () => {
  const replica = new Replica()
  replica.volume.corrupt(`${FIRST}.log`, 70)
  const patch = replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail())
  const other = new Replica()
  const changed = (at: number): Uint8Array =>
    other.bytes(0).map((byte, index) => (index === at ? byte ^ 1 : byte))
  for (const records of [changed(15), changed(7), changed(70), other.bytes(2)])
    assert.equal(patch.take({ records }), false)
  assert.ok(patch.take({ records: other.bytes(0) }))
})

test('a compacted log rejects a copy whose leader epoch is outside of those around it', () => {
  for (const [at, epoch] of [
    [0, 2],
    [2, 0],
    [2, 2],
  ] as const) {
    const replica = new Replica(4, COMPACT)
    const records = replica.bytes(2 * at)
    replica.volume.corrupt(`${FIRST}.log`, (at * replica.file().length) / 4 + 70)
    const patch = replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail())
    batchHeader.setLeaderEpoch(records, 0, epoch)
    assert.equal(patch.take({ records }), false, `batch ${at} with epoch ${epoch}`)
  }
})

test('a wrong checkpoint of leader epochs does not make the batches damaged', () => {
  const replica = new Replica()
  replica.close(1)
  replica.disk.writeFile(`${FOLDER}/leader-epoch-checkpoint`, Buffer.from('0\n1\n1 0\n'))
  assert.deepEqual(replica.reopen().examine(), SOUND)
  assert.ok(replica.bytes(0).equals(replica.file()))
})

for (const cleaned of ['damaged', 'other'] as const) {
  test(`a compacted log is repaired if only the ${cleaned} replica was cleaned, and survives a loss of power at any step`, () => {
    for (let steps = 0, isDone = false; !isDone; steps++) {
      const replicas = { damaged: new Replica(6, COMPACT), other: new Replica(6, COMPACT) }
      const { damaged, other } = replicas
      assert.equal(replicas[cleaned].clean().state, 'cleaned')
      damaged
        .restart()
        .volume.corrupt(`${FIRST}.log`, damaged.file().length / (cleaned === 'other' ? 6 : 4) + 70)
      let left = steps
      damaged.volume.fault = (action) =>
        action !== 'read' && action !== 'stat' && left-- <= 0 ? 'EROFS' : undefined
      isDone = damaged.heal(other) && left >= 0
      damaged.volume.fault = undefined
      damaged.losePower(new Prng(steps))
      damaged.reopen()
      if (!isDone) assert.ok(damaged.heal(other))
      assert.deepEqual(damaged.examine()?.damage, [])
      assert.deepEqual(
        offsetsOf(damaged.bytes(0)),
        cleaned === 'other' ? [0, 4, 6, 8, 10] : [0, 2, 4, 6, 8, 10],
      )
      assert.deepEqual(offsetsOf(damaged.bytes(9)), [8, 10])
    }
  })
}

test('replicas that have copied different remains of a compacted log repair each other', () => {
  const COUNT = 8
  for (let seed = 0; seed < 300; seed++) {
    const prng = new Prng(seed)
    let epoch = 0
    const history = Array.from({ length: COUNT + 1 }, (_, offset) => {
      const batch = Buffer.from(buildTestBatch({ keys: [`${offset}`], values: ['v'] }, 1000))
      batchHeader.setBaseOffset(batch, 0, offset + 1)
      batchHeader.setLeaderEpoch(batch, 0, (epoch += prng.below(2)))
      return batch
    })
    // A follower knows only the epochs of the batches that it has copied.
    const [damaged, other] = [0, 1].map(() => {
      const replica = new Replica(0, COMPACT)
      const { log } = replica
      log.truncateTo(0)
      for (const [at, batch] of history.entries()) {
        if (at === COUNT) log.roll(1000)
        if (at === 0 || at >= COUNT - 1 || prng.chance(0.6))
          assert.equal(log.appendAsFollower(batch, epoch, 1000).errorCode, 0)
      }
      return replica.restart()
    }) as [Replica, Replica]
    const own = offsetsOf(damaged.bytes(0))
    const shared = offsetsOf(other.bytes(0)).filter((offset) => own.includes(offset))
    const batchBytes = damaged.file().length / own.length
    damaged.volume.corrupt(`${FIRST}.log`, prng.below(own.length) * batchBytes + 65)
    assert.ok(damaged.heal(other, prng.pick([1, 10_000])))
    assert.deepEqual(damaged.restart().examine()?.damage, [], `seed ${seed}`)
    assert.partialDeepStrictEqual(offsetsOf(damaged.bytes(0)), shared, `seed ${seed}`)
  }
})

for (const [what, laterProducerId] of [
  ['removed', 1],
  ['emptied', 2],
] as const) {
  test(`a repair restores an abort marker that compaction has ${what} on the other replica`, () => {
    const [damaged, other] = [0, 1].map(
      () => new Replica(0, { ...COMPACT, deleteRetentionMs: 1000, segmentMs: Infinity }),
    ) as [Replica, Replica]
    const write = (
      { log, clock }: Replica,
      key: string,
      producerId: number,
      type: 'ABORT' | 'COMMIT',
    ): void => {
      const producer = { producerId, producerEpoch: log.logEndOffset }
      const data = buildTestBatch(
        { keys: [key], values: [key], ...producer, baseSequence: 0, isTransactional: true },
        clock.timeMs,
      )
      const end = {
        type,
        producerId,
        producerEpoch: producer.producerEpoch + 1,
        coordinatorEpoch: 0,
        timestampMs: clock.timeMs,
      }
      for (const batch of [data, buildEndTxnMarker(end)]) copyTo(log, batch, clock.timeMs)
    }
    for (const replica of [damaged, other]) {
      write(replica, 'aborted', 1, 'ABORT')
      write(replica, 'committed', laterProducerId, 'COMMIT')
    }
    for (const key of ['first', 'second', 'third']) {
      for (const replica of [damaged, other]) {
        replica.log.roll(replica.clock.timeMs)
        replica.pass(2000)
        write(replica, key, 3, 'COMMIT')
      }
      other.clean()
    }
    const markersAt3 = (replica: Replica): number =>
      Array.from(readBatches(replica.bytes(3))).find(({ baseOffset }) => baseOffset === 3)
        ?.recordCount ?? -1
    assert.equal(markersAt3(other), what === 'removed' ? -1 : 0)
    const markerPosition = damaged.bytes(0).length - damaged.bytes(3).length
    damaged.restart().volume.corrupt(`${FIRST}.log`, markerPosition + 70)
    assert.equal(damaged.examine()?.damage[0]?.firstOffset, 3)
    assert.ok(damaged.heal(other))
    assert.deepEqual([damaged.examine()?.damage, markersAt3(damaged)], [[], 1])
    write(damaged, 'last', 1, 'COMMIT')
    const keys = () => readCommitted(damaged.log, 10_000).map(({ key }) => key)
    assert.deepEqual(keys(), ['a0', 'b0', 'committed', 'first', 'second', 'third', 'last'])
    assert.equal(damaged.clean().state, 'cleaned')
    assert.deepEqual(keys(), ['a0', 'b0', 'committed', 'first', 'second', 'third', 'last'])
  })
}

const ABORTED = buildTestBatch(
  {
    keys: ['aborted'],
    values: ['v'],
    producerId: 1,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  },
  1000,
)
const ABORT = buildEndTxnMarker({
  type: 'ABORT',
  producerId: 1,
  producerEpoch: 0,
  coordinatorEpoch: 0,
  timestampMs: 1000,
})
const PLAIN = buildTestBatch({ keys: ['plain'], values: ['v'] }, 1000)

function committedKeys({ log }: Replica): unknown {
  const read = log.read(0, 1000, { isolation: 'lastStable', minOneMessage: true })
  return 'records' in read ? readCommitted(log, 10_000).map(({ key }) => key) : read
}

function filesOf({ disk }: Replica, suffix: string): string[] {
  return disk.list(FOLDER).filter((name) => name.endsWith(suffix))
}

/**
 * Two replicas with an aborted batch at offset 2, and its marker in the next segment. The first has
 * missed the batch in a replay.
 */
function afterDamagedReplay(config: Partial<LogConfig> = {}): [damaged: Replica, other: Replica] {
  const [damaged, other] = [new Replica(0, { retentionMs: -1, ...config }), new Replica(0)]
  for (const { log } of [damaged, other]) {
    copyTo(log, ABORTED)
    log.roll(1000)
    copyTo(log, ABORT)
  }
  damaged.restart().kill()
  damaged.volume.corrupt(`${FIRST}.log`, damaged.file().length - 2)
  for (const name of filesOf(damaged, '.snapshot')) damaged.disk.remove(`${FOLDER}/${name}`)
  return [damaged.reopen(), other]
}

for (const ending of ['a clean stop', 'a roll and a kill'] as const) {
  test(`a batch that a replay has missed counts after its repair, also after ${ending}`, () => {
    const [damaged, other] = afterDamagedReplay()
    if (ending === 'a clean stop') damaged.restart()
    else {
      damaged.log.roll(1000)
      damaged.log.flushNow()
      // The recovery point is stored.
      damaged.pass(120_000)
      damaged.kill()
      damaged.reopen()
    }
    assert.equal(committedKeys(damaged), BEING_REPAIRED)
    assert.ok(damaged.heal(other))
    assert.deepEqual([damaged.examine(), filesOf(damaged, '.unreplayed')], [SOUND, []])
    assert.deepEqual(
      [committedKeys(damaged), damaged.log.activeProducers().toArray()],
      [['a0', 'b0'], other.log.activeProducers().toArray()],
    )
  })
}

test('a log is not compacted between the repair of a missed batch and its replay', () => {
  const [damaged, other] = afterDamagedReplay(COMPACT)
  damaged.log.roll(1000)
  assert.ok(damaged.heal(other))
  assert.equal(damaged.store.compaction.examine(damaged.log, 1000), undefined)
  damaged.examine()
  assert.equal(damaged.clean().state, 'cleaned')
  assert.deepEqual(committedKeys(damaged), ['a0', 'b0'])
})

test('a truncation that removes a missed batch ends the wait for its repair', () => {
  const [damaged] = afterDamagedReplay()
  damaged.log.truncateTo(2)
  assert.deepEqual([committedKeys(damaged), filesOf(damaged, '.unreplayed')], [['a0', 'b0'], []])
})

test('the deletion of a segment with a missed batch ends the wait for its repair', () => {
  const [{ log }] = afterDamagedReplay()
  log.deleteRecordsBefore(3)
  assert.ok(log.tier.awaitsTransactions)
  assert.equal(log.deleteOldSegments(1000), 1)
  assert.ok(!log.tier.awaitsTransactions)
})

test('a recovery that removes a missed batch ends the wait for its repair', () => {
  const replica = new Replica(0)
  copyTo(replica.log, PLAIN)
  replica.volume.corrupt(`${FIRST}.log`, 70)
  replica.log.truncateTo(2)
  assert.equal(filesOf(replica, '.unreplayed').length, 1)
  replica.kill()
  copyTo(replica.reopen().log, PLAIN)
  assert.deepEqual([committedKeys(replica), filesOf(replica, '.unreplayed')], [['plain'], []])
})

test('the replay after a repair keeps the transaction index of a segment that it cannot read', () => {
  const [damaged, other] = afterDamagedReplay()
  damaged.log.roll(1000)
  for (const batch of [PLAIN, ABORTED, ABORT]) copyTo(damaged.log, batch)
  damaged.volume.corrupt(`${FOLDER}/00000000000000000004.log`, 8)
  assert.ok(damaged.heal(other))
  damaged.examine()
  const firstOffsets = damaged.log.abortedTransactions(0, 7).map(({ firstOffset }) => firstOffset)
  assert.deepEqual([firstOffsets, committedKeys(damaged)], [[2, 5], BEING_REPAIRED])
  // The indexes stay doubtful from where they were.
  assert.deepEqual(filesOf(damaged, '.unreplayed'), ['00000000000000000004.3.unreplayed'])
})

test('a truncation ends before a header that is damaged at any bit of its base offset or length', () => {
  const config = { indexIntervalBytes: 4096 }
  const sound = new Replica(4, config)
  const batchBytes = sound.file().length / 4
  for (let bit = 0; bit < 96; bit++) {
    for (const target of [2, 6]) {
      const replica = new Replica(4, config).restart()
      replica.volume.corrupt(`${FIRST}.log`, batchBytes + (bit >> 3), 1 << (bit & 7))
      replica.log.truncateTo(target)
      assert.deepEqual(
        [replica.log.logEndOffset, replica.file()],
        [2, sound.file().subarray(0, batchBytes)],
        `bit ${bit}, to ${target}`,
      )
    }
  }
})

test('a truncation does not take a length that skips a whole batch for a gap', () => {
  const replica = new Replica(4, { indexIntervalBytes: 4096 }).restart()
  const batchBytes = replica.file().length / 4
  replica.volume.corrupt(`${FIRST}.log`, 11, (batchBytes - 12) ^ (2 * batchBytes - 12))
  replica.log.truncateTo(6)
  assert.equal(replica.log.logEndOffset, 0)
})

test('recovery notices a base offset that has grown in the last batch of a segment', () => {
  const replica = new Replica()
  replica.kill()
  replica.volume.corrupt(`${FIRST}.log`, (replica.file().length / 4) * 3 + 5, 1)
  assert.equal(replica.reopen().log.logEndOffset, 6)
})

test('a search by time does not skip the records behind a damaged header', () => {
  const replica = new Replica(4, { indexIntervalBytes: 4096 })
  replica.restart().volume.corrupt(`${FIRST}.log`, 8)
  assert.equal(replica.log.search(1002), BEING_REPAIRED)
  replica.pass(0)
  assert.ok(replica.suspects.has(replica.segment))
  for (const damage of replica.examine()?.damage ?? []) damage.isLost = true
  assert.deepEqual(replica.log.search(1002), new Rejection('CORRUPT_MESSAGE'))
  assert.ok(replica.heal(undefined))
  assert.deepEqual(replica.log.search(1002), { offset: 4, timestampMs: 1002, leaderEpoch: 1 })
})

test('the cleaner reports damage instead of giving it a new CRC', () => {
  const replica = new Replica(6, COMPACT)
  replica.volume.corrupt(`${FIRST}.log`, replica.file().length - 2, 1)
  assert.equal(replica.clean().state, 'failed')
  replica.pass(0)
  assert.equal(replica.suspects.size, 1)
})

test('new records are sent from their file until they are old, leave the page cache, or another program writes to the file', () => {
  const changes: ((replica: Replica, evict: () => void) => void)[] = [
    (replica) => replica.pass(11 * 60_000),
    (replica) => replica.restart(),
    (_replica, evict) => evict(),
    (replica) => replica.disk.open(`${FIRST}.log`).write([Uint8Array.of(0)], 0),
  ]
  for (const change of changes) {
    const replica = new Replica(2, {}, 'v'.repeat(20_000))
    const isSentFromFile = (isCached = true): boolean => {
      replica.bytes(0)
      for (const file of replica.disk.openFiles) Object.assign(file, { isCached: () => isCached })
      const read = replica.read(0)
      return 'records' in read && read.records.fileRange() !== undefined
    }
    replica.pass(10)
    assert.ok(isSentFromFile())
    change(replica, () => isSentFromFile(false))
    assert.equal(isSentFromFile(), false)
  }
})

test('damage in the active segment is found after a start, and the segment is rolled for its repair', () => {
  const replica = new Replica().restart()
  replica.volume.corrupt(`${FOLDER}/00000000000000000008.log`, 70)
  assert.equal(replica.bytes(8).length, 0)
  replica.pass(0)
  assert.deepEqual(
    Array.from(replica.suspects, ({ baseOffset }) => baseOffset),
    [8],
  )
})

test('neighbours whose base offsets have grown alike are found', () => {
  const [replica, other] = [new Replica(10), new Replica(10)]
  for (const batch of [1, 2])
    replica.volume.corrupt(`${FIRST}.log`, (batch * other.file().length) / 10 + 7, 8)
  assert.equal(replica.bytes(2).length, 0)
  assert.ok(replica.heal(other))
  assert.deepEqual(replica.file(), other.file())
})

test('neighbours whose leader epochs have grown alike are found, also at the end of a segment', () => {
  for (const first of [3, 8]) {
    const [replica, other] = [new Replica(10), new Replica(10)]
    for (const batch of [first, first + 1])
      replica.volume.corrupt(`${FIRST}.log`, (batch * other.file().length) / 10 + 13, 32)
    assert.ok(replica.heal(other))
    assert.deepEqual(replica.file(), other.file())
  }
})

test('a batch is not taken for the successor of a damaged one only because its wrong base offset fits', () => {
  const [replica, other] = [new Replica(10), new Replica(10)]
  const startOf = (batch: number): number => (batch * other.file().length) / 10
  for (const batch of [1, 2]) replica.volume.corrupt(`${FIRST}.log`, startOf(batch) + 70, 1)
  replica.volume.corrupt(`${FIRST}.log`, startOf(3) + 7, 6 ^ 4)
  assert.ok(replica.heal(other))
  assert.deepEqual(replica.file(), other.file())
})

test('a repair that gets only a part of a range keeps a sound batch that the range hides', () => {
  const [replica, other, original] = [new Replica(10), new Replica(10), new Replica(10).file()]
  const startOf = (batch: number): number => (batch * original.length) / 10
  replica.volume.corrupt(`${FIRST}.log`, startOf(1) + 9, 1)
  replica.volume.corrupt(`${FIRST}.log`, startOf(3) + 3, 1)
  other.restart().volume.corrupt(`${FIRST}.log`, startOf(2) + 70, 1)
  for (let attempt = 0; attempt < 2; attempt++) replica.heal(other)
  assert.deepEqual(replica.file(), original)
})

test('retention does not believe the timestamp of a damaged batch', () => {
  const replica = new Replica(4, { retentionMs: 500 })
  const lastStart = (replica.file().length * 3) / 4
  // Both the time index and the newest batch now say 491 instead of 1003.
  replica.volume.corrupt(`${FIRST}.timeindex`, replica.file('.timeindex').length - 6, 2)
  replica.restart().volume.corrupt(`${FIRST}.log`, lastStart + 41, 2)
  assert.equal(replica.examine()?.damage.length, 1)
  assert.equal(replica.log.deleteOldSegments(1100), 0)
})

test('the producer snapshot at the start of a segment survives a loss of power', () => {
  for (let seed = 0; seed < 20; seed++) {
    const replica = new Replica()
    const path = `${FOLDER}/00000000000000000008.snapshot`
    const snapshot = Buffer.from(replica.disk.readFile(path))
    replica.losePower(new Prng(seed))
    assert.deepEqual(Buffer.from(replica.disk.readFile(path)), snapshot)
  }
})

test('a truncation does not take the gaps of a log that is no longer compacted for damage', () => {
  for (let target = 0; target < 24; target += 2) {
    const replica = new Replica(12, { ...COMPACT, indexIntervalBytes: 4096 })
    replica.clean()
    replica.log.updateConfig({ ...replica.config, cleanupPolicy: ['delete'] })
    replica.log.truncateTo(target)
    assert.equal(replica.log.logEndOffset, target)
  }
})

test('the gaps of a log that is no longer compacted are no damage', () => {
  const replica = new Replica(12, COMPACT)
  replica.clean()
  replica.log.updateConfig({ ...replica.config, cleanupPolicy: ['delete'] })
  assert.deepEqual(replica.examine(), SOUND)
  assert.deepEqual(replica.bytes(0), replica.file())
})
