import assert from 'node:assert/strict'
import { test } from 'node:test'

import { DirectSerializer, deserializeRange } from './direct.ts'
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
