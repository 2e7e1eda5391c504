import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildSegments, parseEpochs, segment } from '../../test/remote-segments.ts'
import { planExpiry } from './expiry.ts'
import type { ExpiryInput } from './expiry.ts'
import { History } from './history.ts'
import { restoredEpochs } from './lineage.ts'
import type { RemoteSegment } from './segment.ts'

/**
 * The leader of epoch 0 copied a, b and c. The leader of epoch 2 had only 15 of its records, and
 * copied d.
 */
const [a, b, c, d] = [
  segment('a', '0@0', 9),
  segment('b', '0@10', 19),
  segment('c', '0@20', 29),
  segment('d', '0@12 2@15', 24),
]
const piecesOf = ({ pieces }: History): string =>
  pieces.map((piece) => `${piece.segment.id}:${piece.from}-${piece.to}`).join(' ')

test('a log reads only what it has in common with a segment', () => {
  assert.equal(piecesOf(new History([a, b, d, c], parseEpochs('0@0'))), 'a:0-9 b:10-19 c:20-29')
  const history = new History([a, b, d, c], parseEpochs('0@0 2@15'))
  assert.deepEqual([piecesOf(history), history.foreign], ['a:0-9 b:10-14 d:15-24', [c]])
  assert.deepEqual(
    [14, 15, 25].map((offset) => history.pieceAt(offset)?.segment.id),
    ['b', 'd', undefined],
  )
})

test('only segments that belong to the log up to their end, without a gap, allow local deletion', () => {
  const highest = (
    copied: RemoteSegment[],
    epochs: string,
    localLogStartOffset: number,
    logEndOffset: number,
  ): number =>
    new History(copied, parseEpochs(epochs)).highestOffset({ localLogStartOffset, logEndOffset })
  assert.equal(highest([a, b, c], '0@0', 0, 30), 29)
  assert.equal(highest([a, b, c], '0@0', 0, 15), 9)
  assert.equal(highest([a, c], '0@0', 0, 30), 9)
  assert.equal(highest([a, b, d, c], '0@0 2@15', 0, 30), 9)
  assert.equal(highest([a, b, d, c], '0@0 2@15', 12, 30), 24)
})

test('the start of a log moves past deleted segments, but not past those whose epochs are lost', () => {
  const log = { logStartOffset: 0, localLogStartOffset: 30 }
  assert.equal(new History([c], parseEpochs('0@0')).startOffset(log), 20)
  assert.equal(new History([], parseEpochs('0@0')).startOffset(log), 30)
  assert.equal(new History([a, b, c], parseEpochs('5@30')).startOffset(log), 0)
  assert.deepEqual(
    restoredEpochs(parseEpochs('2@20 5@30'), 3, [a, b, d, c]),
    parseEpochs('0@3 2@15 5@30'),
  )
  assert.equal(restoredEpochs(parseEpochs('5@40'), 0, [a, b, c]), undefined)
})

test('restored epochs leave out those that an unclean election has discarded', () => {
  const discarded = segment('lost', '1@0 2@8', 19)
  const kept = segment('kept', '1@0 3@12', 15)
  assert.deepEqual(
    restoredEpochs(parseEpochs('3@16'), 0, [discarded, kept]),
    parseEpochs('1@0 3@12'),
  )
})

test('a copy that was given up cannot be finished', () => {
  const segments = buildSegments(
    [a, 'copied'],
    [b, 'deleting', 'copied'],
    [c, 'copied', 'deleting', 'deleted'],
    [a],
  )
  assert.deepEqual([segments.copied, segments.stateOf('b'), segments.count], [[a], 'deleting', 2])
})

test('the leader deletes by size, time and start offset, and failed copies only when they are replaced', () => {
  const [failed, running, ofSuccessor] = [
    segment('failed', '2@25', 29),
    segment('running', '2@25', 29),
    segment('other', '2@25', 29, 2),
  ]
  const later = segment('later', '7@5', 8)
  const segments = buildSegments(
    [a, 'copied'],
    [b, 'copied'],
    [c, 'copied'],
    [d, 'copied'],
    [later, 'copied'],
    [failed],
    [running],
    [ofSuccessor],
  )
  const plan = (more: Partial<ExpiryInput>): string => {
    const history = new History(segments.copied, parseEpochs('0@0 2@15'))
    const leader = {
      logStartOffset: 0,
      highWatermark: 30,
      highestOffset: 24,
      uncopiedBytes: 50,
      leaderEpoch: 2,
      copyingId: 'running',
    }
    const { logStartOffset, doomed } = planExpiry({
      segments,
      history,
      limits: { bytes: -1, ms: -1 },
      nowMs: 100,
      ...leader,
      ...more,
    })
    return [logStartOffset, ...doomed.map(({ id }) => id)].join(' ')
  }
  assert.equal(plan({}), '0')
  assert.equal(plan({ highestOffset: 29 }), '0 failed other')
  assert.equal(plan({ limits: { bytes: 201, ms: -1 } }), '0')
  assert.equal(plan({ limits: { bytes: 200, ms: -1 } }), '10 a')
  assert.equal(plan({ logStartOffset: 20 }), '20 a b')
  assert.equal(plan({ limits: { bytes: -1, ms: 70 } }), '25 a b d c')
})

test('a replaced leader leaves the copy of records that it never had, of whatever epoch', () => {
  // The leader of epoch 2 had 15 records. Its predecessor, which had 20, leads again and copies b.
  const segments = buildSegments([a, 'copied'], [d, 'copied'], [b], [segment('same', '0@10', 14)])
  const doomedFrom = (logStartOffset: number): string[] =>
    planExpiry({
      segments,
      history: new History(segments.copied, parseEpochs('0@0 2@15')),
      limits: { bytes: -1, ms: -1 },
      logStartOffset,
      highWatermark: 30,
      highestOffset: 24,
      uncopiedBytes: 50,
      leaderEpoch: 2,
      copyingId: undefined,
      nowMs: 100,
    }).doomed.map(({ id }) => id)
  assert.deepEqual(doomedFrom(0), ['same'])
  assert.deepEqual(doomedFrom(20), ['a', 'b', 'same'])
})

test('each offset is read from one segment, also if only one record of it is left', () => {
  const copied = [a, segment('same', '0@0', 9), segment('next', '0@5', 10), c]
  const history = new History(copied, parseEpochs('0@0'))
  assert.equal(piecesOf(history), 'a:0-9 next:10-10 c:20-29')
  assert.deepEqual(
    [0, 9, 10, 11, 19, 20, 29, 30].map((offset) => history.pieceAt(offset)?.segment.id),
    ['a', 'a', 'next', undefined, undefined, 'c', 'c', undefined],
  )
})

test('a segment that has only the record at offset 0 in common with the log is not foreign', () => {
  const history = new History([a], parseEpochs('0@0 1@1'))
  assert.deepEqual([piecesOf(history), history.foreign], ['a:0-0', []])
})

test('a history is current until its segments or epochs change', () => {
  const [copied, epochs] = [[a, b], parseEpochs('0@0 2@15')]
  const history = new History(copied, epochs)
  assert.equal(history.isOf(copied, [...epochs]), true)
  assert.equal(history.isOf([a], epochs), false)
  assert.equal(history.isOf(copied, epochs.slice(0, 1)), false)
  // The log changes its list in place.
  epochs.splice(1, 1, ...parseEpochs('3@15'))
  assert.equal(history.isOf(copied, epochs), false)
})

test('a copy allows local deletion only once the replica has its last record', () => {
  const history = new History([a, b], parseEpochs('0@0'))
  assert.deepEqual(
    [19, 20].map((logEndOffset) => history.highestOffset({ localLogStartOffset: 0, logEndOffset })),
    [9, 19],
  )
})

test('a segment of an unknown epoch holds the start of the log only if it ends between that start and the first epoch', () => {
  const startWith = (endOffset: number): number =>
    new History([segment('unknown', '0@0', endOffset)], parseEpochs('5@20')).startOffset({
      logStartOffset: 10,
      localLogStartOffset: 30,
    })
  assert.deepEqual([9, 10, 19, 20].map(startWith), [30, 10, 10, 30])
})
