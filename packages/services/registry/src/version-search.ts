import type { RegisteredSchema, SchemaRegistryClient } from '@samsa/serde'

/**
 * The subject's own versions in any registry, including the soft-deleted ones. Only this search
 * finds those of a subject that has become an alias, since its paths lead to another subject.
 */
export async function searchVersions(
  client: SchemaRegistryClient,
  subject: string,
): Promise<RegisteredSchema[]> {
  const search = async (deleted: boolean): Promise<RegisteredSchema[]> => {
    const found = new Map<string, RegisteredSchema>()
    for (let offset = -1; found.size > offset;) {
      offset = found.size
      const query = { subjectPrefix: subject, deleted, offset }
      for (const stored of await client.request<RegisteredSchema[]>('GET', '/schemas', { query }))
        found.set(`${stored.version} ${stored.subject}`, stored)
    }
    return [...found.values()].filter((stored) => stored.subject === subject)
  }
  const all = await search(true)
  const live = new Set((await search(false)).map(({ version }) => version))
  return all.map((stored) => ({ ...stored, deleted: !live.has(stored.version) }))
}
