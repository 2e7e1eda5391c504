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
