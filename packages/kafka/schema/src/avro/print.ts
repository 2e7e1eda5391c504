// The canonical text equals that of Java's `Schema.toString`, because a schema's guid is a hash of
// this text.
import { javaDouble } from '@samsa/values/decimal'
import { JsonNumber } from '@samsa/values/json'
import type { JsonNode, JsonObject } from '@samsa/values/json'
import { printJson, sortedJson, sortedObject } from '../json-text.ts'
import { scopeOf, simpleName } from '../names.ts'
import { allReferences } from '../schema.ts'
import type { ResolvedReference } from '../schema.ts'
import { AVRO_PRIMITIVES } from './types.ts'
import type { AvroField, AvroNamed, AvroType, AvroUnion } from './types.ts'

const KEYWORDS: ReadonlySet<string> = new Set([
  ...AVRO_PRIMITIVES,
  'record',
  'enum',
  'array',
  'map',
  'union',
  'fixed',
])
const LOGICAL_TYPES =
  /^(?:(?:big-)?decimal|uuid|date|duration|time-(?:millis|micros)|(?:local-)?timestamp-(?:millis|micros|nanos))$/

/** Returns the names of the types that are the roots of the references. */
export function referencedNames(references: readonly ResolvedReference[]): string[] {
  return [...allReferences(references).values()].flatMap((schema) =>
    schema.type === 'AVRO' && 'name' in schema.root ? [schema.root.name] : [],
  )
}

/**
 * Defines each named type at its first use, except the `external` ones. `normalize` sorts
 * properties, aliases and the keys of defaults.
 */
export function printAvro(
  root: AvroType,
  external: readonly string[] = [],
  { normalize = false } = {},
): string {
  const defined = new Set(external)
  const aliasesOf = (aliases: readonly string[]): string[] | undefined => {
    if (aliases.length === 0) return undefined
    return normalize ? aliases.toSorted() : [...aliases]
  }
  const propertiesOf = (type: Exclude<AvroType, AvroUnion>): ReadonlyMap<string, JsonNode> =>
    normalize ? normalProperties(type.properties) : type.properties

  const fieldNode = (field: AvroField, namespace: string): JsonNode => {
    const head = members({
      name: field.name,
      type: typeNode(field.type, namespace),
      doc: field.doc,
      default:
        normalize && field.default !== undefined
          ? sortedJson(normalDefault(field.type, field.default))
          : field.default,
      order: field.order === 'ascending' ? undefined : field.order,
      aliases: aliasesOf(field.aliases),
    })
    return new Map([...head, ...(normalize ? sortedObject(field.properties) : field.properties)])
  }

  const definition = (type: AvroNamed, enclosing: string): JsonNode => {
    defined.add(type.name)
    const namespace = scopeOf(type.name)
    const head = members({
      type: type.kind === 'record' && type.isError && !normalize ? 'error' : type.kind,
      name: simpleName(type.name),
      namespace: namespace === enclosing ? undefined : namespace,
      doc: normalize && type.doc === '' ? undefined : type.doc,
      ...(type.kind === 'record' && {
        fields: type.fields.map((field) => fieldNode(field, namespace)),
      }),
      ...(type.kind === 'enum' && { symbols: [...type.symbols], default: type.default }),
      ...(type.kind === 'fixed' && { size: new JsonNumber(String(type.size)) }),
    })
    const aliases = aliasesOf(type.aliases)?.map((alias) =>
      relativeName(alias.replace(/^\./, ''), namespace),
    )
    return new Map([...head, ...propertiesOf(type), ...members({ aliases })])
  }

  const typeNode = (type: AvroType, namespace: string): JsonNode => {
    if (type.kind === 'union') return type.branches.map((branch) => typeNode(branch, namespace))
    if ('name' in type)
      return defined.has(type.name)
        ? relativeName(type.name, namespace)
        : definition(type, namespace)
    const head = members({
      type: type.kind,
      ...(type.kind === 'array' && { items: typeNode(type.items, namespace) }),
      ...(type.kind === 'map' && { values: typeNode(type.values, namespace) }),
    })
    return head.length + type.properties.size === 1
      ? type.kind
      : new Map([...head, ...propertiesOf(type)])
  }

  return printJson(typeNode(root, ''), ({ value }) =>
    Number.isFinite(value) ? javaDouble(value) : `"${value}"`,
  )
}

function members(object: Readonly<Record<string, JsonNode | undefined>>): [string, JsonNode][] {
  return Object.entries(object).filter(
    (member): member is [string, JsonNode] => member[1] !== undefined,
  )
}

function relativeName(name: string, namespace: string): string {
  return scopeOf(name) === namespace && !KEYWORDS.has(simpleName(name)) ? simpleName(name) : name
}

/** The attributes of a standard logical type come first. */
function normalProperties(properties: ReadonlyMap<string, JsonNode>): JsonObject {
  const [logicalType, precision, scale] = ['logicalType', 'precision', 'scale'].map((key) =>
    properties.get(key),
  )
  if (typeof logicalType !== 'string' || !LOGICAL_TYPES.test(logicalType))
    return sortedObject(properties)
  const decimal = {
    precision,
    scale: scale instanceof JsonNumber && scale.value !== 0 ? scale : undefined,
  }
  return new Map([
    ...members({ logicalType, ...(logicalType === 'decimal' && decimal) }),
    ...sortedObject(properties),
  ])
}

/**
 * Gives the numbers of floating-point types a fraction, so that the defaults 1 and 1.0 are equal.
 */
function normalDefault(type: AvroType | undefined, value: JsonNode): JsonNode {
  switch (type?.kind) {
    case 'union':
      return normalDefault(type.branches[0], value)
    case 'float':
    case 'double':
      return value instanceof JsonNumber && value.isInteger
        ? new JsonNumber(`${value.text}.0`)
        : value
    case 'array':
      return Array.isArray(value) ? value.map((item) => normalDefault(type.items, item)) : value
    case 'map':
    case 'record': {
      const typeAt = (key: string): AvroType | undefined =>
        type.kind === 'map' ? type.values : type.fields.find(({ name }) => name === key)?.type
      return value instanceof Map
        ? new Map([...value].map(([key, item]) => [key, normalDefault(typeAt(key), item)]))
        : value
    }
    default:
      return value
  }
}
