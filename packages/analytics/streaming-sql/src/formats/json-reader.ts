// Reads JSON as values of a type, in one pass over its bytes.
import { parseJson } from '@samsa/values'
import { fail, InvalidValueError, within } from '@samsa/values/errors'
import { CLOSE_BRACE, CLOSE_BRACKET, JsonScanner, MemberNames } from '@samsa/values/json'
import type { JsonDialect } from '@samsa/values/json'
import { decimalReader, logicalTypeOf } from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Long, Value } from '../types/value.ts'
import { itemsOf } from './registry/column-types.ts'
import { columnReader } from './registry/column-values.ts'
import { isTime, scalarParser, wholeNumberCheck } from './scalars.ts'

type Read = (json: JsonScanner) => Value
/** Reads `bytes[start, end)`, and throws an InvalidValueError. */
export type ReadRange = (bytes: Buffer, start: number, end: number) => Value

/** The years 1980 and 2100 in microseconds. As milliseconds they are beyond the year 11,000. */
const MIN_MICROS = 1000 * Date.UTC(1980)
const MAX_MICROS = 1000 * Date.UTC(2100)
/** That of PostgreSQL's `numeric`. A few bytes must not become a huge text. */
const MAX_SCALE = 16_383
const NUMBER_KINDS = ['INTEGER', 'BIGINT', 'DOUBLE', 'DECIMAL']

export const DIALECT: JsonDialect = { toError: ({ message }) => new InvalidValueError(message) }

export interface JsonReadOptions {
  /** Of a STRUCT: the fields that are needed. The others are checked, and may be left NULL. */
  readonly used?: ReadonlySet<string> | undefined
  /** A name that is no field is an error. */
  readonly rejectsUnknown?: boolean
  /** A TIMESTAMP that seems to count microseconds is an error, unless a schema gives its unit. */
  readonly rejectsMicros?: boolean
  /** Replaces the parser of a type for values that are strings. */
  readonly textParser?: (type: SqlType) => ((text: string) => Value) | undefined
}

/** `stored` is the writer's schema. It tells the units of times and the scales of decimals. */
export function jsonReader(
  type: SqlType,
  options: JsonReadOptions = {},
  stored?: DataType,
): ReadRange {
  const read = valueReader(type, options, stored)
  return (bytes, start, end) => {
    const json = new JsonScanner(bytes, DIALECT, start, end)
    const value = read(json)
    json.finish()
    return value
  }
}

/** As `jsonReader`, for the next value of a scanner. */
export function valueReader(type: SqlType, options: JsonReadOptions, stored?: DataType): Read {
  return type.kind === 'STRUCT'
    ? structReader(type.fields, options, (name) => options.used?.has(name) ?? true, stored)
    : reader(type, options, true, stored)
}

function reader(type: SqlType, options: JsonReadOptions, isUsed: boolean, stored?: DataType): Read {
  const read = plainReader(type, options, isUsed, stored)
  if (stored === undefined) return read
  const logical = logicalTypeOf(stored)
  // A `format` of JSON Schema says no more than the string itself.
  const isNamedTime = logical !== undefined && 'unit' in logical && stored.logical === undefined
  if (isNamedTime && isTime(type)) {
    const convert = columnReader(stored, type)
    return (json) => convert(readPlain(json))
  }
  const isNumber = NUMBER_KINDS.includes(type.kind)
  if (logical?.kind === 'decimal' && (isNumber || type.kind === 'STRING'))
    return storedDecimalReader(type, stored, read)
  if (stored.type !== 'bytes' || !isNumber) return read
  // Base64 can look like digits.
  return (json) =>
    json.kind() === 'STRING' ? fail('the schema has bytes here: declare BYTES') : read(json)
}

function storedDecimalReader(type: SqlType, stored: DataType, readNumber: Read): Read {
  const toDecimal = decimalReader(stored)
  const parse = scalarParser(type)
  return (json) => {
    const kind = json.kind()
    if (kind !== 'STRING' && kind !== 'OBJECT') return readNumber(json)
    const value = toDecimal(readPlain(json))
    if (Math.abs(value.scale) > MAX_SCALE) fail('the decimal is too long')
    return parse(value.toString())
  }
}

/** Returns what `parseJson` would. */
function readPlain(json: JsonScanner): unknown {
  if (json.kind() === 'STRING') return json.string()
  const short = json.shortNumber()
  if (!Number.isNaN(short)) return short
  return parseJson(json.compactText())
}

function plainReader(
  type: SqlType,
  options: JsonReadOptions,
  isUsed: boolean,
  stored?: DataType,
): Read {
  switch (type.kind) {
    case 'STRING':
      return isUsed ? readString : skip
    case 'BOOLEAN':
      return readBoolean
    case 'DOUBLE':
      return doubleReader(scalarReader(type, options))
    case 'ARRAY':
      return arrayReader(reader(type.item, options, isUsed, stored && itemsOf(stored)))
    case 'MAP':
      return mapReader(type, options, isUsed, stored)
    case 'STRUCT':
      return structReader(type.fields, options, () => isUsed, stored)
    case 'BYTES':
      return bytesReader(textParser(type, options))
    case 'DECIMAL':
      return scalarReader(type, options)
    case 'NULL':
      return (json) => readNull(json, 'null')
    default: {
      const read = wholeNumberReader(wholeNumberCheck(type), scalarReader(type, options))
      const isChecked = type.kind === 'TIMESTAMP' && options.rejectsMicros === true
      return isChecked ? (json) => rejectMicros(read(json)) : read
    }
  }
}

function rejectMicros(ms: Value): Value {
  const isMicros = typeof ms === 'number' && ms >= MIN_MICROS && ms < MAX_MICROS
  return isMicros
    ? fail(
        'the TIMESTAMP seems to count microseconds: declare a BIGINT, and use FROM_UNIXTIME(n / 1000)',
      )
    : ms
}

function textParser(type: SqlType, options: JsonReadOptions): (text: string) => Value {
  return options.textParser?.(type) ?? scalarParser(type)
}

function skip(json: JsonScanner): null {
  json.skip()
  return null
}

/** What each reader does with a value that is not of its kind. */
function readNull(json: JsonScanner, expected: string): null {
  const kind = json.kind()
  json.skip()
  if (kind === 'NULL') return null
  const article = kind === 'ARRAY' || kind === 'OBJECT' ? 'an' : 'a'
  return fail(`expected ${expected}, not ${article} ${kind.toLowerCase()}`)
}

/** Any value can be a STRING. An array is spelled as in ksqlDB, without quotes: `[a, b]`. */
function readString(json: JsonScanner): string | null {
  const kind = json.kind()
  if (kind === 'STRING') return json.string()
  if (kind === 'NULL') return skip(json)
  if (kind !== 'ARRAY') return json.compactText()
  // This limits the depth.
  const start = json.at
  json.skip()
  json.at = start
  return readArrayText(json)
}

function readArrayText(json: JsonScanner): string {
  const items: string[] = []
  for (let more = json.open(CLOSE_BRACKET); more; more = json.next(CLOSE_BRACKET))
    items.push(json.kind() === 'ARRAY' ? readArrayText(json) : String(readString(json)))
  return `[${items.join(', ')}]`
}

function readBoolean(json: JsonScanner): Value {
  return json.kind() === 'BOOLEAN' ? json.literal() : readNull(json, 'a boolean')
}

function doubleReader(readOther: Read): Read {
  return (json) => {
    const value = json.kind() === 'NUMBER' ? json.shortNumber() : NaN
    return Number.isNaN(value) ? readOther(json) : value
  }
}

function wholeNumberReader(check: (value: Long) => Long, readOther: Read): Read {
  return (json) => {
    json.peek()
    const start = json.at
    const value = json.shortNumber()
    // Adding 0 turns -0 into 0.
    if (Number.isInteger(value)) return check(value + 0)
    json.at = start
    return readOther(json)
  }
}

function scalarReader(type: SqlType, options: JsonReadOptions): Read {
  const parseString = textParser(type, options)
  const parseNumber = scalarParser(type)
  return (json) => {
    const kind = json.kind()
    if (kind === 'STRING') return parseString(json.string())
    return kind === 'NUMBER' ? parseNumber(json.numberText()) : readNull(json, 'a number')
  }
}

/** Also takes the objects that `JSON.stringify` makes of a Buffer and of a Uint8Array. */
function bytesReader(parseString: (text: string) => Value): Read {
  const isByte = ([name, item]: [string, unknown], index: number): boolean =>
    name === String(index) && typeof item === 'number' && item === (item & 0xff)
  return (json) => {
    if (json.kind() === 'STRING') return parseString(json.string())
    if (json.kind() !== 'OBJECT') return readNull(json, 'bytes in base64')
    const object = readPlain(json) as { type?: unknown; data?: unknown }
    const items: object =
      object.type === 'Buffer' && Array.isArray(object.data) ? object.data : object
    return Object.entries(items).every(isByte)
      ? Buffer.from(Object.values(items))
      : fail('expected bytes in base64, not an object')
  }
}

function arrayReader(readItem: Read): Read {
  return (json) => {
    if (json.kind() !== 'ARRAY') return readNull(json, 'an array')
    const items: Value[] = []
    try {
      for (let more = json.open(CLOSE_BRACKET); more; more = json.next(CLOSE_BRACKET))
        items.push(readItem(json))
    } catch (error) {
      throw within(error, items.length)
    }
    return items
  }
}

type MapType = SqlType & { kind: 'MAP' }

function mapReader(
  type: MapType,
  options: JsonReadOptions,
  isUsed: boolean,
  stored?: DataType,
): Read {
  const map = stored?.type === 'map' ? stored : undefined
  const parseKey = textParser(type.key, options)
  const readValue = reader(type.value, options, isUsed, map?.values)
  const readEntries = arrayReader(
    entryReader(reader(type.key, options, true, map?.keys), readValue),
  )
  const fieldReads = new Map(
    fieldsOf(stored).map(({ name, schema }) => [name, reader(type.value, options, isUsed, schema)]),
  )
  return (json) => {
    if (json.kind() === 'ARRAY') return new Map(readEntries(json) as [Value, Value][])
    if (json.kind() !== 'OBJECT') return readNull(json, 'an object')
    const entries = new Map<Value, Value>()
    for (let more = json.open(CLOSE_BRACE); more; more = json.next(CLOSE_BRACE)) {
      const name = json.name()
      entries.set(parseKey(name), (fieldReads.get(name) ?? readValue)(json))
    }
    return entries
  }
}

/** The serializers and Connect's JSON write `[key, value]`, and its JSON Schema has an object. */
function entryReader(readKey: Read, readValue: Read): Read {
  const reject = (): never => fail('expected an entry of a map, with a key and a value')
  return (json) => {
    const isPair = json.kind() === 'ARRAY'
    if (!isPair && json.kind() !== 'OBJECT') reject()
    const close = isPair ? CLOSE_BRACKET : CLOSE_BRACE
    const entry: Value[] = [null, null]
    let count = 0
    for (let more = json.open(close); more; more = json.next(close), count++) {
      const index = isPair ? count : ['key', 'value'].indexOf(json.name())
      entry[index] = ([readKey, readValue][index] ?? reject)(json)
    }
    return count === 2 && entry[0] !== null ? entry : reject()
  }
}

const fieldsOf = (stored: DataType | undefined) => (stored?.type === 'struct' ? stored.fields : [])

interface Member {
  readonly name: string
  /** The index of the field with this name, or -1. */
  readonly exact: number
  /** The index of another field that has this name in upper case, or -1. */
  readonly folded: number
  readonly readExact: Read | undefined
  readonly readFolded: Read | undefined
}

/**
 * A field takes the member with its name. Without one it takes a member that has its name in upper
 * case, so a column without quotes matches in any case.
 */
function structReader(
  fields: readonly Field[],
  options: JsonReadOptions,
  isUsed: (name: string) => boolean,
  stored?: DataType,
): Read {
  const schemas = new Map(fieldsOf(stored).map(({ name, schema }) => [name, schema]))
  const reads = fields.map(({ name, type }) => reader(type, options, isUsed(name)))
  const nulls: Value[] = fields.map(() => null)
  const indexes = new Map(fields.map(({ name }, index) => [name, index]))
  /** `names` keeps only some members, and these have readers of their own. */
  const withSchema = new Map<string, Member>()
  const names = new MemberNames((name) => withSchema.get(name) ?? createMember(name))
  /** By field: the number of the last object that had its exact name. */
  const exactIn = new Float64Array(fields.length)
  let objects = 0

  function createMember(name: string): Member {
    const exact = indexes.get(name) ?? -1
    const upperCase = indexes.get(name.toUpperCase()) ?? -1
    if (options.rejectsUnknown === true && Math.max(exact, upperCase) < 0)
      fail(`${name} is none of ${[...indexes.keys()].join(', ')}`)
    const folded = upperCase === exact ? -1 : upperCase
    const schema = schemas.get(name)
    const [readExact, readFolded] = [exact, folded].map((index) => {
      const field = fields[index]
      return field && schema
        ? reader(field.type, options, isUsed(field.name), schema)
        : reads[index]
    })
    const member = { name, exact, folded, readExact, readFolded }
    if (schema !== undefined) withSchema.set(name, member)
    return member
  }

  function readMember(json: JsonScanner, member: Member, row: Value[]): void {
    const { exact, folded, readExact, readFolded } = member
    const start = json.at
    try {
      if (readExact !== undefined) {
        row[exact] = readExact(json)
        exactIn[exact] = objects
      }
      if (readFolded !== undefined && exactIn[folded] !== objects) {
        json.at = start
        row[folded] = readFolded(json)
      } else if (exact < 0) json.skip()
    } catch (error) {
      throw within(error, member.name)
    }
  }

  return (json) => {
    if (json.kind() !== 'OBJECT') return readNull(json, 'an object')
    const row = nulls.slice()
    objects++
    for (let member = names.first(json); member !== undefined; member = names.next(json))
      readMember(json, member, row)
    return row
  }
}
