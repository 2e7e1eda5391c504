import { parseSchema } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import type { StandardSchema } from '@samsa/values'
import type { SchemaType } from './registry-entities.ts'

/** A schema that another one uses. It has the same format. */
export interface ReferenceDefinition {
  /** The full name of an Avro type, the URI in a `$ref`, or the path in a Protobuf `import`. */
  readonly name: string
  readonly schema: string | object
  /** `name` by default. */
  readonly subject?: string | undefined
  /**
   * Without a version the schema is looked up in its subject, and registered first if
   * `autoRegisterSchemas` is on. A serializer fails if this version has other types or tags than
   * `schema`.
   */
  readonly version?: number | undefined
  readonly references?: readonly ReferenceDefinition[] | undefined
}

/**
 * A program's own schema, with the type of the values that are read (`Output`) and written
 * (`Input`).
 */
export interface SchemaDefinition<Output = unknown, Input = Output> {
  readonly type: SchemaType
  readonly schema: string | object
  readonly references?: readonly ReferenceDefinition[] | undefined
  /** Protobuf: the name of the message; by default the first of the file. */
  readonly message?: string | undefined
  /** Records hold its input, and readers get its output. `standard` sets it. */
  readonly validator?: StandardSchema | undefined
  /** Whether `schema` is the JSON Schema that was derived from the validator. */
  readonly isDerived?: boolean | undefined
  /** Only for the compiler. */
  readonly '~types'?: { readonly output: Output; readonly input: Input }
}

type Options = Pick<SchemaDefinition, 'references'>

/**
 * An Avro schema, as JSON text or as an object. `samsa schemas types` writes calls of this function
 * with the matching types.
 */
export function avro<Output = unknown, Input = Output>(
  schema: string | object,
  options: Options = {},
): SchemaDefinition<Output, Input> {
  return { type: 'AVRO', schema, ...options }
}

/** A JSON Schema, as a string or as an object. */
export function jsonSchema<Output = unknown, Input = Output>(
  schema: string | object,
  options: Options = {},
): SchemaDefinition<Output, Input> {
  return { type: 'JSON', schema, ...options }
}

/**
 * A message in the text of a `.proto` file. Google's and Confluent's well-known imports need no
 * references.
 */
export function protobuf<Output = unknown, Input = Output>(
  schema: string,
  options: Options & Pick<SchemaDefinition, 'message'> = {},
): SchemaDefinition<Output, Input> {
  return { type: 'PROTOBUF', schema, ...options }
}

export type SchemaTree = Pick<SchemaDefinition, 'schema' | 'references'>

export function textOf({ schema }: SchemaTree): string {
  return typeof schema === 'string' ? schema : JSON.stringify(schema)
}

/** Throws an InvalidSchemaError. */
export function parseTree(type: SchemaType, tree: SchemaTree): Schema {
  const references = (tree.references ?? []).map((reference) => ({
    name: reference.name,
    schema: parseTree(type, reference),
  }))
  return parseSchema({ type, text: textOf(tree), references })
}
