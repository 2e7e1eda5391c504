import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { BufferPool } from './buffer-pool.ts'
import { FrameReader } from './frame-reader.ts'

function framed(body: Uint8Array): Buffer {
  const prefix = Buffer.alloc(4)
  prefix.writeInt32BE(body.byteLength)
  return Buffer.concat([prefix, body])
}

test('the frames do not depend on how the stream is split into chunks', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 12 }),
      fc.array(fc.integer({ min: 1, max: 200 }), { maxLength: 60 }),
      (bodies, cuts) => {
        const stream = Buffer.concat(bodies.map(framed))
        const seen: Buffer[] = []
        const reader = new FrameReader(1000, new BufferPool(), (frame) =>
          seen.push(Buffer.from(frame)),
        )
        let at = 0
        for (const cut of cuts) {
          reader.push(stream.subarray(at, at + cut))
          at += cut
        }
        reader.push(stream.subarray(at))
        assert.equal(reader.rejectedBytes, undefined)
        assert.deepEqual(
          seen,
          bodies.map((body) => Buffer.from(body)),
        )
        assert.equal(reader.midFrame, false)
      },
    ),
  )
})

test('a frame within one chunk is not copied', () => {
  const chunk = Buffer.concat([framed(Buffer.from('abc')), framed(Buffer.from('de'))])
  const seen: Uint8Array[] = []
  new FrameReader(1000, new BufferPool(), (frame) => seen.push(frame)).push(chunk)
  assert.deepEqual(
    seen.map((frame) => [
      frame.buffer === chunk.buffer,
      frame.byteOffset - chunk.byteOffset,
      frame.byteLength,
    ]),
    [
      [true, 4, 3],
      [true, 11, 2],
    ],
  )
})

test('negative and oversized lengths are rejected with their value', () => {
  const countRejected = (bytes: readonly number[]): number | undefined => {
    const reader = new FrameReader(100, new BufferPool(), () => assert.fail())
    reader.push(Uint8Array.from(bytes))
    return reader.rejectedBytes
  }
  assert.equal(countRejected([0xff, 0xff, 0xff, 0xff]), -1)
  assert.equal(countRejected([0, 0, 0, 101]), 101)
  assert.equal(countRejected([0x7f, 0xff, 0xff, 0xff]), 0x7fffffff)
})

test('a receiver that calls hold gets one frame per push, and the rest is not consumed', () => {
  const stream = Buffer.concat([framed(Buffer.from('abc')), framed(Buffer.from('de'))])
  const seen: string[] = []
  const reader: FrameReader = new FrameReader(100, new BufferPool(), (frame) => {
    seen.push(Buffer.from(frame).toString())
    reader.hold()
  })
  assert.equal(reader.push(stream), 7)
  assert.deepEqual(seen, ['abc'])
  assert.equal(reader.push(stream.subarray(7)), 6)
  assert.deepEqual(seen, ['abc', 'de'])
})

test('a frame in several chunks is admitted once, with its whole length', () => {
  const asked: number[] = []
  let isRoom = false
  let frames = 0
  const admit = (bytes: number): boolean => asked.push(bytes) > 0 && isRoom
  const reader = new FrameReader(100, new BufferPool(), () => frames++, admit)
  const stream = framed(Buffer.alloc(50))
  assert.equal(reader.push(stream.subarray(0, 20)), 4, 'the length only')
  isRoom = true
  assert.equal(reader.push(stream.subarray(4, 20)), 16)
  assert.equal(reader.push(stream.subarray(20, 54)), 34)
  assert.deepEqual([asked, frames], [[50, 50], 1])
  reader.push(framed(Buffer.alloc(10)))
  assert.deepEqual([asked.length, frames], [2, 2], 'a frame in one chunk needs no memory')
})

test('memory for a large frame is allocated while its bytes arrive', () => {
  const taken: number[] = []
  class Recording extends BufferPool {
    override take(minBytes: number): Uint8Array {
      taken.push(minBytes)
      return super.take(minBytes)
    }
  }
  const size = 50 * 1024 * 1024
  let frameBytes = 0
  const reader = new FrameReader(size, new Recording(), (frame) => (frameBytes = frame.byteLength))
  const prefix = Buffer.alloc(4)
  prefix.writeInt32BE(size)
  reader.push(prefix)
  reader.push(Buffer.alloc(10))
  assert.deepEqual(taken, [64 * 1024])
  const piece = Buffer.alloc(1024 * 1024)
  for (let sent = 10; sent < size; sent += piece.byteLength)
    reader.push(piece.subarray(0, Math.min(piece.byteLength, size - sent)))
  assert.equal(frameBytes, size)
  assert.ok(taken.length < 8)
})

test('stopping inside the receiver drops the rest of the chunk', () => {
  let frames = 0
  const reader: FrameReader = new FrameReader(100, new BufferPool(), () => {
    frames++
    reader.stop()
  })
  reader.push(Buffer.concat([framed(Buffer.from('a')), framed(Buffer.from('b'))]))
  assert.equal(frames, 1)
})

test('large frames that are read into the lent targets arrive whole', async () => {
  const sizes = fc.array(fc.constantFrom(0, 100, 70_000, 300_000, 2 ** 20, 2 ** 20 + 1), {
    maxLength: 6,
  })
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 10_000, max: 600_000 }), (lengths, readBytes) => {
      const bodies = lengths.map((length) => randomBytes(length))
      const stream = Buffer.concat(bodies.map(framed))
      const seen: Buffer[] = []
      const reader = new FrameReader(2 ** 21, new BufferPool(), (frame) =>
        seen.push(Buffer.from(frame)),
      )
      const shared = Buffer.alloc(readBytes)
      for (let at = 0; at < stream.length;) {
        const target = reader.lendTarget() ?? shared
        const length = stream.copy(target, 0, at, at + readBytes)
        assert.ok(length > 0)
        at += reader.push(target.subarray(0, length))
      }
      assert.ok(
        seen.length === bodies.length && seen.every((frame, index) => frame.equals(bodies[index]!)),
      )
    }),
    { numRuns: 40 },
  )
})

test('a buffer into which the network may still write does not return to the pool', () => {
  const pool = new BufferPool()
  const reader = new FrameReader(2 ** 21, pool, () => assert.fail())
  reader.push(framed(Buffer.alloc(300_000)).subarray(0, 100_004))
  assert.equal(reader.lendTarget()?.byteLength, 200_000)
  reader.stop()
  assert.equal(pool.heldBytes, 0)
})
