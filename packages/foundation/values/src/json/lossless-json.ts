// JSON as plain objects, with exact numbers. The runtime's own parser builds those the fastest.
import { hiddenField } from '../hidden-field.ts'

/** A value that `JSON.stringify` writes as this text, which must be a JSON number or literal. */
export const rawJson = (text: string): unknown => JSON.rawJSON(text)

/** `JSON.parse`, with the result of `revive` in the place of each number. Throws a SyntaxError. */
export function reviveNumbers(
  text: string,
  revive: (source: string, value: number, key: string, holder: object) => unknown,
): unknown {
  return JSON.parse(text, function (this: object, key, value: unknown, { source = '' }) {
    return typeof value === 'number' ? revive(source, value, key, this) : value
  })
}

/**
 * The property under which a decoded object keeps the content that it cannot show. Only such
 * objects have it. It is enumerable, so that `{ ...value }` copies it.
 */
export const KEPT: unique symbol = Symbol.for('samsa.kept')

/** Gives a copy the hidden content of its original, and returns it. */
export function withKeptOf<Copy extends object>(original: object, copy: Copy): Copy {
  return KEPT in original ? Object.assign(copy, { [KEPT]: original[KEPT] }) : copy
}

interface JsonKept {
  readonly format: 'JSON'
  /** By property or index: the text of a number that a double has rounded. */
  readonly numbers: Map<string, string>
}

/** The time to read and print an integer grows faster than its length. */
export const MAX_JSON_DIGITS = 150_000
/** A double returns any 15 digits. */
const LONG_NUMBER_LENGTH = 16
const NUMBER_OR_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.]*(?:[eE][-+]?\d+)?/g
/** Numbers such as 2.0 and 1e3, which other languages read as floats. */
const SPELLED_NUMBER = /\.\d*0[\s,}\]]|\d[eE][-+]?\d+[\s,}\]]|-0[\s,}\]]/
const MAX_PLAIN_DEPTH = 200

/** The JSON from which an object was parsed. */
const sources = hiddenField<string>('samsa.json.source.1')

function significantDigits(number: string): string {
  const digits = number.replace(/[eE].*/, '').replace(/[-+.]/g, '')
  let end = digits.length
  while (digits[end - 1] === '0') end--
  return digits.slice(0, end).replace(/^0+/, '')
}

/** Whether the double that is nearest to a JSON number prints other digits. */
export function isRoundedByDouble(source: string): boolean {
  return significantDigits(String(Number(source))) !== significantDigits(source)
}

/** Like `isRoundedByDouble`, but false for a double in full, such as C's 0.10000000000000001. */
export function exceedsDouble(source: string): boolean {
  if (source.length < LONG_NUMBER_LENGTH) return false
  const double = Number(source)
  if (String(double) === source || !isRoundedByDouble(source)) return false
  const digits = significantDigits(source)
  return significantDigits(double.toPrecision(Math.min(digits.length, 100))) !== digits
}

/** The names before the numbers that fit neither a double nor 64 bits. The JSON must be valid. */
export function findLongNumbers(text: string): string[] {
  const names: string[] = []
  if (!hasLongNumber(text)) return names
  let name = '""'
  for (const { 0: token, index } of text.matchAll(NUMBER_OR_STRING)) {
    if (token.startsWith('"')) {
      if (/^\s*:/.test(text.slice(index + token.length))) name = token
    } else if (!isInt64(token) && exceedsDouble(token)) names.push(JSON.parse(name) as string)
  }
  return names
}

function isInt64(source: string): boolean {
  return /^-?\d{1,19}$/.test(source) && BigInt.asIntN(64, BigInt(source)) === BigInt(source)
}

function needsBigint(source: string, bigints: boolean | undefined): boolean {
  if (bigints === false || !/^-?\d{16,}$/.test(source)) return false
  if (source.length > MAX_JSON_DIGITS)
    throw new RangeError(`An integer has more than ${MAX_JSON_DIGITS} digits`)
  return bigints === true
    ? !Number.isSafeInteger(Number(source))
    : String(Number(source)) !== source
}

function isDigitOrPoint(code: number): boolean {
  return code <= 0x39 && code >= 0x2e && code !== 0x2f
}

/** Looks at few characters of most records, unlike a regular expression. */
function hasLongNumber(text: string): boolean {
  for (let start = 0; start + LONG_NUMBER_LENGTH <= text.length;) {
    let at = start + LONG_NUMBER_LENGTH - 1
    while (at >= start && isDigitOrPoint(text.charCodeAt(at))) at--
    if (at < start) return true
    start = at + 1
  }
  return false
}

/** Whether `JSON.parse` would change a number. The text must be valid JSON. */
export function hasInexactNumbers(text: string, bigints?: boolean): boolean {
  if (!hasLongNumber(text)) return false
  for (const [token] of text.matchAll(NUMBER_OR_STRING)) {
    if (token.length < LONG_NUMBER_LENGTH || token.startsWith('"')) continue
    if (needsBigint(token, bigints) || isRoundedByDouble(token)) return true
  }
  return false
}

/** Notes the JSON of a parsed object, so that its numbers are written in the same spelling. */
export function withJsonSource(value: unknown, text: string): unknown {
  if (typeof value === 'object' && value !== null) sources.set(value, text)
  return value
}

/** Whether a parsed object had a number such as 2.0, which `JSON.stringify` spells differently. */
export function hasSpelledNumbers(value: unknown): boolean {
  const source = sources.get(value)
  return source !== undefined && SPELLED_NUMBER.test(source)
}

/** Lets a value that was made from a parsed object spell its numbers alike, and returns it. */
export function withSpellingOf<T>(original: unknown, made: T): T {
  const source = sources.get(original)
  if (source === undefined || sources.get(made) !== undefined) return made
  return SPELLED_NUMBER.test(source) ? (withJsonSource(made, source) as T) : made
}

/**
 * `JSON.parse`, but an integer whose digits a number would change is a bigint. With `bigints: true`
 * all integers beyond 2^53 are, and with false none. Other numbers are rounded, and their object
 * or array keeps their digits for {@link stringifyExactJson}. Throws a SyntaxError.
 */
export function parseExactJson(text: string, bigints?: boolean): unknown {
  return withJsonSource(parseNumbers(text, bigints), text)
}

/** Like {@link parseJson}, but long fractions keep their digits too. It is slower. */
export function parseJsonDigits(text: string): unknown {
  return parseNumbers(text, true)
}

function parseNumbers(text: string, bigints: boolean | undefined): unknown {
  const plain: unknown = JSON.parse(text)
  if (!hasInexactNumbers(text, bigints)) return plain
  return reviveNumbers(text, (source, value, key, holder: { [KEPT]?: JsonKept }) => {
    if (source.length < LONG_NUMBER_LENGTH) return value
    if (needsBigint(source, bigints)) return BigInt(source)
    if (isRoundedByDouble(source)) {
      holder[KEPT] ??= { format: 'JSON', numbers: new Map() }
      holder[KEPT].numbers.set(key, source)
    }
    return value
  })
}

/**
 * `JSON.parse`, but integers beyond 2^53 are bigints. It keeps nothing for a later writer. Throws a
 * SyntaxError, or a RangeError for more than MAX_JSON_DIGITS digits.
 */
export function parseJson(text: string): unknown {
  const plain: unknown = JSON.parse(text)
  if (!hasLongNumber(text) || !mayHaveUnsafeNumber(plain, 0)) return plain
  return reviveNumbers(text, (source, value) =>
    needsBigint(source, true) ? BigInt(source) : value,
  )
}

function mayHaveUnsafeNumber(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER
  if (typeof value !== 'object' || value === null) return false
  if (depth > MAX_PLAIN_DEPTH) return true
  if (Array.isArray(value)) return value.some((item) => mayHaveUnsafeNumber(item, depth + 1))
  for (const name in value)
    if (mayHaveUnsafeNumber((value as Members)[name], depth + 1)) return true
  return false
}

/** Bytes become base64, Dates ISO 8601, and NaN and the infinities their names. */
export function printJson(root: unknown, indent?: number): string {
  function show(this: Members, key: string, value: unknown): unknown {
    const original = this[key]
    if (original instanceof Uint8Array) return Buffer.from(original).toString('base64')
    if (typeof value === 'bigint') return rawJson(String(value))
    if (typeof value !== 'number') return value
    const digits = findKeptDigits(this, key, value)
    if (digits !== undefined) return rawJson(digits)
    return Number.isFinite(value) ? value : String(value)
  }
  return JSON.stringify(root, show, indent)
}

/** The digits of a parsed number in an object or array, unless the program has replaced it. */
export function findKeptDigits(holder: object, key: string, value: number): string | undefined {
  const kept = (holder as { [KEPT]?: JsonKept })[KEPT]
  const source = kept?.format === 'JSON' ? kept.numbers.get(key) : undefined
  return source !== undefined && Number(source) === value ? source : undefined
}

/**
 * `JSON.stringify` with bigints, and with the digits that {@link parseExactJson} has kept. Throws a
 * TypeError for NaN, infinities, invalid Dates, Maps and Sets, which would become null and {}.
 * `isPlain` saves a pass over a value that is known to have none of all these.
 */
export function stringifyExactJson(
  value: unknown,
  isPlain = needsNoReplacer(value, 0),
): string | undefined {
  const text: string | undefined = JSON.stringify(value, isPlain ? undefined : replace)
  const source = sources.get(value)
  const isSpelled = source !== undefined && source !== text && SPELLED_NUMBER.test(source)
  if (!isSpelled) return text
  const unchanged = isPlain
    ? JSON.stringify(JSON.parse(source))
    : JSON.stringify(parseExactJson(source), replace)
  return unchanged === text ? source : respell(value, source)
}

/** Writes each number as `source` spells it, if that has an equal one at the same place. */
function respell(root: unknown, source: string): string {
  const spellings = reviveNumbers(source, (text) => new Spelling(text))
  const models = new Map<unknown, unknown>()
  return JSON.stringify(root, function (this: object, key, value: unknown) {
    const model = models.size === 0 ? spellings : (models.get(this) as Members | null)?.[key]
    if (typeof value === 'object') models.set(value, model)
    const replaced = replace.call(this, key, value)
    const isSame = model instanceof Spelling && Object.is(Number(model.text), replaced)
    return isSame && !isRoundedByDouble(model.text) ? rawJson(model.text) : replaced
  })
}

type Members = Record<string | symbol, unknown>

class Spelling {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

function replace(this: object, key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return rawJson(String(value))
  const digits = typeof value === 'number' ? findKeptDigits(this, key, value) : undefined
  if (digits !== undefined) return rawJson(digits)
  // A replacer gets the result of `toJSON`.
  const shown = describeLost(value ?? (this as Members)[key])
  if (shown === undefined) return value
  throw new TypeError(`JSON cannot represent ${shown}${key && ` in "${key}"`}; convert it first`)
}

/** Undefined if JSON can hold the value. */
function describeLost(value: unknown): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value)
  if (isInvalidDate(value)) return 'an invalid Date'
  if (value instanceof Promise) return 'a promise that was not awaited'
  return isCollection(value) ? 'a Map or Set' : undefined
}

/** Whether it is a Date without a time, which `JSON.stringify` writes as null. */
export function isInvalidDate(value: unknown): boolean {
  return value instanceof Date && Number.isNaN(value.getTime())
}

const isCollection = (value: unknown): boolean => value instanceof Map || value instanceof Set

/** Whether `JSON.stringify` alone writes all of a value. */
function needsNoReplacer(value: unknown, depth: number): boolean {
  if (typeof value === 'number') return Number.isFinite(value)
  if (typeof value !== 'object') return typeof value !== 'bigint'
  if (value === null || value instanceof Date) return !isInvalidDate(value)
  const members = value as Members
  if (depth > MAX_PLAIN_DEPTH || members[KEPT] !== undefined) return false
  if (Array.isArray(value)) return value.every((item) => needsNoReplacer(item, depth + 1))
  if (value.constructor !== Object && describeLost(value) !== undefined) return false
  for (const key in members) {
    const member = members[key]
    if (typeof member !== 'string' && !needsNoReplacer(member, depth + 1)) return false
  }
  return true
}
