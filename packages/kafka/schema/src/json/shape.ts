// A JSON Schema in one form for all drafts. Each shape constrains one kind of value; a schema that
// mixes kinds is an `allOf` of shapes.
import type { JsonNode, JsonNumber } from '@samsa/values/json'
import { invalid } from '../invalid-schema.ts'

interface Sourced {
  /** The schema that the shape comes from, with its annotations. */
  readonly node: JsonNode
}

interface Constrained extends Sourced {
  /**
   * `type` names this kind. Otherwise only keywords imply it, and values of other kinds are valid.
   */
  readonly typed: boolean
  /** The upper and lower limits by keyword, such as `maxLength`. */
  readonly limits: ReadonlyMap<string, number>
}

export interface StringShape extends Constrained {
  readonly kind: 'string'
  readonly pattern: string | undefined
}

export interface NumberShape extends Constrained {
  readonly kind: 'number'
  readonly integer: boolean
  readonly multipleOf: JsonNumber | undefined
}

/**
 * What an object or array allows besides the members that it lists. Undefined allows everything.
 */
export interface ContentModel {
  readonly additional: Shape | undefined
  readonly unevaluated: Shape | undefined
}

export interface ObjectShape extends Constrained, ContentModel {
  readonly kind: 'object'
  readonly properties: ReadonlyMap<string, Shape>
  readonly patterns: ReadonlyMap<string, Shape>
  readonly required: ReadonlySet<string>
  readonly dependentNames: ReadonlyMap<string, ReadonlySet<string>>
  readonly dependentShapes: ReadonlyMap<string, Shape>
}

export interface ArrayShape extends Constrained, ContentModel {
  readonly kind: 'array'
  readonly items: Shape | undefined
  readonly tuple: readonly Shape[]
  readonly unique: boolean
}

export interface Combination extends Sourced {
  readonly kind: 'allOf' | 'anyOf' | 'oneOf'
  readonly members: readonly Shape[]
}

export type DirectShape =
  | StringShape
  | NumberShape
  | ObjectShape
  | ArrayShape
  | Combination
  | (Sourced & { readonly kind: 'any' | 'never' | 'null' | 'boolean' | 'conditional' })
  | (Sourced & { readonly kind: 'enum' | 'const'; readonly values: readonly JsonNode[] })
  | (Sourced & { readonly kind: 'not'; readonly excluded: Shape })

export type Shape =
  | DirectShape
  | (Sourced & { readonly kind: 'ref'; readonly ref: string; readonly target: () => Shape })

const MAX_REF_CHAIN = 32

/** Follows references. Throws InvalidSchemaError if they lead only to each other. */
export function direct(shape: Shape): DirectShape {
  let current = shape
  for (let followed = 0; current.kind === 'ref'; followed += 1) {
    if (followed === MAX_REF_CHAIN)
      invalid(
        `Invalid JSON schema: $ref "${current.ref}" leads to no schema within ${MAX_REF_CHAIN} steps`,
      )
    current = current.target()
  }
  return current
}
