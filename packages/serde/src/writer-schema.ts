// Determines the schema and the id with which a serializer writes to a subject.
import { incompatibilities, InvalidSchemaError } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { inContext } from './options.ts'
import type { SerializerOptions } from './options.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import type { SchemaIdentity, SchemaInfo, SchemaReference, SchemaType } from './registry-entities.ts'
import { RegistryError } from './registry-errors.ts'
import { textOf } from './schema-definition.ts'
import type { SchemaTree } from './schema-definition.ts'
import { parseStored } from './stored-schemas.ts'

export interface WriterSchema extends SchemaIdentity {
  readonly parsed: Schema
  readonly ruleSet?: SchemaInfo['ruleSet']
}

/** Whether the options select a schema of the registry, and not the program's own. */
export function selectsSchema({ useLatestVersion, useLatestWithMetadata, useSchemaId }: SerializerOptions): boolean {
  return useLatestVersion === true || useLatestWithMetadata !== undefined || useSchemaId !== undefined
}

export async function selectedSchema(
  registry: SchemaRegistryClient,
  subject: string,
  own: Schema | undefined,
  options: SerializerOptions,
): Promise<WriterSchema> {
  const stored = await fetchSelected(registry, subject, options)
  const parsed = await parseStored(registry, { subject, ...stored })
  const problems = own === undefined || options.latestCompatibilityStrict === false ? [] : incompatibilities(parsed, own, 'BACKWARD')
  if (problems.length === 0) return { ...stored, parsed }
  const reasons = problems.map(({ description }) => description).join('; ')
  throw new InvalidSchemaError(`Schema ${stored.id} of the subject ${subject} cannot read the data of the program's schema: ${reasons}`)
}

async function fetchSelected(
  registry: SchemaRegistryClient,
  subject: string,
  options: SerializerOptions,
): Promise<SchemaInfo & SchemaIdentity> {
  const { useSchemaId: id, useLatestWithMetadata: properties } = options
  if (id !== undefined) return { ...(await registry.schemaById(id, subject)), id }
  return await (properties === undefined ? registry.version(subject) : registry.latestWithMetadata(subject, properties))
}

/** Registers or looks up the program's schema, after its references. */
export async function ownIdentity(
  registry: SchemaRegistryClient,
  subject: string,
  root: SchemaTree & { readonly type: SchemaType },
  { autoRegisterSchemas = true, normalizeSchemas: normalize, context }: SerializerOptions,
): Promise<SchemaIdentity> {
  async function infoOf(tree: SchemaTree): Promise<SchemaInfo> {
    const references: SchemaReference[] = []
    for (const each of tree.references ?? []) {
      const { name, subject: itsSubject = name } = each
      references.push({ name, subject: itsSubject, version: each.version ?? (await versionOf(inContext(context, itsSubject), each)) })
    }
    return { schemaType: root.type, schema: textOf(tree), references }
  }

  async function versionOf(itsSubject: string, tree: SchemaTree): Promise<number> {
    const info = await infoOf(tree)
    // Only a lookup returns the version with all registries.
    if (autoRegisterSchemas) await registry.register(itsSubject, info, { normalize })
    return (await registry.lookUp(itsSubject, info, { normalize })).version
  }

  const info = await infoOf(root)
  if (autoRegisterSchemas) return await registry.register(subject, info, { normalize })
  return await registry.lookUp(subject, info, { normalize }).catch((error: unknown) => {
    if (!(error instanceof RegistryError) || error.status !== 404) throw error
    throw new RegistryError(404, error.errorCode, `The schema is no version of the subject ${subject}, and autoRegisterSchemas is off`)
  })
}

/** Throws if the schema has rules that a serializer must execute. Without them a field that should be encrypted would be written in the clear. */
export function refuseRules({ id, ruleSet }: WriterSchema): void {
  const rules = [ruleSet?.['domainRules'] ?? [], ruleSet?.['encodingRules'] ?? []].flat() as {
    name: string
    mode?: string
    disabled?: boolean
  }[]
  const names = rules.filter(({ mode, disabled }) => mode !== 'READ' && disabled !== true).map(({ name }) => name)
  if (names.length > 0)
    throw new InvalidSchemaError(
      `Schema ${id} has rules that this serializer does not execute: ${names.join(', ')}. ignoreRules writes without them`,
    )
}
