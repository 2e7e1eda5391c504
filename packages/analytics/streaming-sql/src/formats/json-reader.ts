// Reads JSON as values of a type, in one pass over its bytes.
import { fail, within } from '@samsa/schema/values'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Long, Value } from '../types/value.ts'
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  JsonScanner,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  startsNumber,
} from './json-scanner.ts'
import { parseDouble, scalarParser, wholeNumberCheck } from './scalars.ts'

type Read = (json: JsonScanner) => Value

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
    const json = new JsonScanner(bytes, start, end)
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
  const byte = json.peek()
  if (json.acceptNull()) return null
  json.skip()
  const found = KINDS.get(byte) ?? (startsNumber(byte) ? 'a number' : 'a boolean')
  return fail(`expected ${expected}, not ${found}`)
}

const KINDS = new Map([
  [QUOTE, 'a string'],
  [OPEN_BRACE, 'an object'],
  [OPEN_BRACKET, 'an array'],
])

/** Any value can be a STRING. An array is spelled as in ksqlDB, without quotes: `[a, b]`. */
function readString(json: JsonScanner): string | null {
  const byte = json.peek()
  if (byte === QUOTE) return json.string()
  if (json.acceptNull()) return null
  if (byte !== OPEN_BRACKET) return json.compactText()
  // This limits the depth.
  const start = json.at
  json.skip()
  json.at = start
  return readArrayText(json)
}

function readArrayText(json: JsonScanner): string {
  const items: string[] = []
  for (let more = json.open(CLOSE_BRACKET); more; more = json.next(CLOSE_BRACKET))
    items.push(json.peek() === OPEN_BRACKET ? readArrayText(json) : String(readString(json)))
  return `[${items.join(', ')}]`
}

function readBoolean(json: JsonScanner): Value {
  json.peek()
  return json.boolean() ?? readNull(json, 'a boolean')
}

function readDouble(json: JsonScanner): Value {
  const byte = json.peek()
  if (!startsNumber(byte))
    return byte === QUOTE ? parseDouble(json.string()) : readNull(json, 'a number')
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
    const byte = json.peek()
    if (byte === QUOTE) return parseString(json.string())
    if (parseNumber === undefined) return readNull(json, 'bytes in base64')
    return startsNumber(byte) ? parseNumber(json.numberText()) : readNull(json, 'a number')
  }
}

function arrayReader(readItem: Read): Read {
  return (json) => {
    if (json.peek() !== OPEN_BRACKET) return readNull(json, 'an array')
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
    if (json.peek() !== OPEN_BRACE) return readNull(json, 'an object')
    const entries = new Map<Value, Value>()
    for (let more = json.open(CLOSE_BRACE); more; more = json.next(CLOSE_BRACE)) {
      const key = parseKey(json.string())
      json.colon()
      entries.set(key, readValue(json))
    }
    return entries
  }
}

/** A name that the objects of a topic have. They mostly have the same names in the same order. */
interface Member {
  readonly name: string
  /** The name with its quotes and its colon. */
  readonly lead: Uint8Array
  /** The index of the field with this name, or -1. */
  readonly exact: number
  /** The index of another field that has this name in upper case, or -1. */
  readonly folded: number
  /** The member that followed it the last time. */
  next: Member | undefined
}

const MAX_KNOWN_MEMBERS = 1000
const MAX_KNOWN_NAME_LENGTH = 200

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
  const known = new Map<string, Member>()
  const beginning: Pick<Member, 'next'> = { next: undefined }
  /** By field: the number of the last object that had its exact name. */
  const exactIn = new Float64Array(fields.length)
  let objects = 0

  function createMember(name: string): Member {
    const exact = indexes.get(name) ?? -1
    const upperCase = indexes.get(name.toUpperCase()) ?? -1
    if (options.rejectsUnknown === true && Math.max(exact, upperCase) < 0)
      fail(`${name} is none of ${[...indexes.keys()].join(', ')}`)
    const lead = new TextEncoder().encode(`${JSON.stringify(name)}:`)
    return { name, lead, exact, folded: upperCase === exact ? -1 : upperCase, next: undefined }
  }

  function readUnexpectedName(json: JsonScanner, previous: Pick<Member, 'next'>): Member {
    const name = json.string()
    json.colon()
    const member = known.get(name) ?? createMember(name)
    if (known.size < MAX_KNOWN_MEMBERS && name.length <= MAX_KNOWN_NAME_LENGTH)
      known.set(name, member)
    if (known.has(name)) previous.next = member
    return member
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
    if (json.peek() !== OPEN_BRACE) return readNull(json, 'an object')
    const row = nulls.slice()
    objects++
    let previous = beginning
    for (let more = json.open(CLOSE_BRACE); more; more = json.next(CLOSE_BRACE)) {
      const expected = previous.next
      json.peek()
      const isExpected = expected !== undefined && json.accept(expected.lead)
      const member = isExpected ? expected : readUnexpectedName(json, previous)
      readMember(json, member, row)
      previous = member
    }
    return row
  }
}
