// If a subject of the default context lacks a schema, a registry also searches the subjects with
// that name in its other contexts. But each context has its own ids and version numbers.
import type { SchemaRegistryClient } from './registry-client.ts'
import type { RegisteredSchema, SchemaInfo } from './registry-entities.ts'
import { RegistryError, SUBJECT_NOT_FOUND, unlessMissing } from './registry-errors.ts'

interface LookupOptions {
  readonly normalize?: boolean | undefined
  /** Accepts a version of another context if the subject does not exist, as readers then do. */
  readonly allowsOtherContext?: boolean
}

/** The version of the subject itself that has this schema; undefined if there is none. */
export async function lookUpInSubject(
  registry: SchemaRegistryClient,
  subject: string,
  schema: SchemaInfo,
  { normalize, allowsOtherContext = false }: LookupOptions = {},
): Promise<RegisteredSchema | undefined> {
  const found = await unlessMissing(registry.lookUp(subject, schema, { normalize }))
  if (found === undefined) return undefined
  return (await standsFor(registry, subject, found, allowsOtherContext)) ? found : undefined
}

/**
 * The latest version, for a writer. It is one of another context only if the subject does not
 * exist, not even soft-deleted. Status 404: there is none.
 */
export async function latestInSubject(
  registry: SchemaRegistryClient,
  subject: string,
): Promise<RegisteredSchema> {
  const latest = await registry.version(subject)
  if (await standsFor(registry, subject, latest, true)) return latest
  throw new RegistryError(404, SUBJECT_NOT_FOUND, `Subject '${subject}' not found.`)
}

async function standsFor(
  registry: SchemaRegistryClient,
  subject: string,
  found: Partial<RegisteredSchema>,
  allowsOtherContext: boolean,
): Promise<boolean> {
  if (found.subject?.endsWith(`:${subject}`) !== true) return true
  // An alias or a context in the URL gives such a name too. The list of versions has no fallback.
  const [first] = (await unlessMissing(registry.versions(subject, { deleted: true }))) ?? []
  if (first === undefined) return allowsOtherContext
  const own = await registry.version(subject, first, { deleted: true })
  return own.subject === found.subject
}
