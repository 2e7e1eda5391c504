// The payloads of JSON Schema: `JSON.stringify` and `JSON.parse`, with Ajv's validation and checks
// for what these two would change silently.
import { messageOf } from '@samsa/stdx'
import {
  checkJsonSize,
  DecodeLimitError,
  hasInexactNumbers,
  isInvalidDate,
  KEPT,
  MAX_JSON_DIGITS,
  parseExactJson,
  stringifyExactJson,
  withJsonSource,
  withKeptOf,
} from '@samsa/values'
import { expected, fail, failOverLimit, within } from '@samsa/values/errors'
import { isStackOverflow } from '../invalid-schema.ts'
import { MAX_DEPTH } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'
import type { Write } from './byte-writer.ts'
import type { JsonValidator } from './json-validator.ts'

export function jsonEncoder(validators: readonly JsonValidator[], bigints: boolean): Write {
  return (writer, value) => {
    const isPlain = checkJson(value, bigints, 0)
    const text = stringifyExactJson(value, isPlain) ?? expected('a JSON value', value)
    const checked = isPlain || validators.length === 0 ? value : JSON.parse(text)
    for (const validate of validators) {
      const error = validate(checked)
      if (error !== undefined) throw error
    }
    writer.text(text)
  }
}

/**
 * Rejects what `JSON.stringify` would lose: it writes NaN as null, and a Map as {}. Returns whether
 * the value equals its JSON form, which a Date or an instance with getters does not.
 */
function checkJson(value: unknown, bigints: boolean, depth: number): boolean {
  if (typeof value === 'number') return Number.isFinite(value) || expected('a finite number', value)
  if (typeof value === 'bigint' && !bigints && !('toJSON' in BigInt.prototype))
    fail('a bigint is not written with bigints: false')
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean'
  if (value === null) return true
  const members = value as Record<string, unknown>
  if (typeof members['toJSON'] === 'function')
    return isInvalidDate(value) && expected('a JSON value', value)
  if (depth >= MAX_DEPTH)
    fail(`the value contains itself or is nested more than ${MAX_DEPTH} levels deep`)
  let isPlain = (Array.isArray(value) || value.constructor === Object) && !(KEPT in value)
  const hasNoJsonForm =
    !isPlain && (value instanceof Map || value instanceof Set || value instanceof Promise)
  if (hasNoJsonForm) expected('a JSON value', value)
  let key: string | number = 0
  try {
    if (Array.isArray(value)) {
      for (let index = 0; index < value.length; key = ++index)
        isPlain = checkJson(value[index], bigints, depth + 1) && isPlain
    } else {
      for (const name in members) {
        const member = members[name]
        key = name
        if (typeof member === 'string' || !Object.prototype.hasOwnProperty.call(members, name))
          continue
        isPlain = checkJson(member, bigints, depth + 1) && isPlain
      }
    }
  } catch (error) {
    throw within(error, key)
  }
  return isPlain
}

/**
 * Tries `validators` until one accepts the value. Each gets its own copy, because a validator may
 * add defaults.
 */
export function jsonDecoder(
  validators: readonly JsonValidator[],
  bigints: boolean | undefined,
): Read {
  const decode = (text: string): unknown => {
    let value = parse(text)
    let error = validators[0]?.(value)
    for (let next = 1; error !== undefined && next < validators.length; next++)
      error = validators[next]?.((value = parse(text)))
    if (error !== undefined) throw error
    const isInexact = hasInexactNumbers(text, bigints)
    return withJsonSource(
      isInexact ? withExactNumbers(value, parseExactJson(text, bigints)) : value,
      text,
    )
  }
  return (reader) => {
    try {
      const text = reader.string(reader.end - reader.at)
      if (text.length > (reader.maxElements || Infinity)) checkJsonSize(text, reader.maxElements)
      return decode(text)
    } catch (error) {
      if (error instanceof DecodeLimitError) failOverLimit(error)
      // `JSON.parse` takes any depth, but a recursive schema is validated by recursion.
      if (isStackOverflow(error)) fail('the value is nested too deeply')
      if (error instanceof RangeError)
        failOverLimit(new DecodeLimitError(MAX_JSON_DIGITS, 'digits'))
      throw error
    }
  }
}

/**
 * Copies the bigints and kept digits of `exact` into `value`. Ajv only knows numbers, and may have
 * added defaults to `value`.
 */
function withExactNumbers(value: unknown, exact: unknown): unknown {
  if (typeof exact !== 'object' || exact === null) return exact
  const target = value as Record<string, unknown>
  for (const [key, member] of Object.entries(exact))
    target[key] = withExactNumbers(target[key], member)
  return withKeptOf(exact, target)
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    return fail(`the payload is not JSON: ${messageOf(error)}`)
  }
}
