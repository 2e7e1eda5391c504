import { isDeepStrictEqual } from 'node:util'
import { Decimal } from '@samsa/values/decimal'
import { DAY_MS } from '@samsa/values/time'
import { dateAt, numberToDate } from '../data/dates.ts'
import { integerBits, narrow } from '../data/numbers.ts'
import { logicalNames, mixedSchema, Schema } from '../data/schema.ts'
import type { SchemaType } from '../data/schema.ts'
import { asMap, isList, isNumberType, sized } from '../data/value.ts'
import type { SchemaAndValue, Value } from '../data/value.ts'
import { isoPatterns, literalText } from './display.ts'

const MAX_DEPTH = 200
const MAX_NUMBER_LENGTH = 1000
/**
 * A delimiter, or the text up to the next one. A backslash protects the character after it, and
 * stays in the text.
 */
const TOKEN = /[:,{}[\]"]|(?:[^\\:,{}[\]"]+|\\[^]?)+/g
const PLAIN_TEXT = /^(?!true|false|null)[a-zA-Z_]/

const words = new Map<string | undefined, SchemaAndValue>([
  ['null', { schema: null, value: null }],
  ['true', { schema: Schema.boolean(), value: true }],
  ['false', { schema: Schema.boolean(), value: false }],
])
const temporalByLength: Readonly<Record<number, keyof typeof isoPatterns>> = {
  10: 'date',
  13: 'time',
  24: 'timestamp',
}
const integerTypes = ['int8', 'int16', 'int32', 'int64'] as const
const widening: readonly SchemaType[] = [...integerTypes, 'float32', 'float64']

/**
 * Infers a value and its schema from the text of a header (KIP-145): a boolean, the narrowest
 * number, an ISO date, an array or a map. Other text is a string. So is text that would be
 * written back differently, such as `007` or `10:11`, of which Apache Kafka makes 7 and 10.
 */
export function parseLiteral(text: string): SchemaAndValue {
  const string = { schema: Schema.string(), value: text }
  if (PLAIN_TEXT.test(text)) return string
  const typed = words.get(text) ?? new Tokens(text).value(0)
  return typed !== undefined && literalText(typed.value, typed.schema) === text ? typed : string
}

/** Each method returns undefined if the tokens do not form what it reads. */
class Tokens {
  readonly #tokens: readonly string[]
  #at = 0

  constructor(text: string) {
    this.#tokens = text.match(TOKEN) ?? []
  }

  value(depth: number): SchemaAndValue | undefined {
    if (depth > MAX_DEPTH) return undefined
    if (this.#accept('[')) return this.#array(depth + 1)
    if (this.#accept('{')) return this.#map(depth + 1)
    if (depth > 0 && this.#accept('"')) return this.#quoted()
    const token = this.#tokens[this.#at++]?.trim() ?? ''
    if (!/^\d/.test(token))
      return /^[+-]/.test(token) ? number(token) : depth > 0 ? words.get(token) : undefined
    // The two colons of a time have split it into five tokens.
    const following = this.#tokens.slice(this.#at, this.#at + 4)
    const time = following.length === 4 ? temporal(token + following.join('')) : undefined
    if (time !== undefined) this.#at += 4
    return time ?? temporal(token) ?? number(token)
  }

  #accept(delimiter: string): boolean {
    if (this.#tokens[this.#at]?.trim() === '') this.#at++
    if (this.#tokens[this.#at] !== delimiter) return false
    this.#at++
    return true
  }

  #quoted(): SchemaAndValue | undefined {
    let text = ''
    while (!this.#accept('"')) {
      if (this.#at >= this.#tokens.length) return undefined
      text += this.#tokens[this.#at++]
    }
    return temporal(text) ?? { schema: Schema.string(), value: text }
  }

  #array(depth: number): SchemaAndValue | undefined {
    const read: SchemaAndValue[] = []
    for (let separated = true; !this.#accept(']'); separated = this.#accept(',')) {
      const item = separated ? this.value(depth) : undefined
      if (item === undefined) return undefined
      read.push(item)
    }
    const items = unify(read)
    return items && { schema: Schema.array(items.schema), value: items.values }
  }

  #map(depth: number): SchemaAndValue | undefined {
    const [readKeys, readValues]: [SchemaAndValue[], SchemaAndValue[]] = [[], []]
    for (; !this.#accept('}'); this.#accept(',')) {
      const key = this.value(depth)
      if (key === undefined || key.value === null || !this.#accept(':')) return undefined
      const value = this.value(depth)
      if (value === undefined) return undefined
      readKeys.push(key)
      readValues.push(value)
    }
    const keys = unify(readKeys)
    const items = keys?.schema === mixedSchema ? mixed(readValues) : unify(readValues)
    if (keys === undefined || items === undefined) return undefined
    return {
      schema: Schema.map(keys.schema, items.schema),
      value: new Map(keys.values.map((key, index) => [key, items.values[index]!])),
    }
  }
}

interface Column {
  readonly schema: Schema
  readonly values: readonly Value[]
}

function mixed(items: readonly SchemaAndValue[]): Column {
  return {
    schema: mixedSchema,
    values: items.map(({ schema, value }) => withoutSchema(schema, value)),
  }
}

function withoutSchema(schema: Schema | null, value: Value): Value {
  if (schema?.type === 'array' && isList(value))
    return value.map((item) => withoutSchema(schema.items, item))
  if (schema?.type !== 'map') return sized(schema?.type, value)
  return new Map(
    Array.from(asMap(value) ?? [], ([key, item]) => [
      withoutSchema(schema.keys, key),
      withoutSchema(schema.values, item),
    ]),
  )
}

/**
 * Gives the items their widest type. Returns undefined if they have a common type that cannot hold
 * one of them, such as null.
 */
function unify(items: readonly SchemaAndValue[]): Column | undefined {
  const schemas = items.flatMap(({ schema }) => schema ?? [])
  const widest = schemas
    .toSorted((left, right) => widening.indexOf(left.type) - widening.indexOf(right.type))
    .at(-1)
  if (widest === undefined) return mixed(items)
  const { type, name } = widest
  const hasMixedTypes = !schemas.every(
    (schema) => schema.type === type || (isNumberType(schema.type) && isNumberType(type)),
  )
  if (hasMixedTypes) return mixed(items)
  if (schemas.length < items.length) return undefined
  const widen = (value: Value): Value => {
    const isNumber = typeof value === 'number' || typeof value === 'bigint'
    if (!isNumberType(type) || !isNumber) return value
    return name === undefined ? narrow(type, value) : numberToDate(widest, value)
  }
  const misfits = ({ value }: SchemaAndValue): boolean =>
    value instanceof Date
      ? name === undefined
      : name === logicalNames.time && isOutsideDay(Number(value))
  if (items.some(misfits)) return undefined
  return {
    schema: widest,
    values: items.map(({ schema, value }) =>
      isNumberType(type) || isDeepStrictEqual(schema, widest)
        ? widen(value)
        : withoutSchema(schema, value),
    ),
  }
}

function temporal(token: string): SchemaAndValue | undefined {
  const text = token.replaceAll('\\:', ':')
  const kind = temporalByLength[text.length]
  const ms = kind && isoPatterns[kind].parse(text)
  return kind === undefined || ms === undefined
    ? undefined
    : { schema: Schema[kind](), value: dateAt(ms) }
}

function number(token: string): SchemaAndValue | undefined {
  const decimal = token.length > MAX_NUMBER_LENGTH ? undefined : Decimal.tryParse(token)
  if (decimal === undefined) return undefined
  const near = decimal.toNumber()
  if (decimal.unscaled === 0n) return { schema: Schema.int8(), value: 0 }
  if (Math.abs(near) >= 1 && Math.abs(near) < 1e19 && decimal.fitsScale(0)) {
    const whole = decimal.toBigInt()
    const type = integerTypes.find(
      (integerType) => BigInt.asIntN(integerBits[integerType], whole) === whole,
    )
    if (type !== undefined) return { schema: Schema[type](), value: narrow(type, whole) }
  }
  if (decimal.scale === 0 || !Number.isFinite(near))
    return { schema: Schema.decimal(decimal.scale), value: decimal }
  const single = Math.fround(near)
  return Number.isFinite(single)
    ? { schema: Schema.float32(), value: single }
    : { schema: Schema.float64(), value: near }
}

function isOutsideDay(ms: number): boolean {
  return ms < 0 || ms > DAY_MS
}
