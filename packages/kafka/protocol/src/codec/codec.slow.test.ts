import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { MessageSchema } from '../schema/message.ts'
import { MetadataRequest } from '../messages/003-metadata.ts'
import { OffsetCommitRequest } from '../messages/008-offset-commit.ts'
import { OffsetFetchRequest } from '../messages/009-offset-fetch.ts'
import { buildPlan } from '../schema/plan.ts'
import { listVersions } from '../schema/versions.ts'
import { arbitraryInput } from '../testing/arbitrary.ts'
import { schemas } from '../testing/schemas.ts'
import { compileEncoder } from './compiler-encode.ts'
import { decodeInSteps, decodeMessage, decodeMessageAt, encodeMessage } from './codec.ts'
import { interpretDecode } from './interpreter-decode.ts'
import { interpretEncode } from './interpreter-encode.ts'
import { ELEMENTS_A_STEP } from './limits.ts'
import { ProtocolError } from './protocol-error.ts'
import { writer } from './writer.ts'

const RUNS = 8

function interpreted(schema: MessageSchema, version: number, input: unknown): Buffer {
  interpretEncode(schema, version, input)
  return Buffer.concat(writer.finish())
}

/**
 * The same bytes in the middle of others, so that a decoder that leaves its own finds something.
 */
function surrounded(bytes: Uint8Array): Uint8Array {
  const wide = Buffer.alloc(bytes.length + 64, 0x41)
  wide.set(bytes, 32)
  return wide.subarray(32, 32 + bytes.length)
}

test('compiled and interpreted codecs agree on every message at every version', async () => {
  assert.equal(schemas.length, 279)
  for (const schema of schemas) {
    for (const version of listVersions(schema)) {
      const plan = buildPlan(schema, version)
      // Not through encodeMessage, which would let the interpreter step in.
      const encoder = compileEncoder(plan)
      const property = fc.property(arbitraryInput(plan), (input) => {
        encoder(writer, input)
        const encoded = Buffer.concat(writer.finish())
        assert.deepEqual(encoded, interpreted(schema, version, input), `${schema.name} v${version}`)
        const { message, end } = decodeMessageAt(schema, version, surrounded(encoded))
        assert.equal(end, encoded.length)
        assert.deepEqual(message, interpretDecode(schema, version, encoded, 0).value)
        assert.deepEqual(
          runToEnd(decodeInSteps(schema, version, surrounded(encoded))).value,
          message,
        )
        assert.deepEqual(Buffer.concat(encodeMessage(schema, version, message)), encoded)
      })
      await fc.assert(property, { numRuns: RUNS })
    }
  }
})

test('malformed bytes raise nothing but ProtocolError, and both decoders reject the same', async () => {
  for (const schema of schemas) {
    for (const version of listVersions(schema)) {
      const input = arbitraryInput(buildPlan(schema, version))
      const flips = fc.array(fc.tuple(fc.nat(), fc.constantFrom(0, 1, 2, 0x7f, 0x80, 0xff)), {
        maxLength: 3,
      })
      const property = fc.property(
        input,
        fc.double({ min: 0, max: 1, noNaN: true }),
        flips,
        (value, cut, bytes) => {
          const encoded = interpreted(schema, version, value)
          for (const [at, byte] of bytes)
            if (encoded.length > 0) encoded[at % encoded.length] = byte
          const damaged = surrounded(encoded.subarray(0, Math.ceil(encoded.length * cut)))
          const expected = outcome(() => interpretDecode(schema, version, damaged, 0).value)
          assert.deepEqual(
            outcome(() => decodeMessageAt(schema, version, damaged).message),
            expected,
          )
          const inSteps = outcome(() => runToEnd(decodeInSteps(schema, version, damaged)).value)
          // After the first step, an error has a count in place of the field's path.
          if (typeof inSteps === 'string' && /malformed after \d+ elements$/.test(inSteps))
            assert.equal(typeof expected, 'string')
          else assert.deepEqual(inSteps, expected)
        },
      )
      await fc.assert(property, { numRuns: RUNS })
    }
  }
})

function outcome(decode: () => unknown): unknown {
  try {
    return decode()
  } catch (error) {
    if (error instanceof ProtocolError) return error.message
    throw error
  }
}

/** The result of the steps, and the number of pauses. */
function runToEnd<T>(steps: Iterator<void, T>): { readonly value: T; readonly pauses: number } {
  for (let pauses = 0; ; pauses++) {
    const step = steps.next()
    if (step.done === true) return { value: step.value, pauses }
  }
}

/** A commit of so many offsets of so many topics. */
function buildCommit(topics: number, partitions: number): Buffer {
  const list = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: 2 ** 40,
    committedMetadata: 'm',
  }))
  const input = {
    groupId: 'g',
    topics: Array.from({ length: topics }, (_, at) => ({ name: `topic-${at}`, partitions: list })),
  }
  return Buffer.concat(encodeMessage(OffsetCommitRequest, 9, input))
}

test('a long message is decoded in steps, with any shape of lists', () => {
  for (const [topics, partitions] of [
    [1, 20_000],
    [20_000, 0],
    [100, 200],
  ] as const) {
    const bytes = buildCommit(topics, partitions)
    const { value, pauses } = runToEnd(decodeInSteps(OffsetCommitRequest, 9, bytes))
    assert.equal(pauses, Math.floor((topics + topics * partitions) / ELEMENTS_A_STEP))
    assert.deepEqual(value, decodeMessage(OffsetCommitRequest, 9, bytes))
  }
  // No topics, and ten thousand tagged fields that no version knows.
  const tagged = Buffer.concat([
    Buffer.from([1, 0, 0, 0x90, 0x4e]),
    Buffer.alloc(2 * 10_000, Uint8Array.of(100, 0)),
  ])
  assert.equal(runToEnd(decodeInSteps(MetadataRequest, 12, tagged)).pauses, 5)
})

test('a long message that ends early is rejected without reading it again from the start', () => {
  const bytes = buildCommit(1, 20_000)
  assert.throws(() => runToEnd(decodeInSteps(OffsetCommitRequest, 9, bytes.subarray(0, -1))), {
    name: 'ProtocolError',
    message: 'OffsetCommitRequest v9: malformed after 20000 elements',
  })
})

test('all lists of a message together have a bound', () => {
  const many = Array.from({ length: 700_000 }, () => 0)
  const input = {
    groupId: 'g',
    topics: ['a', 'b', 'c'].map((name) => ({ name, partitionIndexes: many })),
  }
  const bytes = Buffer.concat(encodeMessage(OffsetFetchRequest, 7, input))
  assert.throws(() => runToEnd(decodeInSteps(OffsetFetchRequest, 7, bytes)), {
    name: 'ProtocolError',
    message: 'OffsetFetchRequest v7: more than 2000000 elements in all lists together',
  })
})
