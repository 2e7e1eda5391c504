import assert from 'node:assert/strict'
import { test } from 'node:test'

import { DirectSerializer, deserializeRange } from './direct.ts'
import type { Serde } from './serde.ts'
import { Serdes } from './serdes.ts'

const context = { topic: 't', isKey: false, headers: [] }

test('the direct paths give the bytes, values and errors of their serdes', () => {
  const strings = new DirectSerializer(Serdes.string)
  for (const character of ['a', '\0', '\u0080', 'é', 'Ā', '€', '😀', '\ud800'])
    for (const length of [0, 1, 20, 21, 341, 342, 1024]) {
      const bytes = Serdes.string.serialize(character.repeat(length), context)
      assert.deepEqual(strings.serialize(character.repeat(length), context), bytes)
      assert.equal(
        deserializeRange(
          Serdes.string,
          Buffer.concat([Buffer.of(1), bytes, Buffer.of(2)]),
          1,
          1 + bytes.length,
          context,
        ),
        bytes.toString(),
      )
    }
  const longs = new DirectSerializer(Serdes.long)
  for (const value of [0, -1, 2 ** 40])
    assert.deepEqual(longs.serialize(value, context), Serdes.long.serialize(value, context))
  assert.throws(() => longs.serialize(1.5, context), /cannot serialize the number 1.5/)
  assert.throws(() => strings.serialize(1 as never, context), /cannot serialize the number 1/)
})

test('a serde with direct methods gets the range, and memory that is used again', () => {
  const serde: Serde<number> = {
    serialize: () => assert.fail('serializeInto is there'),
    deserialize: () => assert.fail('deserializeRange is there'),
    serializeInto: (value, memory) => memory.take(1).fill(value),
    deserializeRange: (bytes, start, end) => bytes.readUIntBE(start, end - start),
  }
  assert.equal(deserializeRange(serde, Buffer.of(9, 1, 2, 9), 1, 3, context), 0x0102)
  const serializer = new DirectSerializer(serde)
  const first = serializer.serialize(1, context)
  assert.equal(serializer.serialize(2, context), first)
  assert.deepEqual(first, Buffer.of(2))
})

test('bytes that are not UTF-8 pass through a string unchanged, and are no JSON', () => {
  const strings = new DirectSerializer(Serdes.string)
  for (const hex of ['ff', 'c3a9e9', 'eda080', 'efbfbd80', 'f09f9280f09f92', 'c080'.repeat(20)]) {
    const bytes = Buffer.from(hex, 'hex')
    const value = deserializeRange(Serdes.string, bytes, 0, bytes.length, context)
    assert.equal(value, Serdes.string.deserialize(bytes, context))
    for (const serializer of [strings, Serdes.string])
      assert.equal(serializer.serialize(value, context).toString('hex'), hex)
  }
  assert.equal(Serdes.string.deserialize(Buffer.from('c3a9e9', 'hex'), context), 'é\udce9')
  assert.throws(() => Serdes.json().deserialize(Buffer.from('"é"', 'latin1'), context), /UTF-8/)
})
