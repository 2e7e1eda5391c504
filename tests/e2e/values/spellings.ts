// From the table's text to what a writer takes, and back from what a reader gives. Nothing here
// uses Samsa's code, so that a fault there cannot cancel itself out.
import type { Field } from './table.ts'

const DAY_MS = 86_400_000

/** A number of JSON, with all its digits. */
class Digits {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  toString(): string {
    return this.text
  }

  toJSON(): object {
    return JSON.rawJSON(this.text)
  }
}

export function readJson(text: string): unknown {
  return JSON.parse(text, (_key, value, { source = '' }) =>
    typeof value === 'number' ? new Digits(source) : value,
  )
}

/** The member of an object by a name in any case, since streaming SQL writes names in capitals. */
export function member(object: unknown, name: string): unknown {
  return Object(object)[name] ?? Object(object)[name.toUpperCase()]
}

/** As a person types the value into JSON. */
export function asJson({ kind }: Field, text: string): unknown {
  if (kind === 'bytes') return Buffer.from(text, 'hex').toString('base64')
  const isString = ['string', 'date', 'time', 'millis', 'micros'].includes(kind)
  return isString || /NaN|Infinity/.test(text) ? text : readJson(text)
}

/** As Connect's JSON stores it: times as numbers, and decimals as bytes. */
export function asStored(field: Field, text: string): unknown {
  switch (field.kind) {
    case 'date':
      return Date.parse(text) / DAY_MS
    case 'time':
      return Date.parse(`1970-01-01T${text}Z`)
    case 'millis':
      return Date.parse(text)
    case 'micros':
      return new Digits(String(epochMicros(text)))
    case 'decimal': {
      const [whole = '', fraction = ''] = text.split('.')
      const unscaled = BigInt(whole + fraction.padEnd(field.scale ?? 0, '0'))
      let bits = 8
      while (BigInt.asIntN(bits, unscaled) !== unscaled) bits += 8
      const hex = BigInt.asUintN(bits, unscaled)
        .toString(16)
        .padStart(bits / 4, '0')
      const value = Buffer.from(hex, 'hex').toString('base64')
      return field.scale === undefined ? { scale: fraction.length, value } : value
    }
    default:
      return asJson(field, text)
  }
}

/** As a program has it. Undefined if the type of JavaScript cannot hold it. */
export function asNative(field: Field, text: string): unknown {
  switch (field.kind) {
    case 'int':
    case 'float':
    case 'double':
      return Number(text)
    case 'long':
      return BigInt(text)
    case 'decimal':
      return text
    case 'bytes':
      return Buffer.from(text, 'hex')
    case 'time':
      return asStored(field, text)
    case 'date':
    case 'millis':
    case 'micros':
      return canonical(field, new Date(text)) === text ? new Date(text) : undefined
    case 'list':
      return (text.match(/-?\d+/g) ?? []).map(BigInt)
    default:
      return asJson(field, text)
  }
}

export function epochMicros(text: string): bigint {
  const fine = /\.\d{3}(\d+)/.exec(text)?.[1] ?? ''
  return BigInt(Date.parse(text)) * 1000n + BigInt(fine.padEnd(3, '0'))
}

/** The table's text of a value. A time as a number, or a decimal as bytes, does not give it. */
export function canonical({ kind }: Field, value: unknown): string {
  const text = textOf(value)
  switch (kind) {
    case 'float':
      return String(Number(Math.fround(Number(text)).toPrecision(8)))
    case 'int':
    case 'double':
      return /^(-?\d|NaN|-?Inf)/.test(text) ? String(Number(text)) : text
    case 'decimal':
      return withoutZeros(withoutExponent(text))
    case 'string':
      return typeof value === 'string' ? value : `${text}, which is no string`
    case 'bytes':
      // PostgreSQL and DuckDB print bytes in hex.
      return text.startsWith('\\x')
        ? text.replaceAll('\\x', '').toLowerCase()
        : Buffer.from(text, 'base64').toString('hex')
    case 'date':
      return text.replace(/([T ]00:00:00(\.0+)?)?(Z|\+00(:00)?)?$/, '')
    case 'time':
      return withoutZeros(text.replace(/(Z|\+00)$/, '').replace(/^\d\d:\d\d$/, '$&:00'))
    case 'millis':
    case 'micros':
      return text.replace(
        /[T ]([\d:.]+)(Z|\+00(:00)?)?$/,
        (_all, time: string) => `T${withoutZeros(time)}Z`,
      )
    case 'list':
      return text.replaceAll('"', '')
    case 'map':
      // In Avro, Connect and SQL store a map as a list of its entries.
      if (Array.isArray(value))
        return textOf(new Map(value.map((entry) => [entry.key, entry.value])))
      return text.startsWith('{') ? textOf(readJson(text)) : text
    default:
      return text
  }
}

export function textOf(value: unknown): string {
  if (value instanceof Date) return value.toISOString()
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
  if (value instanceof Map) return textOf(Object.fromEntries(value))
  if (Array.isArray(value)) return `[${value.map(textOf).join()}]`
  const isLiteral = typeof value === 'object' && (value?.constructor ?? Object) === Object
  if (!value || !isLiteral) return String(value)
  return JSON.stringify(
    Object.fromEntries(
      Object.entries(value)
        .map(([name, item]) => [name, textOf(item)])
        .sort(),
    ),
  )
}

function withoutZeros(text: string): string {
  return text.includes('.') ? text.replace(/\.?0*$/, '') : text
}

function withoutExponent(text: string): string {
  return text.replace(
    /(\d)\.?(\d*)e-(\d+)$/i,
    (_all, first: string, rest: string, exponent: string) =>
      `0.${'0'.repeat(Number(exponent) - 1)}${first}${rest}`,
  )
}
