import { readFileSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import { contextOf, GLOBAL_CONTEXT, qualified, searchVersions } from '@samsa/registry'
import { RegistryError, unlessMissing } from '@samsa/serde'
import type { RegisteredSchema, RegistryMode, SchemaRegistryClient } from '@samsa/serde'
import { counted, messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import type { Result } from '../json-result.ts'
import { exportKeys, importKeys } from './archived-keys.ts'
import type { ArchivedKeys } from './archived-keys.ts'
import { registryClient } from './registry-connection.ts'
import type { SchemasOptions } from './registry-connection.ts'

/** The output of `samsa schemas export`. */
interface Archive {
  /** With the soft-deleted ones, because records may still have their ids. */
  readonly schemas: readonly RegisteredSchema[]
  readonly scopes: readonly Scope[]
  readonly keys?: readonly ArchivedKeys[] | undefined
}

/** A subject, a context (`:.name:`), or with an empty name the default context. */
interface Scope {
  readonly name: string
  readonly config?: { readonly compatibilityLevel?: string; readonly alias?: string } | undefined
  readonly mode?: RegistryMode | undefined
  /** The highest id that a context has given out. */
  readonly maxId?: number | undefined
}

const DEFAULT_CONFIG = { compatibilityLevel: 'BACKWARD' }

export async function exportArchive(terminal: Terminal, options: SchemasOptions): Promise<void> {
  const client = await registryClient(options)
  const subjects = await client.subjects({ deleted: true })
  const schemas: RegisteredSchema[] = []
  for (const subject of subjects) {
    if ((await ownConfig(client, subject))?.alias) {
      schemas.push(...(await searchVersions(client, subject)))
      continue
    }
    const live = new Set(await unlessMissing(client.versions(subject)))
    for (const version of (await unlessMissing(client.versions(subject, { deleted: true }))) ?? [])
      schemas.push({
        ...(await client.version(subject, version, { deleted: true })),
        deleted: !live.has(version),
      })
  }
  const idIn = new Map(schemas.map(({ subject, id }) => [contextOf(subject), id]))
  const scopes: Scope[] = []
  const global = await ownConfig(client, GLOBAL_CONTEXT)
  const hasGlobal = global !== undefined && !isDeepStrictEqual(global, DEFAULT_CONFIG)
  if (hasGlobal) scopes.push({ name: GLOBAL_CONTEXT, config: global })
  for (const name of new Set([...subjects, ...idIn.keys(), ''])) {
    const query = { fetchMaxId: true, subject: name || undefined }
    const { maxId } = idIn.has(name)
      ? await client.request<Scope>('GET', `/schemas/ids/${idIn.get(name)}`, { query })
      : { maxId: undefined }
    const config =
      name === '' && hasGlobal ? await configOverGlobal(client) : await ownConfig(client, name)
    // The whole source is usually read-only during a move, which must not carry over. Karapace
    // reports READWRITE for every subject.
    const mode = name === '' ? undefined : await ownMode(client, name)
    scopes.push({ name, config, mode: mode === 'READWRITE' ? undefined : mode, maxId })
  }
  const keys = await exportKeys(client, schemas)
  const archive: Archive = { schemas, scopes, keys: keys.length > 0 ? keys : undefined }
  await terminal.out(`${JSON.stringify(archive, undefined, 2)}\n`)
}

/**
 * It can be repeated after a failure. The registry rejects an id or a version that it has for
 * another schema.
 */
export async function importArchive(
  terminal: Terminal,
  file: string | undefined,
  options: SchemasOptions & { readonly onlyKeys?: boolean },
): Promise<Result> {
  const {
    schemas,
    scopes,
    keys = [],
  } = parseArchive(file === undefined ? await text(terminal.stdin) : readFileSync(file, 'utf8'))
  const client = await registryClient(options)
  // A producer that found its schema here before its key would create another key.
  if (keys.length > 0 || options.onlyKeys) await importKeys(terminal, client, keys)
  if (options.onlyKeys) return { versions: 0, keks: keys.length }
  const ordered = referencesFirst(await withoutAliases(client, schemas))
  const changing = new Set(schemas.map(({ subject }) => subject))
  // An earlier attempt may have made a context read-only, which also locks its configuration.
  for (const { name, mode } of scopes) if (mode !== undefined) changing.add(name)
  await inImportMode(client, changing, async () => {
    for (const {
      subject,
      version,
      id,
      schemaType,
      schema,
      references,
      metadata,
      ruleSet,
    } of ordered) {
      terminal.interrupted.throwIfAborted()
      const stored = await client
        .register(subject, { version, id, schemaType, schema, references, metadata, ruleSet })
        .catch((error: unknown) => {
          throw new CommandError(
            `Cannot import version ${version} of ${subject}: ${messageOf(error)}`,
          )
        })
      if (stored.id !== id)
        throw new CommandError(
          `The registry has given version ${version} of ${subject} the id ${stored.id} instead of ${id}`,
        )
    }
    for (const { subject, version, deleted } of ordered.toReversed())
      if (deleted) await client.deleteVersion(subject, version)
    for (const { name, config, maxId } of scopes) {
      const { compatibilityLevel: compatibility, ...others } = config ?? {}
      if (config !== undefined)
        await client.request('PUT', pathOf('config', name), { body: { compatibility, ...others } })
      if (maxId !== undefined) await retireId(client, name, maxId)
    }
  })
  for (const { name, mode } of scopes)
    if (mode !== undefined) await client.setMode(mode, name, { force: true })
  await terminal.out(`Imported ${counted(schemas.length, 'version')} with their ids.\n`)
  return { versions: schemas.length, keks: keys.length }
}

function parseArchive(json: string): Archive {
  try {
    const archive: Archive = JSON.parse(json)
    if (![archive.schemas, archive.scopes].every(Array.isArray))
      throw new Error('it needs the lists schemas and scopes')
    const at = archive.schemas.findIndex(
      ({ subject, version, id }) =>
        typeof subject !== 'string' || ![version, id].every(Number.isInteger),
    )
    if (at >= 0) throw new Error(`schemas[${at}] needs a subject, a version and an id`)
    const isKeys = ({ kek, deks }: ArchivedKeys): boolean =>
      typeof kek?.name === 'string' && Array.isArray(deks)
    if (archive.keys?.every(isKeys) === false) throw new Error('each of keys needs kek and deks')
    return archive
  } catch (error) {
    throw new CommandError(`The input is not from samsa schemas export: ${messageOf(error)}`)
  }
}

/**
 * A version that is sent to an alias would end up in another subject. So the registry must have it
 * already, as it does when an import is repeated.
 */
async function withoutAliases(
  client: SchemaRegistryClient,
  schemas: readonly RegisteredSchema[],
): Promise<RegisteredSchema[]> {
  const others: RegisteredSchema[] = []
  for (const [subject, versions] of Map.groupBy(schemas, (schema) => schema.subject)) {
    const alias = (await ownConfig(client, subject))?.alias
    if (!alias) {
      others.push(...versions)
      continue
    }
    const present = new Set((await searchVersions(client, subject)).map(identityOf))
    const missing = versions.find((version) => !present.has(identityOf(version)))
    if (missing !== undefined)
      throw new CommandError(
        `Cannot import version ${missing.version} of ${subject}: the subject is an alias of ${alias} in this registry`,
      )
  }
  return others
}

function identityOf({ version, id, schema, references }: RegisteredSchema): string {
  const used = (references ?? []).map((reference) => [reference.subject, reference.version])
  return JSON.stringify([version, id, schema, used])
}

function referencesFirst(schemas: readonly RegisteredSchema[]): RegisteredSchema[] {
  const waiting = new Map(schemas.map((schema) => [`${schema.version} ${schema.subject}`, schema]))
  const ordered: RegisteredSchema[] = []
  const add = (key: string): void => {
    const schema = waiting.get(key)
    if (schema === undefined) return
    waiting.delete(key)
    for (const { subject, version } of schema.references ?? [])
      add(`${version} ${qualified(subject, contextOf(schema.subject))}`)
    ordered.push(schema)
  }
  for (const key of waiting.keys()) add(key)
  return ordered
}

/**
 * If the source's highest id was removed, importing and removing a placeholder keeps the target
 * from giving it out again.
 */
async function retireId(client: SchemaRegistryClient, context: string, id: number): Promise<void> {
  if ((await unlessMissing(client.schemaById(id, context || undefined))) !== undefined) return
  const subject = `${context}samsa-retired-id`
  await inImportMode(client, [subject], async () => {
    await client.register(subject, {
      id,
      version: 1,
      schema: '{"type":"record","name":"RetiredId","fields":[]}',
    })
    await client.deleteSubject(subject)
    await client.deleteSubject(subject, { permanent: true })
  })
}

async function inImportMode(
  client: SchemaRegistryClient,
  subjects: Iterable<string>,
  work: () => Promise<void>,
): Promise<void> {
  const before = new Map<string, RegistryMode | undefined>()
  try {
    for (const subject of subjects) {
      before.set(subject, await ownMode(client, subject))
      await client.setMode('IMPORT', subject, { force: true })
    }
    await work()
  } finally {
    // IMPORT is left over from an attempt that was killed.
    for (const [subject, mode = 'IMPORT'] of before)
      await (mode === 'IMPORT'
        ? unlessMissing(client.request('DELETE', pathOf('mode', subject)))
        : client.setMode(mode, subject))
  }
}

async function ownConfig(client: SchemaRegistryClient, name: string): Promise<Scope['config']> {
  return await unlessMissing(client.request<Scope['config']>('GET', pathOf('config', name)))
}

/**
 * Without a configuration of its own, the default context reports the registry's default, but
 * follows the global context. A copy of that default would hide the global configuration.
 */
async function configOverGlobal(client: SchemaRegistryClient): Promise<Scope['config']> {
  const own = await ownConfig(client, '')
  const inForce = await client.request('GET', '/config', { query: { defaultToGlobal: true } })
  return isDeepStrictEqual(own, inForce) ? own : undefined
}

/** Older registries have no modes at all. */
async function ownMode(
  client: SchemaRegistryClient,
  name: string,
): Promise<RegistryMode | undefined> {
  try {
    return (await client.request<Scope>('GET', pathOf('mode', name))).mode
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}

function pathOf(setting: 'config' | 'mode', name: string): string {
  return name === '' ? `/${setting}` : `/${setting}/${encodeURIComponent(name)}`
}
