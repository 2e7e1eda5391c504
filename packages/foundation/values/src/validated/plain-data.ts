// Copies, orders and converts trees of plain objects and arrays.
import { isInvalidDate, KEPT, withKeptOf } from '../json/lossless-json.ts'

export type Path = readonly (string | number)[]
export type Properties = Record<string, unknown>

/** Whether it was made by `{}` in any realm, or has no prototype. */
export function isLiteral(value: unknown): value is Properties {
  if (typeof value !== 'object' || value === null) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype === Object.prototype || prototype === null) return true
  return Object.getPrototypeOf(prototype) === null
}

export function hasToJson(value: object): value is { toJSON(): unknown } {
  return typeof (value as Properties)['toJSON'] === 'function'
}

/** A new object with these properties in this order. Those that become undefined are left out. */
export function mapProperties(
  object: object,
  convert: (member: unknown, name: string) => unknown,
  names = Object.keys(object),
): Properties {
  const result: Properties = {}
  for (const name of names) {
    const value = convert((object as Properties)[name], name)
    if (value === undefined) continue
    if (name !== '__proto__') result[name] = value
    else
      Object.defineProperty(result, name, {
        value,
        enumerable: true,
        writable: true,
        configurable: true,
      })
  }
  return result
}

/** Copies plain objects and arrays, and shares everything else. */
export function copyData(value: unknown): unknown {
  if (typeof value !== 'object') return value
  if (Array.isArray(value)) return value.map(copyData)
  if (!isLiteral(value)) return value
  if (KEPT in value) return mapProperties(value, copyData)
  const copy = { ...value }
  for (const name in copy) {
    const member = copy[name]
    if (typeof member === 'object') copy[name] = copyData(member)
    else if (member === undefined) delete copy[name]
  }
  return copy
}

export function valueAt(root: unknown, path: Path): unknown {
  return path.reduce((value, step) => (value as Properties | undefined)?.[step], root)
}

/** A copy of `root` with `value` at a path whose parent exists. */
export function withValueAt(root: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value
  const member = withValueAt((root as Properties)[step], rest, value)
  return Array.isArray(root)
    ? root.with(Number(step), member)
    : { ...(root as Properties), [step]: member }
}

/** The paths of the properties that `after` has and `before` lacks. */
export function listAdditions(before: unknown, after: unknown): Path[] {
  const found: Path[] = []
  collectAdditions(before, after, [], found)
  return found
}

function collectAdditions(
  before: unknown,
  after: unknown,
  path: (string | number)[],
  found: Path[],
): void {
  const visit = (step: string | number, old: unknown, now: unknown): void => {
    path.push(step)
    if (old !== undefined) collectAdditions(old, now, path, found)
    else if (now !== undefined) found.push([...path])
    path.pop()
  }
  if (before === after) return
  if (Array.isArray(before) && Array.isArray(after)) {
    if (before.length === after.length)
      before.forEach((item, index) => visit(index, item, after[index]))
  } else if (isLiteral(before) && isLiteral(after)) {
    for (const name in after) {
      const old = before[name]
      const now = after[name]
      if (old !== now) visit(name, Object.hasOwn(before, name) ? old : undefined, now)
    }
  }
}

/** As a JSONPath, for example `$.items[2].price`. */
export function printPath(path: Path): string {
  const print = (step: string | number): string =>
    typeof step === 'string' && /^[a-z_]\w*$/i.test(step) ? `.${step}` : `[${JSON.stringify(step)}]`
  return `$${path.map(print).join('')}`
}

/**
 * A copy in which the properties of all objects are ordered, by default by their UTF-16 code units
 * (RFC 8785). Names that are array indexes come first, as everywhere in JavaScript.
 */
export function orderProperties(
  value: unknown,
  order = (names: string[]): string[] => names.sort(),
): unknown {
  if (typeof value !== 'object' || value === null) return value
  const visit = (member: unknown): unknown => orderProperties(member, order)
  if (Array.isArray(value)) return withKeptOf(value, value.map(visit))
  const isData = Object.prototype.toString.call(value) === '[object Object]'
  if (!isData) return value
  if (hasToJson(value)) return visit(value.toJSON())
  const names = Object.keys(value).filter((name) => (value as Properties)[name] !== undefined)
  return withKeptOf(value, mapProperties(value, visit, order(names)))
}

/** Orders the properties of `value` like those at the same place in `model`; the others follow. */
export function orderLike(value: unknown, model: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(model))
    return withKeptOf(
      value,
      value.map((item, index) => orderLike(item, model[index])),
    )
  if (!isLiteral(value) || !isLiteral(model)) return value
  const shared = Object.keys(model).filter((name) => Object.hasOwn(value, name))
  const names = [...new Set([...shared, ...Object.keys(value)])]
  const ordered = mapProperties(value, (member, name) => orderLike(member, model[name]), names)
  return withKeptOf(value, ordered)
}

/** The two customs for values that JSON lacks. */
export type JsonStyle = 'text' | 'number'

/**
 * A copy that JSON can hold. A Set becomes an array. With `text` a Date becomes ISO 8601, a bigint
 * its digits and a Map its entries; with `number` they become milliseconds, a number and an object.
 * Without a style only `toJSON` is applied, and the rest is left for the writer to reject.
 */
export function toJsonForm(value: unknown, style?: JsonStyle): unknown {
  if (typeof value === 'bigint' && style !== undefined)
    return style === 'text' ? String(value) : Number(value)
  if (typeof value !== 'object' || value === null) return value
  const visit = (member: unknown): unknown => toJsonForm(member, style)
  if (Array.isArray(value)) return withKeptOf(value, value.map(visit))
  if (isInvalidDate(value)) return value
  if (value instanceof Date && style === 'number') return value.getTime()
  if (hasToJson(value)) return visit(value.toJSON())
  if (value instanceof Map && style === 'number') return visit(Object.fromEntries(value))
  if (value instanceof Map || value instanceof Set)
    return style === undefined ? value : visit([...value])
  return value instanceof Promise ? value : withKeptOf(value, mapProperties(value, visit))
}
