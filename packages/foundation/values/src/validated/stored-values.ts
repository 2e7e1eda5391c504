// The bytes of keys and values that only their own application reads: in stores, changelogs and
// repartition topics. They hold a validator's output, and are read without the validator.
//
// A value that the serde's own format holds exactly is written in that format. Any other is JSON:
//   {"$samsa":"output","output":…,"input":…}  typed JSON; `input` if a sink could not derive it
//   {"$samsa":"output","record":…,"output":…} the input in the serde's format, in base64
//   {"$samsa":"input","input":…}              for outputs with instances of the program's classes
import { unlessThrown } from '@samsa/stdx'
import { hasSpelledNumbers, parseExactJson, stringifyExactJson } from '../json/lossless-json.ts'
import { findHiddenFormat, withHiddenContentOf } from './hidden-content.ts'
import { copyData, isLiteral, listAdditions, mapProperties, toJsonForm } from './plain-data.ts'
import type { Properties } from './plain-data.ts'
import { findDifference, fromTypedJson, sortDeeply, toTypedJson, TYPE_TAG } from './typed-json.ts'
import { findOrigin } from './validator.ts'
import type { Origin, Validator } from './validator.ts'

const ENVELOPE = `{"${TYPE_TAG}":`
const BEFORE_RECORD = Buffer.from(`${ENVELOPE}"output","record":"`)
const MAX_SHAPES = 10_000

/** A serde's own format, without its validator. */
export interface StoredFormat<Context> {
  /** Undefined if `read` would return another value. */
  readonly writeExactly: (value: unknown, context: Context) => Buffer | undefined
  readonly write: (value: unknown, context: Context) => Buffer
  readonly read: (bytes: Buffer, context: Context) => unknown
  /** Adds the defaults that the schema declares. */
  readonly addDefaults?: ((value: unknown) => unknown) | undefined
}

export function isEnvelope(bytes: Buffer): boolean {
  return (
    bytes[2] === ENVELOPE.charCodeAt(2) && bytes.toString('latin1', 0, ENVELOPE.length) === ENVELOPE
  )
}

/** The bytes in the serde's own format that an envelope holds, if any. */
export function findEnclosedRecord(envelope: Buffer): Buffer | undefined {
  const { length } = BEFORE_RECORD
  if (!BEFORE_RECORD.equals(envelope.subarray(0, length))) return undefined
  return Buffer.from(envelope.toString('latin1', length, envelope.indexOf('"', length)), 'base64')
}

/** Undefined if the output has instances of classes. */
export function writeEnvelope(
  output: unknown,
  input?: unknown,
  record?: Buffer,
): Buffer | undefined {
  let hasInstances = false
  const typed = toTypedJson(output, () => (hasInstances = true))
  if (hasInstances) return undefined
  const members = {
    record: record?.toString('base64'),
    output: typed,
    input: input === undefined ? undefined : toTypedJson(input),
  }
  return Buffer.from(stringifyExactJson({ [TYPE_TAG]: 'output', ...members }) ?? '')
}

export function readEnvelope(bytes: Buffer): { output: unknown; input: unknown } {
  const { output, input } = parseExactJson(bytes.toString(), false) as Properties
  return { output: fromTypedJson(output), input: fromTypedJson(input) }
}

export class StoredValues<Context> {
  readonly #validator: Validator
  readonly #format: StoredFormat<Context>
  /** Values of these shapes need no upgrade. */
  readonly #currentShapes = new Set<string>()
  /** Most values have the shape of this one, which is faster to check than to describe theirs. */
  #lastNoted: unknown

  constructor(validator: Validator, format: StoredFormat<Context>) {
    this.#validator = validator
    this.#format = format
  }

  writeValue(output: unknown, context: Context): Buffer {
    if (!hasShapeOf(this.#lastNoted, output)) this.#noteShape(output)
    const origin = findOrigin(output)
    const own = origin?.validator.source === this.#validator.source ? origin : undefined
    const isInputLost = own?.snapshot !== undefined && !this.#onlyAddsDefaults(own.input, output)
    // The input may carry more than its properties, such as unknown fields of Protobuf.
    const plain = own !== undefined && own.snapshot === undefined ? own.input : output
    const exact = isInputLost ? undefined : this.#format.writeExactly(plain, context)
    if (exact !== undefined) return exact
    const record = this.#writeRecord(output, own, context)
    const input = isInputLost && record === undefined ? own.input : undefined
    return writeEnvelope(output, input, record) ?? this.#writeInput(output, record)
  }

  readValue(bytes: Buffer, context: Context): unknown {
    if (!isEnvelope(bytes)) return this.#upgrade(this.#format.read(bytes, context))
    const { output: stored, input } = readEnvelope(bytes)
    const record = findEnclosedRecord(bytes)
    const carried = record === undefined ? input : this.#format.read(record, context)
    if (stored === undefined) return this.#validator.parse(carried)
    const output = this.#upgrade(stored)
    return carried === undefined ? output : this.#validator.remember(output, carried)
  }

  /**
   * A key has the bytes that it has in other topics, so that both are partitioned alike. Only one
   * that has no such bytes gets an envelope.
   */
  writeKey(output: unknown, context: Context): Buffer {
    const input = this.#validator.invertKey(output)
    if (input !== undefined) return this.#format.write(input, context)
    return writeEnvelope(sortDeeply(output)) ?? this.#writeInput(sortDeeply(output))
  }

  readKey(bytes: Buffer, context: Context): unknown {
    if (!isEnvelope(bytes)) {
      const carried = this.#format.read(bytes, context)
      return withHiddenContentOf(carried, this.#validator.read(carried))
    }
    const { output, input } = readEnvelope(bytes)
    return output === undefined ? this.#validator.read(input) : output
  }

  #onlyAddsDefaults(input: unknown, output: unknown): boolean {
    if (findDifference(input, output, true) !== undefined) return false
    if (listAdditions(output, input).length > 0) return false
    const defaults = this.#validator.listDefaults(input, output)
    return defaults.length === listAdditions(input, output).length
  }

  /**
   * The input in the serde's format, if typed JSON would not do: that keeps the digits of numbers
   * but no other hidden content, and a later schema cannot resolve it.
   */
  #writeRecord(output: unknown, origin: Origin | undefined, context: Context): Buffer | undefined {
    const isNeeded =
      origin === undefined
        ? (findHiddenFormat(output) ?? 'JSON') !== 'JSON'
        : this.#validator.carrier.isJson !== true || hasSpelledNumbers(origin.input)
    if (!isNeeded) return undefined
    const input = unlessThrown(() => this.#validator.invert(output))
    if (input !== undefined) return this.#format.write(input, context)
    throw this.#validator.carrier.createError(
      "the value has content that the program's schema does not show, and a store can only keep " +
        'that in an input of the validator. Use z.codec for its transforms, or set ' +
        "unknownFields to 'drop'",
      [],
    )
  }

  #writeInput(output: unknown, record?: Buffer): Buffer {
    if (record !== undefined)
      return Buffer.from(`${BEFORE_RECORD.toString()}${record.toString('base64')}"}`)
    const input = toTypedJson(this.#validator.invert(output))
    return Buffer.from(JSON.stringify({ [TYPE_TAG]: 'input', input }))
  }

  /**
   * A value of a shape that this process has not written may be from an earlier version of the
   * validator. It gets the defaults and the types of this one, and keeps all that it has.
   */
  #upgrade(stored: unknown): unknown {
    if (hasShapeOf(this.#lastNoted, stored)) return stored
    const shape = describeShape(stored)
    if (this.#currentShapes.has(shape)) return stored
    const result = this.#validator.readAnyForm(stored)
    const upgraded =
      result === undefined ? (this.#format.addDefaults?.(stored) ?? stored) : merge(stored, result)
    if (describeShape(upgraded) !== shape) return withHiddenContentOf(stored, upgraded)
    this.#noteShape(stored)
    return stored
  }

  #noteShape(value: unknown): void {
    if (this.#currentShapes.size >= MAX_SHAPES) this.#currentShapes.clear()
    this.#currentShapes.add(describeShape(value))
    this.#lastNoted = copyData(value)
  }
}

/** `stored`, with the properties that only `result` has, and with its types for the same JSON. */
function merge(stored: unknown, result: unknown): unknown {
  if (stored === undefined) return result
  if (Array.isArray(stored) && Array.isArray(result) && stored.length === result.length)
    return stored.map((item, index) => merge(item, result[index]))
  if (isLiteral(stored) && isLiteral(result))
    return mapProperties({ ...result, ...stored }, (_, name) => merge(stored[name], result[name]))
  const isSameJson = (['text', 'number'] as const).some(
    (style) => findDifference(toJsonForm(result, style), stored) === undefined,
  )
  const isSameTime = result instanceof Date && Date.parse(String(stored)) === result.getTime()
  return isSameJson || isSameTime ? result : stored
}

/** Whether a value has the names and types of `model`, and its items those of the first item. */
function hasShapeOf(model: unknown, value: unknown): boolean {
  if (typeof value !== 'object' || value === null)
    return value === null ? model === null : typeof model === typeof value
  if (Array.isArray(value))
    return Array.isArray(model) && value.every((item) => hasShapeOf(model[0], item))
  if (!isLiteral(value) || !isLiteral(model)) return value.constructor === model?.constructor
  for (const name in value) if (!hasShapeOf(model[name], value[name])) return false
  for (const name in model) if (value[name] === undefined) return false
  return true
}

/** The names and types of a value's properties. */
function describeShape(value: unknown): string {
  if (typeof value !== 'object') return typeof value
  if (Array.isArray(value)) return `[${[...new Set(value.map(describeShape))].join()}]`
  if (!isLiteral(value)) return value?.constructor.name ?? 'null'
  let shape = '{'
  for (const name in value)
    if (value[name] !== undefined) shape += `${name}:${describeShape(value[name])},`
  return `${shape}}`
}
