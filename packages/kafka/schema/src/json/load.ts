// Turns the keywords of drafts 4 to 2020-12 into shapes.
import type { JsonNode } from '@samsa/values/json'
import { invalid } from '../invalid-schema.ts'
import type { JsonSchema } from '../schema.ts'
import { Documents } from './documents.ts'
import { Keywords } from './keywords.ts'
import { direct } from './shape.ts'
import type { ArrayShape, NumberShape, ObjectShape, Shape, StringShape } from './shape.ts'

/** The keywords that imply a kind: in all drafts, until draft 7, and since 2019-09. */
const IMPLYING = {
  array: {
    all: ['items', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
    old: ['additionalItems'],
    modern: ['prefixItems', 'unevaluatedItems'],
  },
  object: {
    all: [
      'properties',
      'required',
      'minProperties',
      'maxProperties',
      'patternProperties',
      'additionalProperties',
      'propertyNames',
    ],
    old: ['dependencies'],
    modern: ['dependentRequired', 'dependentSchemas', 'unevaluatedProperties'],
  },
  number: {
    all: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'],
    old: [],
    modern: [],
  },
  string: { all: ['minLength', 'maxLength', 'pattern'], old: ['format'], modern: [] },
}

const loaded = new WeakMap<JsonSchema, Shape>()

/** Throws InvalidSchemaError for a malformed keyword or a `$ref` without a target. */
export function buildShape(schema: JsonSchema): Shape {
  const shape = loaded.get(schema) ?? new ShapeLoader(schema).load(schema.document)
  loaded.set(schema, shape)
  return shape
}

export class ShapeLoader {
  readonly #documents: Documents
  readonly #shapes = new Map<JsonNode, Shape>()
  readonly #refs: Shape[] = []

  constructor(schema: JsonSchema) {
    this.#documents = new Documents(schema)
  }

  /** Loads a subschema and everything that it refers to. */
  load(node: JsonNode): Shape {
    const root = this.#shape(node, '#')
    // The list grows while the targets load.
    for (const ref of this.#refs) direct(ref)
    this.#refs.length = 0
    return root
  }

  #shape(node: JsonNode, path: string): Shape {
    if (typeof node === 'boolean') return { kind: node ? 'any' : 'never', node }
    if (!(node instanceof Map))
      invalid(`Invalid JSON schema: ${path} must be an object or a boolean`)
    const known = this.#shapes.get(node)
    if (known !== undefined) return known
    const members = this.#parts(new Keywords(node, path))
    const shape: Shape =
      members.length > 1 ? { kind: 'allOf', node, members } : (members[0] ?? { kind: 'any', node })
    this.#shapes.set(node, shape)
    return shape
  }

  #parts(keywords: Keywords): Shape[] {
    const { node } = keywords
    const draft = this.#documents.draftOf(node)
    const modern = this.#isModern(keywords)
    for (const annotation of ['title', 'description', 'format']) keywords.string(annotation)
    const parts = (modern ? ['$ref', '$dynamicRef', '$recursiveRef'] : ['$ref']).flatMap(
      (keyword) => this.#ref(keywords, keyword),
    )
    // Until draft 7, `$ref` hides the keywords beside it.
    if (parts.length > 0 && !modern) return parts
    if (node.has('enum')) parts.push({ kind: 'enum', node, values: keywords.list('enum') })
    if (node.has('const') && draft !== '4')
      parts.push({ kind: 'const', node, values: [node.get('const') ?? null] })
    for (const kind of ['allOf', 'anyOf', 'oneOf'] as const) {
      if (node.has(kind)) parts.push({ kind, node, members: this.#list(keywords, kind) })
    }
    const excluded = this.#child(keywords, 'not')
    if (excluded !== undefined) parts.push({ kind: 'not', node, excluded })
    const conditions =
      modern || draft === '7'
        ? ['if', 'then', 'else'].flatMap((keyword) => this.#child(keywords, keyword) ?? [])
        : []
    if (conditions.length > 0) parts.push({ kind: 'conditional', node })
    return [...parts, ...this.#kinds(keywords)]
  }

  #ref(keywords: Keywords, keyword: string): Shape[] {
    const ref = keywords.string(keyword)
    if (ref === undefined) return []
    const target = this.#documents.resolve(ref, keywords.node)
    const shape: Shape = {
      kind: 'ref',
      node: keywords.node,
      ref,
      target: () => this.#shape(target, ref),
    }
    this.#refs.push(shape)
    return [shape]
  }

  /** Returns the shape for `type`, and a shape for each other kind that the keywords imply. */
  #kinds(keywords: Keywords): Shape[] {
    const { node } = keywords
    const isList = Array.isArray(node.get('type'))
    const names = isList ? [...keywords.strings('type')] : [keywords.string('type') ?? []].flat()
    const members = names.map((name) => this.#kind(keywords, name, true))
    const era = this.#isModern(keywords) ? 'modern' : 'old'
    const implies = (keyword: string): boolean =>
      era === 'modern' && keyword === 'properties'
        ? keywords.object(keyword).node.size > 0
        : node.has(keyword)
    const implied = Object.entries(IMPLYING)
      .filter(([kind]) => !members.some((member) => member.kind === kind))
      .filter(([, implying]) => [...implying.all, ...implying[era]].some(implies))
      .map(([kind]) => this.#kind(keywords, kind, false))
    return isList ? [{ kind: 'anyOf', node, members }, ...implied] : [...members, ...implied]
  }

  #kind(keywords: Keywords, name: string, typed: boolean): Shape {
    switch (name) {
      case 'null':
      case 'boolean':
        return { kind: name, node: keywords.node }
      case 'integer':
      case 'number':
        return this.#number(keywords, typed, name === 'integer')
      case 'string':
        return this.#string(keywords, typed)
      case 'array':
        return this.#array(keywords, typed)
      case 'object':
        return this.#object(keywords, typed)
      default:
        return keywords.fail(
          'type',
          `null, boolean, integer, number, string, array or object, not "${name}"`,
        )
    }
  }

  #number(keywords: Keywords, typed: boolean, integer: boolean): NumberShape {
    const { node } = keywords
    // In draft 4 these are flags.
    const exclusive =
      this.#documents.draftOf(node) === '4' ? [] : ['exclusiveMaximum', 'exclusiveMinimum']
    const limits = keywords.limits('maximum', 'minimum', ...exclusive)
    return {
      kind: 'number',
      node,
      typed,
      integer,
      limits,
      multipleOf: keywords.number('multipleOf'),
    }
  }

  #string(keywords: Keywords, typed: boolean): StringShape {
    const pattern = keywords.string('pattern')
    if (pattern !== undefined) keywords.checkPattern('pattern', pattern)
    return {
      kind: 'string',
      node: keywords.node,
      typed,
      pattern,
      limits: keywords.limits('maxLength', 'minLength'),
    }
  }

  #array(keywords: Keywords, typed: boolean): ArrayShape {
    const modern = this.#isModern(keywords)
    const limits = keywords.limits('maxItems', 'minItems', 'maxContains', 'minContains')
    if (this.#child(keywords, 'contains') !== undefined && modern && !limits.has('minContains'))
      limits.set('minContains', 1)
    const unevaluated = modern ? this.#child(keywords, 'unevaluatedItems') : undefined
    const unique = keywords.boolean('uniqueItems') ?? false
    return {
      kind: 'array',
      node: keywords.node,
      typed,
      limits,
      unevaluated,
      unique,
      ...this.#items(keywords),
    }
  }

  #items(keywords: Keywords): Pick<ArrayShape, 'items' | 'tuple' | 'additional'> {
    const additional = this.#restriction(keywords, 'additionalItems')
    if (Array.isArray(keywords.node.get('items')))
      return { items: undefined, tuple: this.#list(keywords, 'items'), additional }
    if (!this.#isModern(keywords)) {
      const items = this.#child(keywords, 'items')
      return {
        items,
        tuple: [],
        additional: items !== undefined && additional?.kind === 'never' ? undefined : additional,
      }
    }
    const tuple = this.#list(keywords, 'prefixItems')
    const rest = this.#restriction(keywords, 'items')
    return tuple.length > 0 || rest?.kind === 'never'
      ? { items: undefined, tuple, additional: rest }
      : { items: rest, tuple, additional: undefined }
  }

  #object(keywords: Keywords, typed: boolean): ObjectShape {
    const modern = this.#isModern(keywords)
    const patterns = this.#named(keywords, 'patternProperties')
    for (const pattern of patterns.keys())
      keywords.checkPattern(`patternProperties/${pattern}`, pattern)
    const dependentNames = new Map<string, Set<string>>()
    const dependentShapes = new Map<string, Shape>()
    for (const keyword of modern ? ['dependentRequired', 'dependentSchemas'] : ['dependencies']) {
      const dependencies = keywords.object(keyword)
      for (const [name, value] of dependencies.node) {
        if (!Array.isArray(value))
          dependentShapes.set(name, this.#shape(value, `${dependencies.path}/${name}`))
        else if (value.length > 0) dependentNames.set(name, dependencies.strings(name))
      }
    }
    return {
      kind: 'object',
      node: keywords.node,
      typed,
      limits: keywords.limits('maxProperties', 'minProperties'),
      properties: this.#named(keywords, 'properties'),
      patterns,
      required: keywords.strings('required'),
      additional: this.#restriction(keywords, 'additionalProperties'),
      unevaluated: modern ? this.#child(keywords, 'unevaluatedProperties') : undefined,
      dependentNames,
      dependentShapes,
    }
  }

  #child({ node, path }: Keywords, keyword: string): Shape | undefined {
    const value = node.get(keyword)
    return value === undefined ? undefined : this.#shape(value, `${path}/${keyword}`)
  }

  /** Reads a keyword for which `true` is the same as its absence. */
  #restriction(keywords: Keywords, keyword: string): Shape | undefined {
    return keywords.node.get(keyword) === true ? undefined : this.#child(keywords, keyword)
  }

  #list(keywords: Keywords, keyword: string): Shape[] {
    return keywords
      .list(keyword)
      .map((item, index) => this.#shape(item, `${keywords.path}/${keyword}/${index}`))
  }

  #named(keywords: Keywords, keyword: string): Map<string, Shape> {
    const { node, path } = keywords.object(keyword)
    return new Map([...node].map(([name, value]) => [name, this.#shape(value, `${path}/${name}`)]))
  }

  #isModern({ node }: Keywords): boolean {
    const draft = this.#documents.draftOf(node)
    return draft === '2019-09' || draft === '2020-12'
  }
}
