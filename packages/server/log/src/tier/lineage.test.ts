import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseEpochs, segment } from '../../test/remote-segments.ts'
import { commonEndWith, restoredEpochs } from './lineage.ts'

test('a segment and a log are the same up to the last offset at which they have the same epoch', () => {
  const remote = segment('remote', '1@10 2@15 3@15 4@16', 19)
  const cases = [
    ['1@0 3@15 4@16', 19],
    ['1@0 3@15 5@16', 15],
    ['1@0 2@15', 14],
    ['1@0 5@11', 10],
    ['1@0 5@10', -1],
    ['4@19', 19],
    ['4@20', -1],
  ] as const
  for (const [epochs, commonEnd] of cases)
    assert.equal(commonEndWith(parseEpochs(epochs))(remote), commonEnd, epochs)
})

test('lost epochs are restored from adjoining segments, back to the log start offset', () => {
  const segments = [segment('a', '0@0', 9), segment('b', '1@10', 19), segment('c', '2@20', 29)]
  const restored = (epochs: string, logStartOffset: number) =>
    restoredEpochs(parseEpochs(epochs), logStartOffset, segments)
  assert.deepEqual(restored('3@30', 0), parseEpochs('0@0 1@10 2@20 3@30'))
  assert.deepEqual(restored('3@30', 10), parseEpochs('1@10 2@20 3@30'))
  assert.deepEqual(restored('2@25', 19), parseEpochs('1@19 2@20'))
  assert.equal(restored('3@30', 30), undefined)
  assert.equal(restored('3@31', 0), undefined)
})

test('a discarded epoch is not restored, although it begins at the same offset as its successor', () => {
  const segments = [segment('a', '0@0', 9), segment('discarded', '1@10', 19)]
  assert.deepEqual(restoredEpochs(parseEpochs('2@10'), 0, segments), parseEpochs('0@0 2@10'))
})

test('the segment in which an epoch begins shows which history it continues', () => {
  const segments = [segment('discarded', '1@0 2@8', 19), segment('kept', '1@0 3@12', 15)]
  assert.deepEqual(restoredEpochs(parseEpochs('3@12'), 0, segments), parseEpochs('1@0 3@12'))
})
