// The program's text decides how a payload is written, and the registry's how it is read.
import { isDeepStrictEqual } from 'node:util'
import {
  allReferences,
  findMessage,
  hasSameFields,
  hasSameLayout,
  hasSameText,
  incompatibilities,
  inlineTags,
  InvalidSchemaError,
} from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import type { SchemaRegistryClient } from './registry-client.ts'
import type { SchemaIdentity, SchemaInfo } from './registry-entities.ts'
import { isMissing } from './registry-errors.ts'
import { parseStored } from './stored-schemas.ts'

/**
 * The schema with which to write the payloads of an id that the program's schema has got. Throws an
 * InvalidSchemaError if readers would get other values from them.
 */
export async function confirmedSchema(
  registry: SchemaRegistryClient,
  subject: string,
  found: SchemaIdentity & Partial<SchemaInfo>,
  own: Schema,
  message: string | undefined,
): Promise<Schema> {
  const { id, schema } = found
  const indexesIn = (file: Schema): readonly number[] =>
    file.type === 'PROTOBUF' ? findMessage(file, message).indexes : []
  const hasReferences = own.references.length > 0
  if (!hasReferences && indexesIn(own).length <= 1) return own
  const info = await registry.schemaById(id, subject).catch((error: unknown) => {
    // A follower of Confluent's registry may not know an id yet that its leader has just given.
    if (schema === undefined || !isMissing(error)) throw error
    return { ...found, schema }
  })
  // Others may have registered the well-known imports, in subjects that this program cannot read.
  const references = hasReferences ? info.references : []
  const stored = await parseStored(registry, { subject, ...info, references })
  const difference = hasReferences ? findDifference(own, stored, message) : undefined
  if (difference !== undefined)
    throw new InvalidSchemaError(
      `Schema ${id} of the subject ${subject} has other ${difference} in its references than the program's schema. ` +
        "Check the versions of the program's references against this registry",
    )
  // Normalizing can move a nested message: it removes map entries, and sorts groups.
  return isDeepStrictEqual(indexesIn(stored), indexesIn(own)) ? own : stored
}

function findDifference(
  own: Schema,
  stored: Schema,
  message: string | undefined,
): 'types' | 'tags' | undefined {
  if (!hasSameTypes(own, stored, message)) return 'types'
  // Tags select the fields of a rule, such as those that are encrypted.
  return isDeepStrictEqual(referencedTags(own), referencedTags(stored)) ? undefined : 'tags'
}

function hasSameTypes(own: Schema, stored: Schema, message: string | undefined): boolean {
  if (own.type === 'PROTOBUF' && stored.type === 'PROTOBUF')
    return hasSameFields(findMessage(own, message).message, findMessage(stored, message).message)
  if (own.type !== 'JSON') return hasSameLayout(own, stored)
  // JSON names its members, so it is enough that readers accept it.
  return hasSameText(own, stored) || incompatibilities(stored, own, 'BACKWARD').length === 0
}

function referencedTags({ references }: Schema): Set<string> {
  return new Set(
    [...allReferences(references).values()]
      .flatMap((schema) => inlineTags(schema))
      .flatMap(({ schemaEntity, tags }) => tags.map((tag) => `${schemaEntity.entityPath} ${tag}`)),
  )
}
