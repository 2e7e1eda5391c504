import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ReadHeat } from './read-heat.ts'

test('recently written bytes are hot until a gigabyte came after them, or until a read of them stalls', () => {
  const written = { total: 0 }
  const first = new ReadHeat(written)
  const second = new ReadHeat(written)
  assert.equal(first.isHot(0), false)
  first.wrote(0, 100)
  assert.equal(first.isHot(0), true)
  written.total = 2 ** 30
  second.wrote(0, 100)
  assert.deepEqual([first.isHot(0), second.isHot(0)], [false, true])
  second.readNow(50)
  assert.equal(second.isHot(0), false)
})

test('fast reads in a row make a segment hot, one stall cold again', () => {
  const heat = new ReadHeat({ total: 0 })
  for (let read = 0; read < 7; read++) heat.readCold(0.1)
  heat.readCold(1)
  for (let read = 0; read < 7; read++) heat.readCold(0.1)
  assert.equal(heat.isHot(0), false)
  heat.readCold(0.1)
  assert.equal(heat.isHot(0), true)
  heat.readNow(0.2)
  assert.equal(heat.isHot(0), true)
  heat.readNow(4)
  assert.equal(heat.isHot(0), false)
})

test('the beginning of a segment that is still written gets cold', () => {
  const written = { total: 0 }
  const heat = new ReadHeat(written)
  for (let position = 0; position < 400; position += 100) {
    heat.wrote(position, 100)
    written.total += 2 ** 28
  }
  assert.deepEqual([heat.isHot(0), heat.isHot(300)], [false, true])
})

test('a long stall makes all earlier writes of the node cold, and no later ones', () => {
  const written = { total: 0 }
  const [first, second] = [new ReadHeat(written), new ReadHeat(written)]
  for (const heat of [first, second]) heat.wrote(0, 100)
  first.readNow(50)
  second.wrote(100, 100)
  assert.deepEqual([second.isHot(0), second.isHot(100)], [false, true])
})

test('after a long read the device counts as being read, until many reads were quick', () => {
  const heat = new ReadHeat({ total: 0 })
  heat.readCold(50)
  for (let read = 0; read < 31; read++) heat.readCold(2)
  assert.equal(heat.isLoading, true)
  heat.readCold(2)
  assert.equal(heat.isLoading, false)
})

test('what a segment got in the last gigabyte stays hot when more is written to it', () => {
  const written = { total: 0 }
  const heat = new ReadHeat(written)
  heat.wrote(100, 100)
  written.total = 2 ** 29
  heat.wrote(200, 100)
  const hot = (): boolean[] => [99, 100, 200].map((position) => heat.isHot(position))
  written.total = 2 ** 30 - 1
  assert.deepEqual(hot(), [false, true, true])
  written.total = 2 ** 30
  assert.deepEqual(hot(), [false, false, true])
})

test('a batch that is written again after a truncation leaves the earlier ones hot', () => {
  const written = { total: 0 }
  const heat = new ReadHeat(written)
  heat.wrote(0, 100)
  written.total = 2 ** 29
  heat.wrote(100, 100)
  heat.wrote(100, 100)
  assert.equal(heat.isHot(0), true)
})

test('each stall of a segment that fast reads made hot doubles the reads that it takes', () => {
  const heat = new ReadHeat({ total: 0 })
  const needed = Array.from({ length: 9 }, () => {
    let reads = 0
    for (; !heat.isHot(0); reads++) heat.readCold(0.1)
    heat.readNow(4)
    return reads
  })
  assert.deepEqual(needed, [8, 16, 32, 64, 128, 256, 512, 1024, 1024])
})

test('from 20 ms on, a synchronous read shows that the device is read and the cache was emptied', () => {
  for (const [durationMs, isLong] of [
    [19, false],
    [20, true],
  ] as const) {
    const written = { total: 0 }
    const [read, other] = [new ReadHeat(written), new ReadHeat(written)]
    other.wrote(0, 100)
    read.readNow(durationMs)
    assert.deepEqual([read.isLoading, other.isHot(0)], [isLong, !isLong])
  }
})
