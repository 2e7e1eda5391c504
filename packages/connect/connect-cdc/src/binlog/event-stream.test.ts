import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { test } from 'node:test'
import { crc32, zstdCompressSync } from 'node:zlib'
import { EventStream } from './event-stream.ts'
import { EventType } from './format/codes.ts'

const PIECE_BYTES = 50_000

function event(type: number, body: Buffer, hasChecksum = false): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(19), body, Buffer.alloc(hasChecksum ? 4 : 0)])
  bytes.writeUInt8(type, 4)
  bytes.writeUInt32LE(bytes.length, 9)
  if (hasChecksum) bytes.writeUInt32LE(crc32(bytes.subarray(0, -4)), bytes.length - 4)
  return bytes
}

/** A transaction of `count` events of 8 kB, of which `noiseBytes` do not compress. */
function payload(count: number, noiseBytes: number): Buffer {
  const rows = Array.from({ length: count }, (_, at) => {
    const noise = createHash('shake128', { outputLength: noiseBytes }).update(`${at}`).digest()
    return event(30, Buffer.concat([noise], 8000))
  })
  const data = zstdCompressSync(Buffer.concat([...rows, event(EventType.xid, Buffer.alloc(8))]))
  return event(EventType.transactionPayload, Buffer.concat([Buffer.of(2, 1, 0, 0), data]), true)
}

/** Reads up to the commit. Returns for each event how many bytes had not been taken before it. */
async function read(bytes: Buffer, unread: number[] = []): Promise<number[]> {
  const pieces = [{ bytes: event(EventType.formatDescription, Buffer.of(1), true), isLast: true }]
  for (let at = 0; at < bytes.length; at += PIECE_BYTES)
    pieces.push({
      bytes: bytes.subarray(at, at + PIECE_BYTES),
      isLast: at + PIECE_BYTES >= bytes.length,
    })
  const stream = new EventStream({ take: () => Promise.resolve(pieces.splice(0, 1)) }, 1 << 15)
  for await (const batch of stream.batches()) {
    assert.ok(batch.length < 40, `a batch has ${batch.length} events`)
    for (const { type } of batch) {
      if (type === EventType.xid) return unread
      if (type === 30) unread.push(pieces.length * PIECE_BYTES)
    }
  }
  return assert.fail()
}

test('a large payload is taken from the connection no faster than its events are read', async () => {
  const unread = await read(payload(1000, 4000))
  assert.equal(unread.length, 1000)
  assert.ok((unread[500] ?? 0) > 1_500_000, `only ${unread[500]} bytes were left halfway`)
})

test('a small payload that expands a lot comes in small batches', async () => {
  assert.equal((await read(payload(1000, 1))).length, 1000)
})

test('a damaged payload has no commit, and a small one no rows', async () => {
  for (const count of [100, 500]) {
    const [bytes, unread] = [payload(count, 4000), []]
    bytes.writeUInt8(1, 0)
    await assert.rejects(read(bytes, unread), /checksum/)
    assert.equal(unread.length > 0, count === 500)
  }
})
