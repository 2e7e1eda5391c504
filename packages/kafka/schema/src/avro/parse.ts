// Avro specification 1.12, "Schema Declaration". Where it leaves a choice, Java's parser decides.
import { JsonNumber, textAt } from '@samsa/values/json'
import type { JsonNode, JsonObject } from '@samsa/values/json'
import { invalid } from '../invalid-schema.ts'
import { parseJson, printJson } from '../json-text.ts'
import { firstDuplicate, scopeOf, simpleName } from '../names.ts'
import { allReferences } from '../schema.ts'
import type { AvroSchema, ResolvedReference } from '../schema.ts'
import { fitsBits, isValidDefault } from './defaults.ts'
import { aliasName, fullName } from './names.ts'
import { printAvro, referencedNames } from './print.ts'
import { AVRO_PRIMITIVES, branchName } from './types.ts'
import type { AvroEnum, AvroField, AvroFixed, AvroNamed, AvroRecord, AvroType } from './types.ts'

const TYPE_KEYS = [
  'type',
  'name',
  'namespace',
  'doc',
  'aliases',
  'fields',
  'symbols',
  'items',
  'values',
  'size',
]
const FIELD_KEYS = ['name', 'type', 'doc', 'default', 'order', 'aliases']
const ORDERS = ['ascending', 'descending', 'ignore'] as const

/**
 * Without `validate`, names and defaults are not checked: old registries stored schemas that break
 * these rules.
 */
export function parseAvro(
  text: string,
  references: readonly ResolvedReference[],
  validate: boolean,
): AvroSchema {
  const named = collectNamed(references)
  const root = new AvroParser(named, validate).parse(parseJson(text, { comments: true }))
  const name = root.kind === 'record' ? root.name : undefined
  return {
    type: 'AVRO',
    text: printAvro(root, referencedNames(references)),
    name,
    references,
    root,
    named,
  }
}

/**
 * References can lead to two versions of a type. As in Confluent's registry the first one counts,
 * also inside the references that name the other. So those are parsed again.
 */
function collectNamed(references: readonly ResolvedReference[]): Map<string, AvroNamed> {
  const all = references.flatMap(({ schema }) => (schema.type === 'AVRO' ? [...schema.named] : []))
  const named = new Map(all)
  if (all.every(([name, type]) => named.get(name) === type)) return named
  named.clear()
  for (const { text } of allReferences(references).values())
    new AvroParser(named, false).parse(parseJson(text))
  return named
}

/**
 * A name may be used before its definition. So a first pass declares all named types, and a second
 * one resolves the uses.
 */
class AvroParser {
  readonly #named: Map<string, AvroNamed>
  readonly #validate: boolean
  readonly #definitions = new Map<JsonObject, AvroNamed>()
  /** The records whose fields the first pass is in. */
  readonly #open = new Set<string>()
  /**
   * Inside a namespace, Java finds a type that has none only after the end of its definition. These
   * names were used before that.
   */
  readonly #usedEarly = new Set<string>()
  readonly #records: { name: string; nodes: JsonObject[]; fields: AvroField[] }[] = []

  constructor(named: Map<string, AvroNamed>, validate: boolean) {
    this.#named = named
    this.#validate = validate
  }

  parse(document: JsonNode): AvroType {
    this.#declare(document, '')
    for (const { name, nodes, fields } of this.#records) {
      for (const node of nodes) fields.push(this.#field(node, scopeOf(name)))
      const duplicate = firstDuplicate(fields.map((field) => field.name))
      if (duplicate !== undefined) invalid(`Duplicate field ${duplicate} in record ${name}`)
    }
    for (const type of this.#definitions.values()) {
      const first = this.#named.get(type.name) ?? type
      if (first !== type && describeStructure(first) !== describeStructure(type))
        invalid(`Can't redefine: ${type.name}`)
      if (this.#validate && type.kind === 'record') type.fields.forEach(checkDefault)
    }
    return this.#resolve(document, '')
  }

  #declare(node: JsonNode | undefined, namespace: string): void {
    const isComplete = (name: string): boolean => this.#named.has(name) && !this.#open.has(name)
    if (typeof node === 'string' && !isComplete(node))
      this.#usedEarly.add(fullName(node, namespace))
    if (Array.isArray(node)) for (const branch of node) this.#declare(branch, namespace)
    if (!(node instanceof Map)) return
    const kind = node.get('type')
    if (kind === 'array') this.#declare(node.get('items'), namespace)
    else if (kind === 'map') this.#declare(node.get('values'), namespace)
    else if (kind === 'enum') this.#define(node, this.#enum(node, namespace))
    else if (kind === 'fixed') this.#define(node, this.#fixed(node, namespace))
    else if (kind === 'record' || kind === 'error') this.#declareRecord(node, namespace)
  }

  #define(node: JsonObject, type: AvroNamed): void {
    this.#definitions.set(node, type)
    if (!this.#named.has(type.name)) this.#named.set(type.name, type)
  }

  #declareRecord(node: JsonObject, namespace: string): void {
    const fields: AvroField[] = []
    const record: AvroRecord = {
      kind: 'record',
      ...this.#header(node, namespace),
      isError: node.get('type') === 'error',
      fields,
    }
    const list = node.get('fields')
    if (!Array.isArray(list)) fail('Record has no fields', node)
    const nodes = list.map((field) => (field instanceof Map ? field : fail('No field name', field)))
    this.#define(node, record)
    this.#records.push({ name: record.name, nodes, fields })
    this.#open.add(record.name)
    for (const field of nodes) this.#declare(field.get('type'), scopeOf(record.name))
    this.#open.delete(record.name)
  }

  #enum(node: JsonObject, namespace: string): AvroEnum {
    const header = this.#header(node, namespace)
    const symbols = strings(node, 'symbols') ?? fail('Enum has no symbols', node)
    for (const symbol of symbols) this.#checkName(symbol)
    const duplicate = firstDuplicate(symbols)
    if (duplicate !== undefined) invalid(`Duplicate enum symbol: ${duplicate}`)
    const fallback = textAt(node, 'default')
    if (fallback !== undefined && !symbols.includes(fallback))
      invalid(
        `The Enum Default: ${fallback} is not in the enum symbol set: [${symbols.join(', ')}]`,
      )
    return {
      kind: 'enum',
      ...header,
      symbols,
      default: fallback,
      properties: without(node, [...TYPE_KEYS, 'default']),
    }
  }

  #fixed(node: JsonObject, namespace: string): AvroFixed {
    const header = this.#header(node, namespace)
    const size = node.get('size')
    if (!fitsBits(size, 32) || size.value < 0) fail('Invalid or no size', node)
    return { kind: 'fixed', ...header, size: size.value }
  }

  #header(
    node: JsonObject,
    enclosing: string,
  ): Pick<AvroNamed, 'name' | 'aliases' | 'doc' | 'properties'> {
    const name = fullName(
      textAt(node, 'name') ?? fail('No name in schema', node),
      textAt(node, 'namespace') ?? enclosing,
    )
    if (AVRO_PRIMITIVES.some((kind) => kind === name))
      invalid(`Schemas may not be named after primitives: ${name}`)
    const aliases = [
      ...new Set(strings(node, 'aliases')?.map((alias) => aliasName(alias, scopeOf(name)))),
    ]
    for (const part of [...name.split('.'), ...aliases.map(simpleName)]) this.#checkName(part)
    return { name, aliases, doc: textAt(node, 'doc'), properties: without(node, TYPE_KEYS) }
  }

  #field(node: JsonObject, namespace: string): AvroField {
    const name = textAt(node, 'name') ?? fail('No field name', node)
    this.#checkName(name)
    const type = this.#resolve(node.get('type') ?? fail('No field type', node), namespace)
    const order = node.has('order') ? textAt(node, 'order')?.toLowerCase() : 'ascending'
    return {
      name,
      type,
      default: parseDefault(type, node.get('default')),
      aliases: [...new Set(strings(node, 'aliases'))],
      doc: textAt(node, 'doc'),
      order: ORDERS.find((candidate) => candidate === order) ?? fail('Invalid order', node),
      properties: without(node, FIELD_KEYS),
    }
  }

  #resolve(node: JsonNode, namespace: string): AvroType {
    if (Array.isArray(node))
      return buildUnion(node.map((branch) => this.#resolve(branch, namespace)))
    const word = typeof node === 'string' ? node : (textAt(node, 'type') ?? fail('No type', node))
    const properties = node instanceof Map ? without(node, TYPE_KEYS) : new Map()
    const primitive = AVRO_PRIMITIVES.find((kind) => kind === word)
    if (primitive !== undefined) return { kind: primitive, properties }
    if (!(node instanceof Map)) {
      const name = fullName(word, namespace)
      const withoutNamespace =
        this.#validate && this.#usedEarly.has(name) ? undefined : this.#named.get(word)
      return this.#named.get(name) ?? withoutNamespace ?? invalid(`Undefined schema: ${name}`)
    }
    const inner = (key: string, problem: string): AvroType =>
      this.#resolve(node.get(key) ?? fail(problem, node), namespace)
    if (word === 'array')
      return { kind: 'array', items: inner('items', 'Array has no items type'), properties }
    if (word === 'map')
      return { kind: 'map', values: inner('values', 'Map has no values type'), properties }
    const defined = this.#definitions.get(node)
    if (defined !== undefined) return this.#named.get(defined.name) ?? defined
    // Confluent's registry accepts {"type": "Name"}, though Java's parser no longer does since
    // 1.12.2.
    return this.#resolve(word, namespace)
  }

  #checkName(name: string): void {
    if (!this.#validate || /^[A-Za-z_]\w*$/.test(name)) return
    if (name === '') invalid('Empty name')
    invalid(
      /^[A-Za-z_]/.test(name)
        ? `Illegal character in: ${name}`
        : `Illegal initial character: ${name}`,
    )
  }
}

function fail(problem: string, node: JsonNode): never {
  invalid(`${problem}: ${printJson(node)}`)
}

function without(node: JsonObject, keys: readonly string[]): JsonObject {
  return new Map([...node].filter(([key]) => !keys.includes(key)))
}

function strings(node: JsonObject, key: string): string[] | undefined {
  const list = node.get(key)
  if (list === undefined) return undefined
  if (Array.isArray(list) && list.every((item) => typeof item === 'string')) return list
  return fail(`${key} is not an array of strings`, node)
}

function buildUnion(branches: readonly AvroType[]): AvroType {
  if (branches.some(({ kind }) => kind === 'union')) invalid('Nested union')
  const duplicate = firstDuplicate(branches.map(branchName))
  return duplicate === undefined
    ? { kind: 'union', branches }
    : invalid(`Duplicate in union:${duplicate}`)
}

/** JSON has no NaN, so the default of a floating-point field may be a string. */
function parseDefault({ kind }: AvroType, value: JsonNode | undefined): JsonNode | undefined {
  const isFloat = kind === 'float' || kind === 'double'
  if (typeof value !== 'string' || !isFloat) return value
  const isNumber = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)$/.test(value)
  return isNumber ? new JsonNumber(Number(value).toExponential()) : value
}

function checkDefault({ name, type, default: value }: AvroField): void {
  if (value !== undefined && !isValidDefault(type, value))
    invalid(`Invalid default for field ${name}: ${printJson(value)} not a ${printAvro(type)}`)
}

/**
 * A name may be defined twice with the same structure. A canonical text does so for the types that
 * are nested in a reference.
 */
function describeStructure(type: AvroNamed): string {
  const use = (used: AvroType): unknown => {
    if (used.kind === 'union') return used.branches.map(use)
    if (used.kind === 'array') return { items: use(used.items) }
    return used.kind === 'map' ? { values: use(used.values) } : branchName(used)
  }
  if (type.kind === 'record')
    return JSON.stringify({ fields: type.fields.map((field) => [field.name, use(field.type)]) })
  return JSON.stringify(type.kind === 'enum' ? type.symbols : type.size)
}
