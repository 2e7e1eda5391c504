import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { InvalidValueError } from '@samsa/values/errors'
import { compileDecoder, compileEncoder, parseSchema } from '../index.ts'

const RANGES = [
  { types: ['int32', 'sint32', 'sfixed32'], min: -(2n ** 31n), max: 2n ** 31n - 1n },
  { types: ['uint32', 'fixed32'], min: 0n, max: 2n ** 32n - 1n },
  { types: ['int64', 'sint64', 'sfixed64'], min: -(2n ** 63n), max: 2n ** 63n - 1n },
  { types: ['uint64', 'fixed64'], min: 0n, max: 2n ** 64n - 1n },
] as const

for (const { types, min, max } of RANGES)
  for (const type of types)
    test(`${type} has the bytes of protobuf-es up to its limits, and is rejected beyond them`, () => {
      const schema = parseSchema({
        type: 'PROTOBUF',
        text: `syntax = "proto3"; message M { optional ${type} one = 1; repeated ${type} many = 2; }`,
      })
      const encoder = compileEncoder(schema)
      const decode = compileDecoder(schema)
      const isLong = type.endsWith('64')
      const valueOf = (number: bigint) => (isLong ? number : Number(number))
      const fixed = isLong ? WireType.Bit64 : WireType.Bit32
      for (const one of [min, min + 1n, max / 2n + 1n, max].map(valueOf)) {
        const writer = new BinaryWriter()
        writer.tag(1, type.includes('fixed') ? fixed : WireType.Varint)
        writer[type](one as number)
        writer.tag(2, WireType.LengthDelimited).fork()
        writer[type](one as number)
        const bytes = Buffer.from(writer.join().finish())
        assert.deepEqual(encoder.encode({ one, many: [one] }), bytes)
        // The first byte is the index of the message.
        assert.deepEqual(decode(Buffer.of(0, ...bytes), 0), { one, many: [one] })
      }
      for (const one of [min - 1n, max + 1n].map(valueOf))
        for (const message of [{ one, many: [] }, { many: [one] }])
          assert.throws(() => encoder.encode(message), InvalidValueError)
    })
