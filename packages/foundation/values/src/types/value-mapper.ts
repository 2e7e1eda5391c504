import { isPlainObject, mapValues } from '@samsa/stdx'
import { findKeptDigits, withKeptOf } from '../json/lossless-json.ts'
import { within } from '../value-error.ts'
import { fieldReader, identityOf } from './data-type.ts'
import type { DataType, MapType, StructType, UnionType } from './data-type.ts'
import { logicalTypeOf } from './logical-names.ts'

/** `digits` are those of a JSON number that its double has rounded. */
export type Convert = (value: unknown, digits?: string) => unknown
/** Returns the conversion of a type's values other than null, or undefined to look inside them. */
type Choose = (type: DataType) => Convert | undefined

const same: Convert = (value) => value

/**
 * Returns a function that copies a decoded value with some of its parts converted, or undefined if
 * the type has no such parts. What has another shape than its type stays as it is. An
 * InvalidValueError gets the path of its part. `restoresNulls` applies each `nullsField`.
 */
export function valueMapper(
  root: DataType,
  choose: Choose,
  { restoresNulls = false } = {},
): Convert | undefined {
  const structs = new Map<object, Convert | undefined>()
  let isNeeded = false

  function compile(type: DataType): Convert | undefined {
    const chosen = choose(type)
    if (chosen !== undefined) {
      isNeeded = true
      return (value, digits) =>
        value === null || value === undefined ? value : chosen(value, digits)
    }
    if (type.type === 'array') return listMapper(compile(type.items))
    if (type.type === 'map') return mapMapper(type, compile)
    if (!('fields' in type)) return undefined
    const identity = identityOf(type)
    if (!structs.has(identity)) {
      isNeeded ||= restoresNulls && type.fields.some(({ nullsField }) => nullsField !== undefined)
      // Its uses within itself get this function.
      structs.set(identity, (value) => (structs.get(identity) ?? same)(value))
      const mapper =
        type.type === 'union'
          ? unionMapper(type, compile)
          : structMapper(type, compile, restoresNulls)
      structs.set(identity, mapper)
    }
    return structs.get(identity)
  }

  const convert = compile(root)
  return isNeeded ? convert : undefined
}

type ConvertMember = (value: unknown, digits: string | undefined, name: string) => unknown

/** Copies an array or object with converted members. An InvalidValueError gets their path. */
export function mapMembers(
  holder: unknown[] | Record<string, unknown>,
  convert: ConvertMember,
): object {
  const map = (value: unknown, step: string | number) => convertAt(convert, holder, value, step)
  return withKeptOf(holder, Array.isArray(holder) ? holder.map(map) : mapValues(holder, map))
}

function convertAt(
  convert: ConvertMember,
  holder: object,
  value: unknown,
  step: string | number,
): unknown {
  const name = String(step)
  try {
    return convert(
      value,
      typeof value === 'number' ? findKeptDigits(holder, name, value) : undefined,
      name,
    )
  } catch (error) {
    throw within(error, step)
  }
}

function listMapper(convert: Convert | undefined): Convert | undefined {
  if (convert === undefined) return undefined
  return (list) => (Array.isArray(list) ? mapMembers(list, convert) : list)
}

function mapMapper({ keys, values, entry }: MapType, compile: Choose): Convert | undefined {
  if (entry !== undefined) return listMapper(compile(entry))
  const convertKey = compile(keys) ?? same
  const convert = compile(values) ?? same
  if (convertKey === same && convert === same) return undefined
  const convertPairs = listMapper((pair) =>
    Array.isArray(pair) ? [convertKey(pair[0]), convert(pair[1])] : pair,
  )!
  return (map) => (isPlainObject(map) ? mapMembers(map, convert) : convertPairs(map))
}

function structMapper(
  { fields, isWrapper }: StructType,
  compile: Choose,
  restoresNulls: boolean,
): Convert | undefined {
  const changed = fields.flatMap(({ name, schema, nullsField }) => {
    const hasNulls = restoresNulls && nullsField !== undefined
    const convert = compile(schema) ?? (hasNulls ? same : undefined)
    const read = fieldReader({ name, nullsField: hasNulls ? nullsField : undefined })
    return convert === undefined ? [] : { name, read, convert }
  })
  if (changed.length === 0) return undefined
  return (struct) => {
    // Protobuf's JSON has a wrapper's value in its place.
    if (!isPlainObject(struct)) return isWrapper === true ? changed[0]!.convert(struct) : struct
    const copy = { ...struct }
    for (const { name, read, convert } of changed)
      if (Object.hasOwn(copy, name)) copy[name] = convertAt(convert, struct, read(struct), name)
    return copy
  }
}

/** A decoded value does not name its branch. It is converted if it can only be of one. */
function unionMapper({ fields }: UnionType, compile: Choose): Convert | undefined {
  const branches = fields.map(({ schema }) => ({ schema, convert: compile(schema) }))
  if (branches.every(({ convert }) => convert === undefined)) return undefined
  return (value, digits) => {
    const [branch, rival] = branches.filter(({ schema }) => canHold(schema, value))
    return rival === undefined && branch?.convert !== undefined
      ? branch.convert(value, digits)
      : value
  }
}

function canHold(branch: DataType, value: unknown): boolean {
  const { type, formatName } = branch
  if (Array.isArray(value))
    return type === 'array' || (type === 'map' && branch.entry !== undefined)
  if (isPlainObject(value))
    return type === 'struct'
      ? (value['$type'] ?? formatName) === formatName
      : type === 'map' && !('$type' in value)
  if (typeof value === 'number')
    return type.startsWith('float') || (/^int(8|16|32)/.test(type) && Number.isInteger(value))
  if (typeof value === 'bigint') return type === 'int64'
  if (value instanceof Uint8Array) return type === 'bytes'
  return typeof value === 'string' && (type === 'string' || logicalTypeOf(branch) !== undefined)
}
