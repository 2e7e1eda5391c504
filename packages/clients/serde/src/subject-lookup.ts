// If a subject of the default context lacks a schema, a registry also searches the subjects with
// that name in its other contexts. But each context has its own ids and version numbers.
import type { SchemaRegistryClient } from './registry-client.ts'
import type { RegisteredSchema, SchemaInfo } from './registry-entities.ts'
import { unlessMissing } from './registry-errors.ts'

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
  if (found?.subject?.endsWith(`:${subject}`) !== true) return found
  // An alias or a context in the URL gives such a name too. The list of versions has no fallback.
  const [first] = (await unlessMissing(registry.versions(subject, { deleted: true }))) ?? []
  if (first === undefined) return allowsOtherContext ? found : undefined
  const own = await registry.version(subject, first, { deleted: true })
  return own.subject === found.subject ? found : undefined
}
