// Reads all forms of extended JSON. Like MongoDB's Java driver, it also takes what people write in
// its shell: single quotes, names without quotes, /patterns/, and ObjectId(…) or ISODate(…).
import { ownValue, parseBase64, unlessThrown } from '@samsa/stdx'
import { JsonNumber, parseJsonNode } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'
import { isDocument, isTagged, valueAt } from './values.ts'
import type { Bson, Document } from './values.ts'

/** A string, a pattern, or a word with the colon or the argument after it. */
const SHELL_TOKEN =
  /("[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\]*(?:\\.[^'\\]*)*')|\/((?:[^/\\]|\\.)+)\/(\w*)|([\w$.+-]+)(?:(\s*:)|\s*\(([^()]*)\))?/gs
/** The doubles that JSON lacks, or spells differently. */
const SHELL_DOUBLE = /^-?(\d+\.([eE][+-]?\d+)?|Infinity|NaN)$/
const SHELL_TYPES: Readonly<Record<string, string>> = {
  ObjectId: '$oid',
  ISODate: '$date',
  NumberInt: '$numberInt',
  NumberLong: '$numberLong',
  NumberDecimal: '$numberDecimal',
}

/** The other forms have one field. With further ones, a document stands for itself. */
const PAIRS = [
  ['$binary', '$type'],
  ['$code', '$scope'],
  ['$regex', '$options'],
] as const

function unquote(token: string): string {
  const text = token.slice(1, -1)
  if (!text.includes('\\')) return text
  const escaped = text.replaceAll(/\\.|"/gs, (part) =>
    part === '"' ? '\\"' : part === "\\'" ? "'" : part,
  )
  return JSON.parse(`"${escaped}"`)
}

/** Respells the syntax of the shell as JSON, and leaves errors to the parser. */
function shellToJson(text: string): string {
  return text.replace(SHELL_TOKEN, (token, ...groups: (string | undefined)[]) => {
    const [quoted, pattern, options, word = '', colon, argument] = groups
    if (quoted !== undefined) return JSON.stringify(unquote(quoted))
    if (pattern !== undefined) return JSON.stringify({ $regularExpression: { pattern, options } })
    if (colon !== undefined && /^[\w$]/.test(word)) return `"${word}":`
    const type = ownValue(SHELL_TYPES, word)
    if (type !== undefined && argument !== undefined) return `{"${type}":${shellToJson(argument)}}`
    return SHELL_DOUBLE.test(token) ? `{"$numberDouble":"${token}"}` : token
  })
}

function toBson(node: JsonNode): Bson {
  if (Array.isArray(node)) return node.map(toBson)
  if (node instanceof Map)
    return interpret(new Map(Array.from(node, ([name, member]) => [name, toBson(member)])))
  if (!(node instanceof JsonNumber)) return node
  const { value } = node
  if (!node.isInteger) return { type: 'double', value }
  return value === (value | 0) ? value : BigInt(node.text)
}

/** The year comes first, or the month has a name. In 01/02/2024 either may be the month. */
const CLEAR_DATE =
  /^\d{4}([-/.]\d|$)|^(?=.*\b\d{4}\b).*\b(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)/i
const ZONE = /(\b|\d)(Z|UTC?|GMT|[ECMP][SD]T)\b|:[\d.]+\s*([AP]M\s*)?[+-]\d/i

/** Without a zone, it is UTC. NaN for other text. */
function parseTime(text: string): number {
  if (/^([+-]\d\d)?\d{4}-\d\d-\d\d/.test(text))
    return Date.parse(/[T ][\d:.]+$/.test(text) ? `${text}Z` : text)
  if (!CLEAR_DATE.test(text)) return Number.NaN
  return Date.parse(ZONE.test(text) ? text : `${text} UTC`)
}

function parseInteger(text: string, bits: number): bigint {
  const digits = /^([+-]?\d+)(\.0*)?$/.exec(text.trim())?.[1]
  const value = digits === undefined ? undefined : BigInt(digits)
  if (value === undefined || BigInt.asIntN(bits, value) !== value)
    throw new SyntaxError(`An integer of ${bits} bits is invalid`)
  return value
}

function parseDouble(text: string): Bson {
  const value = text.trim() === '' ? Number.NaN : Number(text)
  if (Number.isNaN(value) && text !== 'NaN') throw new SyntaxError('A $numberDouble is invalid')
  return { type: 'double', value }
}

function parseDate(value: Bson): Bson {
  const count = isTagged(value) && value.type === 'double' ? value.value : value
  const ms = typeof count === 'string' ? parseTime(count) : count
  if (typeof ms !== 'bigint' && !Number.isInteger(ms)) throw new SyntaxError('A $date is invalid')
  return { type: 'date', ms: typeof ms === 'bigint' ? ms : BigInt(Number(ms)) }
}

/** The value for which a document such as `{"$oid": …}` stands, or else the document. */
export function interpret(document: Document): Bson {
  const [first = ''] = document.keys()
  if (!first.startsWith('$')) return document
  const pair = PAIRS.find((names) => names.every((field) => document.has(field)))
  if (document.size > (pair?.length ?? 1)) return document
  const name = pair?.[0] ?? first
  const value = document.get(name) ?? null
  if (value === null) return document
  const double = isTagged(value) && value.type === 'double' ? value : undefined
  const text = (...path: string[]): string => {
    const found = valueAt(document, ...path)
    if (isTagged(found) && found.type === 'oid') return found.text
    if (typeof found === 'object' || found === undefined)
      throw new SyntaxError(`${path.join('.')} is missing or invalid`)
    return String(found)
  }
  const optionalText = (field: string, fallback: string): string =>
    (valueAt(document, name, field) ?? '') === '' ? fallback : text(name, field)
  switch (name) {
    case '$numberInt':
      return Number(parseInteger(double ? String(double.value) : text(name), 32))
    case '$numberLong':
      return parseInteger(text(name), 64)
    case '$numberDouble':
      return double ?? parseDouble(text(name))
    case '$numberDecimal':
      return { type: 'numberDecimal', text: text(name) }
    case '$oid':
      return { type: 'oid', text: text(name).toLowerCase() }
    case '$symbol':
      return { type: 'symbol', text: text(name) }
    case '$code':
      return { type: 'code', text: text(name), scope: document.get('$scope') }
    case '$date':
      return parseDate(value)
    case '$binary': {
      const [data, subtype] = isDocument(value)
        ? [text(name, 'base64'), optionalText('subType', '0')]
        : [text(name), text('$type')]
      const bytes = parseBase64(data)
      if (bytes === undefined || !/^[\da-f]{1,2}$/i.test(subtype))
        throw new SyntaxError('A $binary is invalid')
      return { type: 'binary', subtype: Number.parseInt(subtype, 16), bytes }
    }
    case '$uuid': {
      const bytes = Buffer.from(text(name).replaceAll('-', ''), 'hex')
      if (bytes.length !== 16) throw new SyntaxError('A $uuid is invalid')
      return { type: 'binary', subtype: 4, bytes }
    }
    case '$regularExpression':
      return { type: 'regex', pattern: text(name, 'pattern'), options: optionalText('options', '') }
    case '$regex':
      // Without options, it is the operator of a query.
      return document.has('$options')
        ? { type: 'regex', pattern: text(name), options: text('$options') }
        : document
    case '$timestamp': {
      const [seconds, increment] = [Number(text(name, 't')), Number(text(name, 'i'))]
      return { type: 'timestamp', seconds, increment }
    }
    case '$dbPointer':
      return { type: 'dbPointer', collection: text(name, '$ref'), id: text(name, '$id') }
    case '$minKey':
      return { type: 'minKey' }
    case '$maxKey':
      return { type: 'maxKey' }
    case '$undefined':
      return { type: 'undefined' }
    default:
      return document
  }
}

/** Throws a SyntaxError, which does not quote the text. */
export function fromJson(text: string): Bson {
  const strict = unlessThrown(() => parseJsonNode(text))
  return toBson(strict ?? parseJsonNode(shellToJson(text), { leadingZeros: true }))
}

/** Throws a SyntaxError. */
export function documentFromJson(text: string): Document {
  const document = fromJson(text)
  if (!isDocument(document)) throw new SyntaxError('The JSON is not an object')
  return document
}
