import { flagParameter, stringParameter } from '@samsa/http'
import type { Parsed } from '@samsa/http'
import { uuidText } from '@samsa/stdx'
import { errors } from '../errors.ts'
import { versionsWithId } from '../rules/lookup.ts'
import { SCHEMA_TYPES } from '../rules/schema-parser.ts'
import { rulesOf } from '../state/data-contract.ts'
import type { SchemaVersion } from '../state/schema-content.ts'
import { contextName, contextOf, hasPrefix, qualified } from '../state/subject-name.ts'
import { route } from './call.ts'
import type { Call } from './call.ts'
import { forClient } from './old-clients.ts'
import { deleted, integer, optionalString, paging } from './parameters.ts'
import { MAX_SCHEMAS, page, presentation, presented } from './presentation.ts'

const schemaId = { id: integer('The id of a schema in its context') }
const schemaGuid = { guid: stringParameter('The id of a schema across all contexts') }
const hint = { subject: optionalString('A subject or context in which to look for the id') }
const filters = {
  subjectPrefix: optionalString('The beginning of the subjects'),
  ruleType: optionalString('Lists only schemas with a rule of this type'),
  aliases: flagParameter('Includes the aliases of each subject'),
  latestOnly: flagParameter('Lists only the latest version of each subject'),
  deleted,
}

/** Schemas by id and by guid. */
export const schemaRoutes = [
  route('GET /schemas', {
    summary: 'Searches the versions of all subjects',
    query: { ...filters, ...paging },
    handle: (call, { query }) => page(search(call, query), query, MAX_SCHEMAS),
  }),
  route('GET /schemas/types', {
    summary: 'Lists the types of schemas',
    handle: () => SCHEMA_TYPES,
  }),
  route('GET /schemas/ids/:id', {
    summary: 'Returns the schema with an id',
    params: schemaId,
    query: {
      ...hint,
      fetchMaxId: flagParameter('Adds the highest id of the context'),
      ...presentation,
    },
    handle(call, { params, query }) {
      const stored = byId(call, params.id, query.subject)
      const response = {
        ...forClient(call, presented(call, stored, query)),
        id: undefined,
        ...(call.isOldClient && { subject: undefined, version: undefined }),
      }
      if (!query.fetchMaxId) return response
      return { ...response, maxId: call.catalog.maxId(contextOf(stored.subject)) }
    },
  }),
  route('GET /schemas/ids/:id/schema', {
    summary: 'Returns only the text of the schema with an id',
    params: schemaId,
    query: { ...hint, ...presentation },
    handle: (call, { params, query }) =>
      presented(call, byId(call, params.id, query.subject), query).schema,
  }),
  route('GET /schemas/ids/:id/subjects', {
    summary: 'Lists the subjects that have a schema',
    params: schemaId,
    query: { ...hint, deleted, ...paging },
    handle: (call, { params, query }) => page(usesOfId(call, params.id, query).keys(), query),
  }),
  route('GET /schemas/ids/:id/versions', {
    summary: 'Lists the subjects that have a schema, each with its version',
    params: schemaId,
    query: { ...hint, deleted, ...paging },
    handle(call, { params, query }) {
      const uses = usesOfId(call, params.id, query)
      const versions = Array.from(uses, ([subject, version]) => ({ subject, version }))
      return page(versions, query)
    },
  }),
  route('GET /schemas/guids/:guid', {
    summary: 'Returns the schema with a guid',
    params: schemaGuid,
    query: presentation,
    handle(call, { params: { guid }, query }) {
      const stored = firstReadable(call, withGuid(call, guid), guid)
      return {
        ...presented(call, stored, query),
        subject: undefined,
        version: undefined,
        id: undefined,
      }
    },
  }),
  route('GET /schemas/guids/:guid/ids', {
    summary: 'Lists the id that a schema has in each context',
    params: schemaGuid,
    handle(call, { params }) {
      const readable = withGuid(call, params.guid).filter(({ subject }) => call.canRead(subject))
      const ids = new Map(readable.map(({ subject, id }) => [contextName(contextOf(subject)), id]))
      return [...ids.keys()].sort().map((context) => ({ context, id: ids.get(context) }))
    },
  }),
]

function byId(call: Call, id: number, subject = ''): SchemaVersion {
  const resolved = call.catalog.settings.resolveAlias(qualified(subject, call.context))
  return firstReadable(call, versionsWithId(call.catalog, id, resolved), id)
}

function withGuid({ catalog }: Call, guid: string): readonly SchemaVersion[] {
  return catalog.withGuid(uuidText(guid.toLowerCase().replaceAll('-', '')))
}

function firstReadable(
  call: Call,
  versions: readonly SchemaVersion[],
  id: number | string,
): SchemaVersion {
  if (versions.length === 0) throw errors.schemaNotFound(id)
  const readable = versions.find(({ subject }) => call.canRead(subject))
  if (readable === undefined)
    throw errors.forbidden(`Describe on a topic that uses the schema ${id}`)
  return readable
}

/** The newest version with the id, by subject. */
function usesOfId(
  call: Call,
  id: number,
  query: Parsed<typeof hint> & { readonly deleted: boolean },
): Map<string, number> {
  const context = contextOf(byId(call, id, query.subject).subject)
  const stored = call.catalog.withId(context, id).filter((use) => query.deleted || !use.deleted)
  const readable = stored.filter(({ subject }) => call.canRead(subject))
  return new Map(readable.map(({ subject, version }) => [subject, version]))
}

function* search(call: Call, query: Parsed<typeof filters>): Generator<object | undefined> {
  const { catalog } = call
  const { ruleType } = query
  const prefix = qualified(query.subjectPrefix ?? '', call.context)
  const aliasesOf = query.aliases ? aliasesBySubject(call, prefix) : undefined
  for (const subject of [...catalog.subjects]) {
    yield undefined
    const aliases = aliasesOf?.get(subject)
    const isFilteredOut =
      (aliases === undefined && !hasPrefix(subject, prefix)) || !call.canRead(subject)
    if (isFilteredOut) continue
    const versions = query.deleted ? catalog.versions(subject) : catalog.liveVersions(subject)
    for (const stored of versions.slice(query.latestOnly ? -1 : 0))
      if (!ruleType || rulesOf(stored.ruleSet).some(({ type }) => type === ruleType))
        yield { ...stored, aliases }
  }
}

function aliasesBySubject(call: Call, prefix: string): Map<string, string[]> {
  const { settings } = call.catalog
  const aliases = [...settings.configs.keys()].filter(
    (name) => settings.resolveAlias(name) !== name && hasPrefix(name, prefix) && call.canRead(name),
  )
  return Map.groupBy(aliases.sort(), (alias) => settings.resolveAlias(alias))
}
