import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import * as v from 'valibot'
import { z } from 'zod'
import { printPath, toJsonForm } from './plain-data.ts'
import { Validator } from './validator.ts'
import type { StandardSchema } from './validator.ts'

function topicOf(schema: StandardSchema<unknown, unknown>) {
  const validator = new Validator(schema, {
    isJson: true,
    carry: (input) => toJsonForm(input),
    createError: (reason, path) => new RangeError(`${printPath(path)}: ${reason}`),
  })
  const write = (value: unknown) => JSON.parse(JSON.stringify(validator.complete(value).carried))
  return { validator, write, pass: (value: unknown) => validator.read(write(value)) }
}

const cents = z.number().transform((amount) => amount / 100)
const euros = z.codec(z.int(), z.number(), {
  decode: (amount) => amount / 100,
  encode: (amount) => Math.round(amount * 100),
})
const date = z.iso.datetime().transform((text) => new Date(text))
const STATES: Record<string, string> = { A: 'active', B: 'blocked' }
const TIME = '2030-05-01T12:00:00.000Z'

const counts = fc.oneof(fc.integer(), fc.nat(9999), fc.integer({ min: -3, max: 3 }))
const hundreds = fc.oneof(
  counts,
  counts.map((count) => count * 100),
)
const words = fc.string()
const times = fc.integer().map((seconds) => new Date(seconds * 1000).toISOString())
const codes = fc.constantFrom('A', 'B')

type Topic = ReturnType<typeof topicOf>
/** Fields with the content of their records. */
type Fields = Record<string, readonly [z.ZodType, fc.Arbitrary<unknown>]>

const codecs: Fields = {
  codec: [euros, hundreds],
  'codec of strings': [
    z.codec(z.string(), z.string(), { decode: decodeURIComponent, encode: encodeURIComponent }),
    fc.oneof(words, words.map(encodeURIComponent)).map(encodeURIComponent),
  ],
}
const harmless: Fields = {
  plain: [z.string(), words],
  trim: [z.string().transform((text) => text.trim()), words],
  'lower case': [z.string().toLowerCase(), words],
  digits: [z.string().transform((text) => text.replaceAll(/\D/g, '')), words],
  round: [z.number().transform((amount) => Math.round(amount) + 0), counts.map((n) => n / 7)],
  limit: [z.number().transform((count) => Math.min(count, 100)), counts],
  sort: [z.array(z.string()).transform((all) => [...new Set(all)].sort()), fc.array(words)],
  date: [date, times],
  coercion: [z.coerce.number(), counts.map(String)],
  flag: [z.stringbool(), fc.constantFrom('yes', 'no')],
  default: [z.string().default('EUR'), fc.option(words, { nil: undefined })],
}
const convertible: Fields = {
  length: [z.string().transform((text) => text.length), words],
  enum: [z.enum(['A', 'B']).transform((code) => STATES[code]), codes],
  set: [z.array(z.string()).transform((all) => new Set(all)), fc.array(words)],
}
const ambiguous: Fields = {
  division: [cents, hundreds],
  'division of integers': [z.int().transform((amount) => amount / 100), hundreds],
  'whole seconds': [z.number().transform((ms) => Math.floor(ms / 1000)), counts],
  'begun seconds': [z.number().transform((ms) => Math.ceil(ms / 1000) + 0), counts],
  'rounded division': [z.number().transform((amount) => Math.round(amount) / 100), counts],
  countdown: [z.number().transform((left) => Math.max(0, left - 1)), counts],
  negation: [z.boolean().transform((flag) => !flag), fc.boolean()],
  'loose flag': [z.unknown().transform((text) => text === 'A'), codes],
  prefix: [z.string().transform((id) => `id-${id}`), words],
  base64: [
    z.base64().transform((text) => atob(text)),
    fc.oneof(words, fc.base64String()).map(btoa),
  ],
  lookup: [z.string().transform((code) => STATES[code] ?? 'unknown'), codes],
  fallback: [z.string().transform(Number).nullable().catch(null), counts.map(String)],
  renaming: [
    z.object({ old: z.int().optional() }).transform(({ old }) => ({ now: old })),
    fc.record({ old: counts }),
  ],
}

/** Checks records with some of the fields, at several depths. */
async function forRecords(
  fields: Fields,
  check: (topic: Topic, input: unknown) => void,
): Promise<void> {
  const pick = <At extends 0 | 1>(names: string[], at: At) =>
    Object.fromEntries(names.map((name) => [name, fields[name]![at]]))
  const records = fc
    .subarray(Object.keys(fields), { minLength: 1, maxLength: 2 })
    .chain((names) => {
      const content = fc.record(pick(names, 1))
      const record = fc.record({ one: content, many: fc.array(content, { maxLength: 2 }) })
      return fc.tuple(fc.constant(names), record)
    })
  const property = fc.property(records, ([names, record]) => {
    const item = z.object(pick(names, 0))
    const topic = topicOf(z.object({ one: item.optional(), many: z.array(item) }))
    check(topic, JSON.parse(JSON.stringify(record)))
  })
  await fc.assert(property, { seed: 1, numRuns: 100 })
}

test('a copy of a received value arrives as that value, or is refused', async () => {
  await forRecords({ ...convertible, ...ambiguous }, ({ validator, pass }, input) => {
    const received = validator.parse(input)
    assert.deepEqual(pass(received), received)
    try {
      assert.deepEqual(pass(structuredClone(received)), received)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
  })
})

test('no copy is refused for a codec or a transform that only tidies', async () => {
  await forRecords({ ...codecs, ...harmless }, ({ validator, pass }, input) => {
    const received = validator.parse(input)
    assert.deepEqual(pass(structuredClone(received)), received)
  })
})

test('no input is refused for a transform that converts a type or tidies', async () => {
  await forRecords({ ...harmless, ...convertible }, ({ validator, pass }, input) => {
    assert.deepEqual(pass(input), validator.read(input))
  })
})

test('a one-way transform takes its input until the process has read with it', () => {
  const inZod = z.object({ amount: cents })
  const asFunction = Object.assign(() => {}, {
    '~standard': z.object({ amount: cents })['~standard'],
  })
  for (const schema of [inZod, asFunction]) {
    assert.deepEqual(topicOf(schema).write({ amount: 3000 }), { amount: 3000 })
    const copy = structuredClone(topicOf(schema).validator.parse({ amount: 3000 }))
    assert.throws(() => topicOf(schema).write(copy), /\$\.amount: .* 30 as 0\.3/)
  }
})

test('the error names the field, in any library and container', () => {
  class Payment {
    amount = 30
  }
  const inValibot = v.pipe(
    v.number(),
    v.transform((amount) => amount / 100),
  )
  for (const [schema, value, message] of [
    [v.object({ sums: v.array(inValibot) }), { sums: [0, 30] }, '$.sums[1]: * 30 as 0.3.'],
    [cents, 30, '$: * 30 as 0.3.'],
    [z.object({ amount: cents }), new Payment(), '$.amount: * 30 as 0.3.'],
    [z.set(cents), new Set([30]), '$: * [30] as [0.3].'],
    [z.object({ amount: euros }), { amount: 0.299 }, '$.amount: * 0.299 as 0.3.'],
    [z.object({ count: z.int().catch(0) }), { count: 1.5 }, '$.count: * 1.5 as 0.'],
    [z.object({ amount: euros, to: z.email() }), { amount: 29.9, to: 'x' }, '$.to: Invalid'],
    [z.object({ note: z.string() }), { note: new Date(0) }, '$.note: Invalid'],
  ] as const) {
    const start = message.replace('*', 'the validator would read')
    topicOf(schema).validator.remember(undefined, undefined)
    assert.throws(
      () => topicOf(schema).write(value),
      (error: Error) => error.message.startsWith(start) || assert.fail(error.message),
    )
  }
})

test('a codec runs backwards beside a default, a one-way transform and an unknown property', () => {
  const { write } = topicOf(z.object({ amount: euros, at: date, tip: euros.default(1) }))
  for (const at of [TIME, new Date(TIME)]) {
    const { tip: _tip, ...record } = write({ amount: 30, at, note: 'n' })
    assert.deepEqual(record, { amount: 3000, at: TIME, note: 'n' })
  }
})

test('a validator of another library is two-way if it has a method `encode`', () => {
  const schema = v.pipe(
    v.number(),
    v.transform((amount) => amount / 100),
  )
  const encode = (amount: number) => Math.round(amount * 100)
  assert.equal(topicOf(Object.assign(schema, { encode })).write(29.9), 2990)
})

test('a validator whose getter `encode` throws is one-way', () => {
  const schema = v.object({
    name: v.pipe(v.string(), v.trim()),
    plan: v.optional(v.string(), 'free'),
  })
  Object.defineProperty(schema, 'encode', { get: () => assert.fail('not enabled') })
  assert.deepEqual(topicOf(schema).write({ name: ' a' }), { name: ' a', plan: 'free' })
})

test('a sink does not lose a property that its validator renames', () => {
  const { validator } = topicOf(ambiguous['renaming']![0])
  assert.throws(() => validator.invert({ now: 1 }), /\$\.now: .* 1 as undefined/)
})

test('a long list or dictionary is validated a few times, and not once for each item', () => {
  let calls = 0
  const trimmed = z.string().transform((text) => (calls++, text.trim()))
  const list = Array<string>(120).fill(' a')
  topicOf(z.array(trimmed)).write(list)
  topicOf(z.record(z.string(), trimmed)).write(Object.fromEntries(list.entries()))
  assert.ok(calls < 100 * 2 * list.length, `${calls} calls`)
})
