import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { test } from 'node:test'
import * as fc from 'fast-check'
import pg from 'pg'
import { installRowDecoder } from './postgresql-rows.ts'

const int32 = (value: number): Buffer => Buffer.from(Int32Array.of(value).buffer).swap32()
const message = (type: string, body: Buffer): Buffer =>
  Buffer.concat([Buffer.from(type), int32(4 + body.length), body])

function dataRow(cells: readonly (string | null)[]): Buffer {
  const parts = cells.flatMap((cell) =>
    cell === null ? int32(-1) : [int32(Buffer.byteLength(cell)), Buffer.from(cell)],
  )
  return message('D', Buffer.concat([Buffer.of(0, cells.length), ...parts]))
}

test('the driver gets rows and other messages in their order, wherever the chunks end', async () => {
  const cell = fc.oneof(
    fc.constant(null),
    fc.string(),
    fc.string({ unit: 'grapheme' }),
    fc
      .tuple(fc.nat(200), fc.constantFrom('', 'é'))
      .map(([length, last]) => 'x'.repeat(length) + last),
  )
  const sent = fc.array(fc.oneof(fc.array(cell), fc.constant('FETCH 1')), { size: 'medium' })
  const chunkSizes = fc.array(
    fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 9000 })),
    { minLength: 1 },
  )
  await fc.assert(
    fc.property(sent, chunkSizes, (expected, sizes) => {
      const [connection, socket, received] = [
        new pg.Connection(),
        new EventEmitter(),
        [] as unknown[],
      ]
      installRowDecoder(connection)
      Reflect.apply(Reflect.get(connection, 'attachListeners'), connection, [socket])
      connection
        .on('dataRow', ({ fields }) => received.push(fields))
        .on('commandComplete', ({ text }) => received.push(text))
      const bytes = Buffer.concat(
        expected.map((reply) =>
          typeof reply === 'string' ? message('C', Buffer.from(`${reply}\0`)) : dataRow(reply),
        ),
      )
      for (let at = 0, turn = 0; at < bytes.length; turn++)
        socket.emit('data', bytes.subarray(at, (at += sizes[turn % sizes.length]!)))
      assert.deepEqual(received, expected)
    }),
  )
})
