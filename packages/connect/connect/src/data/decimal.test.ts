import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Decimal } from '@samsa/values/decimal'
import { smallFromBase64, smallToBase64 } from '../converters/json/base64-decimal.ts'
import { displayText, toJsonText } from '../index.ts'
import { DataError, javaClassOf, LossError } from './errors.ts'

const nearPowers = fc
  .tuple(fc.bigInt(0n, 80n), fc.bigInt(-3n, 3n), fc.bigInt(-2n, 2n))
  .map(([bits, factor, offset]) => (factor << bits) + offset)

test('a decimal survives its text, its bytes and base64', async () => {
  const survives = (unscaled: bigint, scale: number): void => {
    const decimal = new Decimal(unscaled, scale)
    const bytes = decimal.toBytes()
    assert.deepEqual(
      [
        Decimal.parse(decimal.toJavaString()),
        Decimal.parse(decimal.toPlainString()).withScale(scale),
        Decimal.fromBytes(bytes, scale),
      ],
      [decimal, decimal, decimal],
    )
    const base64 = bytes.toString('base64')
    assert.deepEqual(
      [smallToBase64(Number(unscaled)), smallFromBase64(base64)],
      bytes.length <= 6 ? [base64, Number(unscaled)] : [undefined, undefined],
    )
  }
  await fc.assert(
    fc.property(
      fc.oneof(nearPowers, fc.bigInt(-(2n ** 48n), 2n ** 48n)),
      fc.integer({ min: -3, max: 12 }),
      survives,
    ),
    {
      numRuns: 1000,
    },
  )
})

test('rounding goes half away from zero, and other text is no decimal', () => {
  assert.deepEqual(
    ['1.25', '-1.25', '1.249', '.5', '+2.'].map((text) =>
      Decimal.parse(text).withScale(1).toString(),
    ),
    ['1.3', '-1.3', '1.2', '0.5', '2.0'],
  )
  for (const text of ['', '.', '-', '-.', '1.2.3', '1-', '1e', ' 1', '0x1'])
    assert.equal(Decimal.tryParse(text), undefined, text)
  assert.throws(() => Decimal.parse('1e200000').toBigInt(), /too long/)
})

test('an error of a decimal is a fault of the record, unlike other RangeErrors', () => {
  assert.throws(
    () => Decimal.parse('x'),
    (error) =>
      error instanceof DataError &&
      javaClassOf(error).endsWith('.DataException') &&
      !(error instanceof LossError),
  )
  assert.ok(!(new RangeError('x') instanceof DataError))
})

test("Connect's texts have Java's exponents", () => {
  const small = Decimal.parse('0.00000001')
  assert.deepEqual([displayText(small), toJsonText(null, small)], ['1E-8', '1E-8'])
})
