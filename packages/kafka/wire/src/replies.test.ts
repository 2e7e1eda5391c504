import assert from 'node:assert/strict'
import { test } from 'node:test'
import { appendReplies, singleReply } from './replies.ts'
import { request, server } from './testdata/server.ts'

test('replies that are written together keep their order, their size and each release', () => {
  const { connection, received } = server()
  connection.data(Buffer.concat([request(1), request(2)]))
  const released: number[] = []
  const [first, second] = received.map((served) => {
    const id = served.correlationId
    return singleReply(served, [Buffer.alloc(id, id)], () => released.push(id))
  })
  assert.ok(first !== undefined && second !== undefined)
  appendReplies(first, second)
  for (const release of first.released) release()
  assert.deepEqual(first.requests, received)
  assert.deepEqual(first.chunks, [Buffer.of(1), Buffer.of(2, 2)])
  assert.deepEqual([first.byteLength, released], [3, [1, 2]])
})
