// Walks a value along the JSON Schema that was derived from a validator.
import { ownValue } from '@samsa/stdx'
import { isLiteral, mapProperties } from '@samsa/values'

/** The keyword for a type that JSON lacks: `Date`, `bigint`, `Set` or `Map`. */
export const NATIVE_TYPE = 'javascript.type'

interface Node {
  readonly $ref?: string
  readonly type?: string | readonly string[]
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  readonly default?: unknown
  readonly required?: readonly string[]
  readonly properties?: Readonly<Record<string, Node>>
  readonly additionalProperties?: Node | boolean
  readonly items?: Node | readonly Node[]
  readonly additionalItems?: Node | boolean
  readonly allOf?: readonly Node[]
  readonly anyOf?: readonly Node[]
  readonly oneOf?: readonly Node[]
  readonly [NATIVE_TYPE]?: string
}

type Convert = (value: unknown) => unknown

const INSTANT = /^([+-]\d\d)?\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/i

/** Returns a function that restores Dates, bigints, Sets and Maps, if the schema has any. */
export function compileReviver(schema: object): Convert | undefined {
  return JSON.stringify(schema).includes(`"${NATIVE_TYPE}"`) ? walker(schema, revive) : undefined
}

/** Returns a function that adds the defaults of missing properties. */
export function compileDefaults(schema: object): Convert {
  return walker(schema, (value, { properties = {} }) =>
    isLiteral(value)
      ? {
          ...mapProperties(properties, (node) => structuredClone((node as Node).default)),
          ...value,
        }
      : value,
  )
}

/** What does not have the expected form is left for the validator to reject. */
function revive(value: unknown, node: Node): unknown {
  switch (node[NATIVE_TYPE]) {
    case 'Date':
      return typeof value === 'string' && INSTANT.test(value) ? new Date(value) : value
    case 'bigint': {
      const isDigits = typeof value === 'string' && /^-?\d{1,10000}$/.test(value)
      return isDigits || Number.isSafeInteger(value) ? BigInt(value as string) : value
    }
    case 'Set':
      return Array.isArray(value) ? new Set(value) : value
    case 'Map':
      return Array.isArray(value) && value.every(Array.isArray) ? new Map(value as never) : value
    default:
      return value
  }
}

/** `convert` gets each value after its members. */
function walker(root: Node, convert: (value: unknown, node: Node) => unknown): Convert {
  function resolve({ $ref = '' }: Node): Node | undefined {
    if (!$ref.startsWith('#')) return undefined
    const steps = $ref.split('/').slice(1)
    return steps.reduce<unknown>(
      (node, step) => (node as Record<string, unknown> | undefined)?.[step.replaceAll('~1', '/')],
      root,
    ) as Node | undefined
  }

  /** Enough to choose the branch of a union: the type, and the discriminator of an object. */
  function matches(value: unknown, given: Node): boolean {
    const node = resolve(given) ?? given
    if ('const' in node) return value === node.const
    if (node.enum !== undefined) return node.enum.includes(value)
    const branches = node.anyOf ?? node.oneOf
    if (branches !== undefined) return branches.some((branch) => matches(value, branch))
    if (node[NATIVE_TYPE] !== undefined) return revive(value, node) !== value
    const types = [node.type ?? []].flat().map((type) => (type === 'integer' ? 'number' : type))
    if (types.length > 0 && !types.includes(jsonTypeOf(value))) return false
    if (!isLiteral(value)) return true
    const contradicts = ([name, property]: [string, Node]): boolean =>
      value[name] === undefined
        ? node.required?.includes(name) === true
        : typeof value[name] !== 'object' && !matches(value[name], property)
    return !Object.entries(node.properties ?? {}).some(contradicts)
  }

  function walk(given: unknown, node: Node | boolean | undefined): unknown {
    if (typeof node !== 'object') return given
    const branch = (node.anyOf ?? node.oneOf)?.find((option) => matches(given, option))
    let value = walk(walk(given, resolve(node)), branch)
    for (const part of node.allOf ?? []) value = walk(value, part)
    const { items, additionalItems, properties = {}, additionalProperties } = node
    if (Array.isArray(value))
      value = value.map((item, index) =>
        walk(item, Array.isArray(items) ? (items[index] ?? additionalItems) : items),
      )
    else if (isLiteral(value))
      value = mapProperties(value, (member, name) =>
        walk(member, ownValue(properties, name) ?? additionalProperties),
      )
    return convert(value, node)
  }

  return (value) => walk(value, root)
}

function jsonTypeOf(value: unknown): string {
  if (value === null) return 'null'
  return Array.isArray(value) ? 'array' : typeof value
}
