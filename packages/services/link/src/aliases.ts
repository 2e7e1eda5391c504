// An alias is a member of a subject's configuration. That subject need not have versions, and then
// the list of subjects lacks it.
import { RegistryError } from '@samsa/serde'
import type { SchemaRegistryClient } from '@samsa/serde'

interface Found {
  readonly subject: string
  readonly aliases?: readonly string[] | null
}

/** The aliases of all subjects that have versions. None in a registry that lacks the search. */
export async function listAliases(registry: SchemaRegistryClient): Promise<string[]> {
  const found = new Map<string, Found>()
  for (let offset = -1; found.size > offset;) {
    offset = found.size
    const query = { subjectPrefix: ':*:', aliases: true, latestOnly: true, deleted: true, offset }
    const page = await unlessAbsent(registry.request<Found[]>('GET', '/schemas', { query }))
    for (const { subject, aliases = null } of page ?? []) found.set(subject, { subject, aliases })
  }
  return [...found.values()].flatMap(({ aliases }) => aliases ?? [])
}

/** The name that `subject` stands for, or null if it is no alias. */
export async function readAlias(
  registry: SchemaRegistryClient,
  subject: string,
): Promise<string | null> {
  const request = registry.request<{ alias?: string | null }>('GET', configPath(subject))
  return (await unlessAbsent(request))?.alias || null
}

/** Null removes the alias. */
export async function writeAlias(
  registry: SchemaRegistryClient,
  subject: string,
  alias: string | null,
): Promise<void> {
  await registry.request('PUT', configPath(subject), { body: { alias } })
}

export function configPath(subject: string): string {
  return `/config/${encodeURIComponent(subject)}`
}

export async function unlessAbsent<Result>(request: Promise<Result>): Promise<Result | undefined> {
  try {
    return await request
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}
