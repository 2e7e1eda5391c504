import { isDeepStrictEqual } from 'node:util'
import type { StoredClient } from '@samsa/config'
import type { World } from '@samsa/ports'
import { contextOf, qualified, searchVersions } from '@samsa/registry'
import { hasEncryptionRule } from '@samsa/registry/key-transfer'
import { SchemaRegistryClient, unlessMissing } from '@samsa/serde'
import type { CompatibilityLevel, RegisteredSchema } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { configPath, listAliases, readAlias, unlessAbsent, writeAlias } from './aliases.ts'
import type { SubjectScope } from './finality.ts'
import { httpAccess } from './http-access.ts'
import { KeyCopier } from './keys.ts'
import type { Round } from './round.ts'

/** Records may have the id of a version that was deleted since. */
const WITH_DELETED = { deleted: true }

/** What shows whether a subject of the source has changed. */
interface Outline {
  readonly subject: string
  readonly versions: readonly number[]
  /** Those of `versions` that are not soft-deleted. */
  readonly live: readonly number[]
  /** A subject that was deleted for good can come back with the same version numbers. */
  readonly latestId: number | undefined
  /** Also if it is inherited, since this registry may have another default. */
  readonly compatibility: CompatibilityLevel
}

/** Copies the versions of all subjects, with their ids and their keys, between two registries. */
export class SchemaCopier {
  readonly #source: SchemaRegistryClient
  readonly #target: SchemaRegistryClient
  readonly #keys: KeyCopier
  #hasEncryption = false
  /** By subject, the outline with which it was last copied in full. */
  readonly #copied = new Map<string, Outline>()
  /** `version subject` of those that this round has found with the same id on both sides. */
  readonly #compared = new Set<string>()
  /** The names that are aliases at the source, or may still be aliases here. */
  readonly #aliases = new Set<string>()
  /** That of the current round. */
  #confirm: Round['confirm'] | undefined

  constructor(world: World, registries: { source: StoredClient; target: StoredClient }) {
    this.#source = registryClient(world, registries.source)
    this.#target = registryClient(world, registries.target)
    this.#keys = new KeyCopier(this.#source.keys, this.#target.keys)
  }

  async copy(
    { fail, confirm }: Pick<Round, 'fail' | 'confirm'>,
    scopeOf: (subject: string) => SubjectScope,
  ): Promise<void> {
    this.#confirm = confirm
    let isComplete = true
    const failed = (subject: string) => (error: unknown) => {
      isComplete = false
      fail(`The schemas of ${subject} are not copied: ${messageOf(error)}`)
    }
    const withDeleted: Outline[] = []
    const copySubject = async (subject: string): Promise<void> => {
      const scope = scopeOf(subject)
      if (scope === 'none') return
      const outline = await this.#readOutline(subject)
      if (isDeepStrictEqual(this.#copied.get(subject), outline)) return
      this.#aliases.add(subject)
      for (const version of outline.versions) await this.#copyVersion(subject, version, [])
      if (scope === 'versions') this.#copied.set(subject, outline)
      else if (this.#deletedVersions(outline).length > 0) withDeleted.push(outline)
      else await this.#finish(outline)
    }
    this.#compared.clear()
    for (const subject of await this.#source.subjects(WITH_DELETED))
      await copySubject(subject).catch(failed(subject))
    await this.#copyAliases(fail, scopeOf)
    await this.#keys.copy({ fail, confirm, scopeOf, areNeeded: this.#hasEncryption })
    // Deletions come last, since a version that is yet to be copied may refer to a deleted one.
    // One that comes before the deletion of its referrer fails, and succeeds in the next round.
    if (!isComplete) return
    for (const outline of withDeleted) await this.#finish(outline).catch(failed(outline.subject))
  }

  async #copyAliases(
    fail: Round['fail'],
    scopeOf: (subject: string) => SubjectScope,
  ): Promise<void> {
    const copyAlias = async (name: string): Promise<void> => {
      const alias = await readAlias(this.#source, name)
      if (alias !== (await readAlias(this.#target, name)))
        await this.#importing(name, () => writeAlias(this.#target, name, alias))
      if (alias === null) this.#aliases.delete(name)
    }
    const failed = (what: string) => (error: unknown) => {
      fail(`${what} not copied: ${messageOf(error)}`)
    }
    const listed = await listAliases(this.#source).catch(failed('The aliases of subjects are'))
    for (const name of listed ?? []) this.#aliases.add(name)
    for (const name of this.#aliases)
      if (scopeOf(name) === 'all') await copyAlias(name).catch(failed(`The alias ${name} is`))
  }

  async #readOutline(subject: string): Promise<Outline> {
    const source = this.#source
    // A version that is registered between the two requests must not look deleted.
    const versions = (await unlessMissing(source.versions(subject, WITH_DELETED))) ?? []
    const [live = [], latest, config] = await Promise.all([
      unlessMissing(source.versions(subject)),
      unlessMissing(source.version(subject, 'latest', WITH_DELETED)),
      unlessAbsent(configInForce(source, subject)),
    ])
    const compatibility = config?.compatibilityLevel ?? (await source.compatibility())
    // The paths of an alias lead to another subject. A deleted subject has no latest version.
    const isRedirected = latest === undefined ? Boolean(config?.alias) : latest.subject !== subject
    const own = isRedirected ? await ownVersions(source, subject) : []
    if (own.length === 0) return { subject, versions, live, latestId: latest?.id, compatibility }
    return {
      subject,
      versions: own.map(({ version }) => version),
      live: liveVersions(own),
      latestId: own.at(-1)?.id,
      compatibility,
    }
  }

  /** Also those that the source has deleted for good since they were copied. */
  #deletedVersions({ subject, versions, live }: Outline): number[] {
    const known = new Set([...versions, ...(this.#copied.get(subject)?.versions ?? [])])
    return [...known.difference(new Set(live))]
  }

  /** After a subject's versions, copies its deletions, as soft ones, and its compatibility. */
  async #finish(outline: Outline): Promise<void> {
    const { subject, live, compatibility } = outline
    const target = this.#target
    const isAlias = (await readAlias(target, subject)) !== null
    const ours = isAlias
      ? liveVersions(await ownVersions(target, subject))
      : ((await unlessMissing(target.versions(subject))) ?? [])
    const obsolete = this.#deletedVersions(outline).filter((version) => ours.includes(version))
    const needsLevel = live.length > 0 && compatibility !== (await target.compatibility(subject))
    const wasInterrupted = (await this.#ownMode(subject)) === 'IMPORT'
    const needsChange = obsolete.length > 0 || needsLevel
    if (needsChange || wasInterrupted)
      await this.#withoutAlias(subject, async () => {
        for (const version of obsolete) await target.deleteVersion(subject, version)
        if (needsLevel) await target.setCompatibility(compatibility, subject)
      })
    this.#copied.set(subject, outline)
  }

  /** `referrers` are the versions that wait for this one. */
  async #copyVersion(subject: string, version: number, referrers: string[]): Promise<void> {
    const key = `${version} ${subject}`
    if (this.#compared.has(key) || referrers.includes(key)) return
    const theirs = await this.#sourceVersion(subject, version)
    this.#hasEncryption ||= hasEncryptionRule(theirs)
    for (const reference of theirs.references ?? []) {
      const name = qualified(reference.subject, contextOf(subject))
      await this.#copyVersion(name, reference.version, [...referrers, key])
    }
    const ours = await this.#targetVersion(theirs.subject, version)
    const { id } = ours ?? (await this.#import(theirs))
    if (id !== theirs.id)
      throw new Error(`version ${version} has the id ${id} here, and ${theirs.id} at the source`)
    if (ours !== undefined && !(await this.#isSameSchema(theirs, ours)))
      throw new Error(`the id ${id} stands for another schema here than at the source`)
    this.#compared.add(key)
  }

  /** A reference can name an alias without versions. It then gets that of the other subject. */
  async #sourceVersion(subject: string, version: number): Promise<RegisteredSchema> {
    const request = this.#source.version(subject, version, WITH_DELETED)
    if ((await unlessMissing(request))?.subject === subject) return await request
    const own = await ownVersions(this.#source, subject)
    return own.find((stored) => stored.version === version) ?? (await request)
  }

  /** For a subject that it lacks, a registry returns the version of another context. */
  async #targetVersion(subject: string, version: number): Promise<RegisteredSchema | undefined> {
    const found = await unlessMissing(this.#target.version(subject, version, WITH_DELETED))
    if (found === undefined || found.subject === subject) return found
    return (await ownVersions(this.#target, subject)).find((stored) => stored.version === version)
  }

  /** Two registries can print one schema differently, so ours looks up that of the source. */
  async #isSameSchema(theirs: RegisteredSchema, ours: RegisteredSchema): Promise<boolean> {
    const hasSameReferences = isDeepStrictEqual(theirs.references ?? [], ours.references ?? [])
    if (theirs.schema === ours.schema && hasSameReferences) return true
    const { subject, schema, schemaType, references } = theirs
    const lookUp = () =>
      unlessMissing(this.#target.lookUp(subject, { schema, schemaType, references }, WITH_DELETED))
    const isAlias = (await readAlias(this.#target, subject)) !== null
    const found = await (isAlias ? this.#withoutAlias(subject, lookUp) : lookUp())
    // The lookup also searches other contexts, which have their own ids.
    return found?.id === ours.id && found.subject === ours.subject
  }

  async #import(theirs: RegisteredSchema): Promise<{ readonly id: number }> {
    const { subject, version, id, schemaType, schema, references, metadata, ruleSet } = theirs
    const content = { version, id, schemaType, schema, references, metadata, ruleSet }
    return await this.#withoutAlias(subject, () => this.#target.register(subject, content))
  }

  /** `#importing` for a subject's own versions. With an alias, its paths lead to another subject. */
  async #withoutAlias<Result>(subject: string, change: () => Promise<Result>): Promise<Result> {
    return await this.#importing(subject, async () => {
      const alias = await readAlias(this.#target, subject)
      if (alias === null) return await change()
      await writeAlias(this.#target, subject, null)
      try {
        return await change()
      } finally {
        await writeAlias(this.#target, subject, alias)
      }
    })
  }

  /** Runs `change` in the mode IMPORT, in which producers cannot register, and then ends it. */
  async #importing<Result>(subject: string, change: () => Promise<Result>): Promise<Result> {
    await this.#confirm?.()
    // IMPORT is left over from an attempt that was killed.
    const mode = (await this.#ownMode(subject)) ?? 'IMPORT'
    await this.#target.setMode('IMPORT', subject, { force: true })
    try {
      return await change()
    } finally {
      await (mode === 'IMPORT'
        ? unlessAbsent(this.#target.request('DELETE', modePath(subject)))
        : this.#target.request('PUT', modePath(subject), { body: { mode } }))
    }
  }

  /** Undefined if the subject inherits its mode. */
  async #ownMode(subject: string): Promise<string | undefined> {
    const request = this.#target.request<{ mode: string }>('GET', modePath(subject))
    return (await unlessAbsent(request))?.mode
  }
}

function configInForce(
  registry: SchemaRegistryClient,
  subject: string,
): Promise<{ readonly compatibilityLevel?: CompatibilityLevel; readonly alias?: string }> {
  const query = { defaultToGlobal: true }
  return registry.request('GET', configPath(subject), { query })
}

/** None in a registry that lacks the search. */
async function ownVersions(
  registry: SchemaRegistryClient,
  subject: string,
): Promise<RegisteredSchema[]> {
  return (await unlessAbsent(searchVersions(registry, subject))) ?? []
}

function liveVersions(versions: readonly RegisteredSchema[]): number[] {
  return versions.flatMap(({ version, deleted }) => (deleted === true ? [] : version))
}

function modePath(subject: string): string {
  return `/mode/${encodeURIComponent(subject)}`
}

function registryClient(world: World, client: StoredClient): SchemaRegistryClient {
  const url = client.properties['schema.registry.url'] ?? ''
  return new SchemaRegistryClient({ url, ...httpAccess(world, client, url) })
}
