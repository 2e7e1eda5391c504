// Reads JSON as values of a type, in one pass over its bytes.
import { fail, InvalidValueError, within } from '@samsa/schema/values'
import { CLOSE_BRACE, CLOSE_BRACKET, JsonScanner, MemberNames } from '@samsa/values/json'
import type { JsonDialect } from '@samsa/values/json'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Long, Value } from '../types/value.ts'
import { parseDouble, scalarParser, wholeNumberCheck } from './scalars.ts'

type Read = (json: JsonScanner) => Value

const DIALECT: JsonDialect = { toError: ({ message }) => new InvalidValueError(message) }

export interface JsonReadOptions {
  /** Of a STRUCT: the fields that are needed. The others are checked, and may be left NULL. */
  readonly used?: ReadonlySet<string> | undefined
  /** A name that is no field is an error. */
  readonly rejectsUnknown?: boolean
  /** Replaces the parser of a type for values that are strings. */
  readonly textParser?: (type: SqlType) => ((text: string) => Value) | undefined
}

/** Returns a function that reads `bytes[start, end)`, and throws an InvalidValueError. */
export function jsonReader(
  type: SqlType,
  options: JsonReadOptions = {},
): (bytes: Buffer, start: number, end: number) => Value {
  const read =
    type.kind === 'STRUCT'
      ? structReader(type.fields, options, (name) => options.used?.has(name) ?? true)
      : reader(type, options, true)
  return (bytes, start, end) => {
    const json = new JsonScanner(bytes, DIALECT, start, end)
    const value = read(json)
    json.finish()
    return value
  }
}

function reader(type: SqlType, options: JsonReadOptions, isUsed: boolean): Read {
  switch (type.kind) {
    case 'STRING':
      return isUsed ? readString : skip
    case 'BOOLEAN':
      return readBoolean
    case 'DOUBLE':
      return readDouble
    case 'ARRAY':
      return arrayReader(reader(type.item, options, isUsed))
    case 'MAP':
      return mapReader(textParser(type.key, options), reader(type.value, options, isUsed))
    case 'STRUCT':
      return structReader(type.fields, options, () => isUsed)
    case 'BYTES':
    case 'DECIMAL':
      return scalarReader(type, options)
    case 'NULL':
      return (json) => readNull(json, 'null')
    default:
      return wholeNumberReader(wholeNumberCheck(type), scalarReader(type, options))
  }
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

function readDouble(json: JsonScanner): Value {
  const kind = json.kind()
  if (kind !== 'NUMBER')
    return kind === 'STRING' ? parseDouble(json.string()) : readNull(json, 'a number')
  const value = json.shortNumber()
  return Number.isNaN(value) ? parseDouble(json.numberText()) : value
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
  const parseNumber = type.kind === 'BYTES' ? undefined : scalarParser(type)
  return (json) => {
    const kind = json.kind()
    if (kind === 'STRING') return parseString(json.string())
    if (parseNumber === undefined) return readNull(json, 'bytes in base64')
    return kind === 'NUMBER' ? parseNumber(json.numberText()) : readNull(json, 'a number')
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

function mapReader(parseKey: (text: string) => Value, readValue: Read): Read {
  return (json) => {
    if (json.kind() !== 'OBJECT') return readNull(json, 'an object')
    const entries = new Map<Value, Value>()
    for (let more = json.open(CLOSE_BRACE); more; more = json.next(CLOSE_BRACE)) {
      const key = parseKey(json.name())
      entries.set(key, readValue(json))
    }
    return entries
  }
}

interface Member {
  readonly name: string
  /** The index of the field with this name, or -1. */
  readonly exact: number
  /** The index of another field that has this name in upper case, or -1. */
  readonly folded: number
}

/**
 * A field takes the member with its name. Without one it takes a member that has its name in upper
 * case, so a column without quotes matches in any case.
 */
function structReader(
  fields: readonly Field[],
  options: JsonReadOptions,
  isUsed: (name: string) => boolean,
): Read {
  const reads = fields.map(({ name, type }) => reader(type, options, isUsed(name)))
  const nulls: Value[] = fields.map(() => null)
  const indexes = new Map(fields.map(({ name }, index) => [name, index]))
  const names = new MemberNames(createMember)
  /** By field: the number of the last object that had its exact name. */
  const exactIn = new Float64Array(fields.length)
  let objects = 0

  function createMember(name: string): Member {
    const exact = indexes.get(name) ?? -1
    const upperCase = indexes.get(name.toUpperCase()) ?? -1
    if (options.rejectsUnknown === true && Math.max(exact, upperCase) < 0)
      fail(`${name} is none of ${[...indexes.keys()].join(', ')}`)
    return { name, exact, folded: upperCase === exact ? -1 : upperCase }
  }

  function readMember(json: JsonScanner, member: Member, row: Value[]): void {
    const { exact, folded } = member
    const start = json.at
    try {
      if (exact >= 0) {
        row[exact] = reads[exact]!(json)
        exactIn[exact] = objects
      }
      if (folded >= 0 && exactIn[folded] !== objects) {
        json.at = start
        row[folded] = reads[folded]!(json)
      } else if (exact < 0) json.skip()
    } catch (error) {
      throw within(error, member.name)
    }
  }

  return (json) => {
    if (json.kind() !== 'OBJECT') return readNull(json, 'an object')
    const row = nulls.slice()
    objects++
    names.rewind()
    for (let more = json.open(CLOSE_BRACE); more; more = json.next(CLOSE_BRACE))
      readMember(json, names.read(json), row)
    return row
  }
}
