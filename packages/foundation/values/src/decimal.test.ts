import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Decimal, fromTwosComplement, twosComplement } from './decimal.ts'

const parse = (text: string): Decimal => Decimal.parse(text)

test('JSON has all digits as a string, and an exponent only for a huge scale', () => {
  const texts = ['1.50', '0e-8', '15e2', '1e2001', '1e-2001']
  assert.equal(JSON.stringify(texts.map(parse)), '["1.50","0.00000000","1500","1E+2001","1E-2001"]')
  assert.deepEqual(Decimal.of(1e21), new Decimal(10n ** 21n, 0))
})

test('a huge exponent is compared, rounded or refused without being written out', () => {
  const huge = parse('1e999999999')
  const tiny = parse('1e-999999999')
  const ordered = [huge.negate(), tiny.negate(), parse('0e500000'), tiny, parse('1'), huge]
  assert.deepEqual(
    ordered.toReversed().toSorted((a, b) => a.compare(b)),
    ordered,
  )
  assert.equal(
    `${tiny.withScale(1).toString()} ${tiny.withScale(1, 'ceiling').toString()}`,
    '0.0 0.1',
  )
  for (const value of [huge, tiny, parse('1e150001')]) {
    assert.equal(value.tryFit({ precision: 38, scale: 2 }), undefined)
    assert.throws(() => value.add(parse('1')), /too long/)
    assert.throws(() => value.toPlainString(), /too long/)
  }
  assert.equal(Decimal.tryParse('1e2147483648'), undefined)
})

test('maxDigits limits the digits and the scale', () => {
  const isRead = (text: string) => Decimal.tryParse(text, { maxDigits: 3 }) !== undefined
  assert.deepEqual(['1.23', '1234', '12.34', '1e3', '1e4', '1e-4'].filter(isRead), ['1.23', '1e3'])
})

test('a decimal fits a type only with all its digits', () => {
  const fitted = (text: string, precision = 3) =>
    parse(text).tryFit({ precision, scale: 1 })?.toString()
  assert.deepEqual(
    ['99.9', '-99.90', '9e1', '0e9'].map((text) => fitted(text)),
    ['99.9', '-99.9', '90.0', '0.0'],
  )
  for (const text of ['100', '-100', '1e2', '0.01']) assert.equal(fitted(text), undefined, text)
  assert.ok(fitted('9'.repeat(99), 100))
  assert.equal(fitted('9'.repeat(100), 100), undefined)
  assert.deepEqual(
    ['1.50', '1.51'].map((text) => parse(text).fitsScale(1)),
    [true, false],
  )
})

test('a fixed size is padded with the sign, and never cuts a number', () => {
  for (const size of [1, 6, 7, 16]) {
    const limit = 1n << BigInt(8 * size - 1)
    assert.deepEqual(twosComplement(-1n, size), Buffer.alloc(size, 0xff))
    for (const value of [-limit, limit - 1n])
      assert.equal(fromTwosComplement(twosComplement(value, size)!), value)
    for (const value of [-limit - 1n, limit]) assert.equal(twosComplement(value, size), undefined)
  }
  assert.equal(fromTwosComplement(Buffer.alloc(0)), 0n)
  assert.throws(() => Decimal.fromBytes(Buffer.alloc(0), 0), /at least one byte/)
})
