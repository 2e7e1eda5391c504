// Schemas for what clients send. Parameters of a URL are strings, and fields of JSON have their own
// types. Each message is a whole sentence.
import { isUtf8 } from 'node:buffer'
import { HttpError, plainObject, rejectWith, validate } from '@samsa/http'
import type { Problem } from '@samsa/http'
import { messageOf } from '@samsa/stdx'
import { parseJsonDigits, reviveNumbers } from '@samsa/values'
import * as v from 'valibot'

export function invalidInput({ message }: Problem): HttpError {
  return new HttpError(400, message)
}

export function parse<Output>(schema: v.GenericSchema<unknown, Output>, given: unknown): Output {
  return validate(schema, given, invalidInput)
}

export function decodeMessage(bytes: Buffer): string {
  if (!isUtf8(bytes))
    rejectWith(400, 'The message is not UTF-8. For other bytes use the format base64')
  return bytes.toString()
}

const LARGE_EXPONENT = /[\s:,[]-?\d+(?:\.\d+)?[eE][-+]?\d{3,}[\s,\]}]/

function requireDouble(source: string, value: number): number {
  const hasVanished = value === 0 && /^[^eE]*[1-9]/.test(source)
  if (Number.isFinite(value) && !hasVanished) return value
  throw new RangeError(`the number ${source.slice(0, 50)} is beyond the range of a double`)
}

export function parseMessage(text: string): unknown {
  try {
    if (LARGE_EXPONENT.test(text)) reviveNumbers(text, requireDouble)
    return parseJsonDigits(text)
  } catch (error) {
    return rejectWith(400, `The message is not JSON: ${messageOf(error)}`)
  }
}

/** A misspelt name would be ignored without this check. */
export function checkNames<Given extends object>(
  what: string,
  given: Given,
  names: readonly string[],
): Given {
  const unknown = Object.keys(given).find((name) => !names.includes(name))
  if (unknown === undefined) return given
  return rejectWith(400, `${what} cannot have ${unknown.slice(0, 50)}, only ${names.join(', ')}`)
}

const TOPIC = 'The name of a topic has 1 to 249 letters, digits, dots, hyphens and underscores'
export const topicSchema = v.pipe(v.string(TOPIC), v.regex(/^[\w.-]{1,249}$/, TOPIC))

/** An object with no other fields than these. Only `topic` and `value` are ever required. */
export function fields<Entries extends v.ObjectEntries>(what: string, entries: Entries) {
  const names = Object.keys(entries)
  return v.pipe(
    plainObject(`${what} must be a JSON object`),
    v.transform((given) => checkNames(what, given, names)),
    v.strictObject(entries, ({ expected }) =>
      expected === '"topic"' ? TOPIC : 'A record needs a value. It may be null',
    ),
  )
}

export function wholeNumber(name: string) {
  const isWhole = (given: unknown): boolean =>
    (typeof given === 'number' || typeof given === 'string') && /^\d{1,15}$/.test(String(given))
  return v.pipe(
    v.unknown(),
    v.check(isWhole, `${name} must be a whole number`),
    v.transform(Number),
    v.metadata({ type: 'integer', minimum: 0 }),
  )
}

/** The first choice is the default. */
export function choice<const Choice extends string>(
  name: string,
  choices: readonly [Choice, ...Choice[]],
) {
  return v.nullish(v.picklist(choices, `${name} must be one of ${choices.join(', ')}`), choices[0])
}
