// Reads all forms of extended JSON. Like MongoDB's Java driver, it also takes what people write in
// its shell: single quotes, names without quotes, /patterns/, and ObjectId(…) or ISODate(…).
import { ownValue } from '@samsa/stdx'
import { isDocument, isTagged, valueAt } from './bson.ts'
import type { Bson, Document } from './bson.ts'

const TOKEN =
  /"[^"\\]*(?:\\.[^"\\]*)*"|'[^'\\]*(?:\\.[^'\\]*)*'|\/(?:[^/\\]|\\.)+\/\w*|[\w$.+-]+|\S/gs
const NUMBER = /^-?(\d+(\.\d*)?(e[+-]?\d+)?|Infinity|NaN)$/i
const WORDS: Readonly<Record<string, Bson>> = { null: null, true: true, false: false }
const SHELL_TYPES: Readonly<Record<string, string>> = {
  ObjectId: '$oid',
  ISODate: '$date',
  NumberInt: '$numberInt',
  NumberLong: '$numberLong',
  NumberDecimal: '$numberDecimal',
}

function unquote(token: string): string {
  const text = token.slice(1, -1)
  if (!text.includes('\\')) return text
  const escaped = text.replaceAll(/\\.|"/gs, (part) =>
    part === '"' ? '\\"' : part === "\\'" ? "'" : part,
  )
  return JSON.parse(`"${escaped}"`)
}

function parseNumber(token: string): Bson {
  if (!/^-?\d+$/.test(token)) return { type: 'double', value: Number(token) }
  const value = Number(token)
  return value === (value | 0) ? value : BigInt(token)
}

function parseDate(value: Bson): Bson {
  const ms = typeof value === 'string' ? Date.parse(value) : value
  if (typeof ms !== 'bigint' && !Number.isInteger(ms)) throw new SyntaxError('A $date is invalid')
  return { type: 'date', ms: typeof ms === 'bigint' ? ms : BigInt(Number(ms)) }
}

/** The value for which a document such as `{"$oid": …}` stands, or else the document. */
function interpret(document: Document): Bson {
  const [name = '', value = null] = document.entries().next().value ?? []
  if (!name.startsWith('$')) return document
  const text = (...path: string[]): string => {
    const found = valueAt(document, ...path)
    if (isTagged(found) && found.type === 'oid') return found.text
    if (typeof found === 'object' || found === undefined)
      throw new SyntaxError(`${path.join('.')} is missing or invalid`)
    return String(found)
  }
  switch (name) {
    case '$numberInt':
      return Number(text(name))
    case '$numberLong':
      return BigInt(text(name))
    case '$numberDouble':
      return { type: 'double', value: Number(text(name)) }
    case '$numberDecimal':
      return { type: 'numberDecimal', text: text(name) }
    case '$oid':
      return { type: 'oid', text: text(name) }
    case '$symbol':
      return { type: 'symbol', text: text(name) }
    case '$code':
      return { type: 'code', text: text(name), scope: document.get('$scope') }
    case '$date':
      return parseDate(value)
    case '$binary': {
      const [data, subtype] = isDocument(value)
        ? [text(name, 'base64'), text(name, 'subType')]
        : [text(name), text('$type')]
      const bytes = Buffer.from(data, 'base64')
      return { type: 'binary', subtype: Number.parseInt(subtype, 16), bytes }
    }
    case '$regularExpression':
      return { type: 'regex', pattern: text(name, 'pattern'), options: text(name, 'options') }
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
  const tokens: readonly string[] = text.match(TOKEN) ?? []
  let at = 0
  const take = (token: string): boolean => tokens[at] === token && ++at > 0
  const unexpected = (what: string): SyntaxError =>
    new SyntaxError(`Expected ${what} as token ${at + 1} of the JSON`)

  function expect(token: string): void {
    if (!take(token)) throw unexpected(`"${token}"`)
  }

  function items<T>(end: string, item: () => T): T[] {
    const found: T[] = []
    while (!take(end)) {
      if (found.length > 0) expect(',')
      found.push(item())
    }
    return found
  }

  function field(): [string, Bson] {
    const token = tokens[at] ?? ''
    if (!/^([\w$]|['"].)/s.test(token)) throw unexpected('a name')
    at++
    expect(':')
    return [/^['"]/.test(token) ? unquote(token) : token, value()]
  }

  function value(): Bson {
    if (take('{')) return interpret(new Map(items('}', field)))
    if (take('[')) return items(']', value)
    const token = tokens[at++] ?? ''
    if (/^['"]./s.test(token)) return unquote(token)
    if (NUMBER.test(token)) return parseNumber(token)
    const word = ownValue(WORDS, token)
    if (word !== undefined) return word
    const [, pattern, options = ''] = /^\/(.+)\/(\w*)$/s.exec(token) ?? []
    if (pattern !== undefined) return { type: 'regex', pattern, options }
    const type = ownValue(SHELL_TYPES, token)
    if (type !== undefined && take('('))
      return interpret(new Map([[type, items(')', value)[0] ?? null]]))
    at--
    throw unexpected('a value')
  }

  const result = value()
  if (at < tokens.length) throw unexpected('the end')
  return result
}

/** Throws a SyntaxError. */
export function documentFromJson(text: string): Document {
  const document = fromJson(text)
  if (!isDocument(document)) throw new SyntaxError('The JSON is not an object')
  return document
}
