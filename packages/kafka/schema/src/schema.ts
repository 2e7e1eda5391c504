import type { JsonNode } from '@samsa/values/json'
import type { AvroNamed, AvroType } from './avro/types.ts'
import type { ProtoFile } from './protobuf/syntax-tree.ts'

/** The formats, as the registry's `schemaType` spells them. */
export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF'

/** A schema that another one uses. */
export interface ResolvedReference {
  /**
   * Avro: the full name of a type. JSON Schema: the URI in `$ref`. Protobuf: the path in `import`.
   */
  readonly name: string
  readonly schema: Schema
}

interface Parsed {
  /** The canonical text, which a registry stores and returns. */
  readonly text: string
  /**
   * The name for the record name strategies: Avro's full name, JSON Schema's `title`, the full name
   * of Protobuf's first message.
   */
  readonly name: string | undefined
  /** The direct references. */
  readonly references: readonly ResolvedReference[]
}

export interface AvroSchema extends Parsed {
  readonly type: 'AVRO'
  readonly root: AvroType
  /** The named types by full name, including those of the references. */
  readonly named: ReadonlyMap<string, AvroNamed>
}

export type JsonDraft = '4' | '6' | '7' | '2019-09' | '2020-12'

export interface JsonSchema extends Parsed {
  readonly type: 'JSON'
  readonly document: JsonNode
  /** The draft that `$schema` names, or 7. */
  readonly draft: JsonDraft
}

export interface ProtobufSchema extends Parsed {
  readonly type: 'PROTOBUF'
  readonly file: ProtoFile
}

/** A parsed schema. It is immutable. */
export type Schema = AvroSchema | JsonSchema | ProtobufSchema

/** Returns the direct and indirect references by name. Each comes after those that it uses. */
export function allReferences(references: readonly ResolvedReference[]): Map<string, Schema> {
  const found = new Map<string, Schema>()
  const visit = ({ name, schema }: ResolvedReference): void => {
    if (found.has(name)) return
    schema.references.forEach(visit)
    found.set(name, schema)
  }
  references.forEach(visit)
  return found
}

/** Whether two schemas have the same canonical text, and their references too. */
export function hasSameText(one: Schema, other: Schema): boolean {
  if (one.text !== other.text) return false
  const [ours, theirs] = [allReferences(one.references), allReferences(other.references)]
  return (
    ours.size === theirs.size &&
    [...ours].every(([name, { text }]) => theirs.get(name)?.text === text)
  )
}
