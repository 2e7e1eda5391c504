// The versions of a subject, and the migrations between them.
import { isDeepStrictEqual } from 'node:util'
import { allReferences, hasSameText, InvalidSchemaError, normalizeSchema } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import type { SchemaRegistryClient } from '../registry-client.ts'
import type { RegisteredSchema, Rule, SchemaIdentity, SchemaInfo } from '../registry-entities.ts'
import { RegistryError, unlessMissing } from '../registry-errors.ts'
import { parseStored } from '../stored-schemas.ts'
import { activeRules, recordRules } from './rule-set.ts'
import type { Contract, RuleSettings } from './rule-set.ts'

/** The rules of one version that lead to it, or from it to the version before. */
export interface Migration {
  readonly mode: 'UPGRADE' | 'DOWNGRADE'
  readonly version: RegisteredSchema
  readonly rules: readonly Rule[]
}

/** The oldest first, with the deleted ones. A registry that lacks this route has no rules either. */
export async function listVersions(
  registry: SchemaRegistryClient,
  subject: string,
  deleted = true,
): Promise<RegisteredSchema[]> {
  const list = async (name: string): Promise<RegisteredSchema[]> => {
    const found = await registry.request<RegisteredSchema[]>('GET', '/schemas', {
      query: { subjectPrefix: name, deleted },
      expects: 'length',
    })
    return found
      .filter((stored) => stored.subject === name)
      .toSorted((one, other) => one.version - other.version)
  }
  const findLatest = async (): Promise<RegisteredSchema | undefined> =>
    await unlessMissing(registry.version(subject, 'latest', { deleted })).catch(unlessForbidden)
  let versions: RegisteredSchema[]
  try {
    versions = await list(subject)
  } catch (error) {
    // A proxy can give the same errors for a moment, and that must not turn the rules off.
    if (!(error instanceof RegistryError) || error.status === 401) throw error
    if ((await findLatest())?.ruleSet) throw error
    return []
  }
  if (versions.length > 0) return versions
  // The registry lists a subject under its own name, which an alias or a context changes.
  const name = (await findLatest())?.subject
  return name === undefined ? [] : await list(name)
}

/** A reader may have the right to a schema, but not to the subject of the topic that it reads. */
function unlessForbidden(error: unknown): undefined {
  if (error instanceof RegistryError && [403, 405].includes(error.status)) return undefined
  throw error
}

/** In the order in which they run. */
export function migrationsBetween(
  versions: readonly RegisteredSchema[],
  from: number,
  to: number,
  settings: RuleSettings,
): Migration[] {
  const mode = from < to ? 'UPGRADE' : 'DOWNGRADE'
  const migrations = versions
    .filter(({ version }) => version > Math.min(from, to) && version <= Math.max(from, to))
    .map((version): Migration => ({
      mode,
      version,
      rules: activeRules(version, 'migration', mode, settings),
    }))
    .filter(({ rules }) => rules.length > 0)
  return from < to ? migrations : migrations.toReversed()
}

export function namesOf(migrations: readonly Migration[]): string {
  return migrations.flatMap(({ rules }) => rules.map(({ name }) => name)).join(', ')
}

/**
 * The latest version that is a program's own schema, in whichever spelling. One that also has the
 * program's references is preferred.
 */
export async function findVersion(
  registry: SchemaRegistryClient,
  versions: readonly RegisteredSchema[],
  own: Schema,
): Promise<RegisteredSchema | undefined> {
  const verbatim = versions.findLast(({ schema }) => schema === own.text)
  if (verbatim !== undefined && own.references.length === 0) return verbatim
  const [text, references] = [normalizeSchema(own).text, normalReferences(own)]
  let similar = verbatim
  for (const stored of versions.toReversed()) {
    const parsed = await parseStored(registry, stored)
    if (normalizeSchema(parsed).text !== text) continue
    if (isDeepStrictEqual(normalReferences(parsed), references)) return stored
    similar ??= stored
  }
  return similar
}

function normalReferences({ references }: Schema): Set<string> {
  return new Set(
    allReferences(references)
      .values()
      .map((used) => normalizeSchema(used).text),
  )
}

/**
 * Resolves to the version with which a writer has to write a schema that it has looked up or
 * registered. Adding a rule creates a version with the same text, but the registry's lookup still
 * returns the one without it.
 */
export async function findContract(
  registry: SchemaRegistryClient,
  subject: string,
  found: SchemaIdentity & Contract,
  settings: RuleSettings = {},
): Promise<SchemaIdentity & Contract> {
  if (settings.ignoreRules === true) return found
  const versions = await listVersions(registry, subject, false)
  const own = versions.findLast(({ id }) => id === found.id)
  const latest = versions.findLast(
    ({ schema, references }) =>
      schema === own?.schema && isDeepStrictEqual(references, own.references),
  )
  return latest !== undefined && recordRules(latest, 'WRITE', settings).length > 0 ? latest : found
}

/** Migrations are for readers. A writer's value must have the shape of the version that it writes. */
export async function rejectWriterMigrations(
  registry: SchemaRegistryClient,
  subject: string,
  own: Schema,
  target: { readonly id: number; readonly parsed: Schema },
  settings: RuleSettings,
): Promise<void> {
  if (settings.ignoreRules === true || hasSameText(own, target.parsed)) return
  const versions = await listVersions(registry, subject)
  if (!hasMigrations(versions)) return
  const from = (await findVersion(registry, versions, own))?.version ?? Infinity
  const to = versions.findLast(({ id }) => id === target.id)?.version ?? Infinity
  const migrations = migrationsBetween(versions, from, to, settings)
  if (migrations.length > 0)
    throw new InvalidSchemaError(
      `Between the program's schema and version ${to} of ${subject} are the migration rules ${namesOf(migrations)}, ` +
        "which only readers execute. Select the program's version with useLatestWithMetadata",
    )
}

export function hasMigrations(versions: readonly RegisteredSchema[]): boolean {
  return versions.some(({ ruleSet }) => (ruleSet?.migrationRules ?? []).length > 0)
}

/**
 * For a reader that executes no rules, and shows records in the shape of the latest version. Throws
 * an InvalidSchemaError, which ends with `wayOut`, if the records of `writer` would need some.
 */
export async function rejectReadRules(
  registry: SchemaRegistryClient,
  subject: string,
  writer: SchemaInfo,
  wayOut: string,
): Promise<void> {
  const versions = await listVersions(registry, subject)
  const from = versions.findLast(
    ({ schema, references, ruleSet }) =>
      schema === writer.schema &&
      isDeepStrictEqual(references ?? [], writer.references ?? []) &&
      isDeepStrictEqual(ruleSet, writer.ruleSet),
  )
  const migrations = migrationsBetween(versions, from?.version ?? Infinity, Infinity, {})
  const rules = [...recordRules(writer, 'READ', {}), ...migrations.flatMap((step) => step.rules)]
  if (rules.length > 0)
    throw new InvalidSchemaError(
      `The records need rules that are not executed here: ${rules.map(({ name }) => name).join(', ')}. ${wayOut}`,
    )
}
