import { loadTlsSettings } from '@samsa/auth'
import { sslConfigOf } from '@samsa/client'
import type { StoredClient } from '@samsa/config'
import { withOnlyFiles } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { contextOf, qualified } from '@samsa/registry'
import { RegistryError, SchemaRegistryClient, unlessMissing } from '@samsa/serde'
import type { RegisteredSchema } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import type { Round } from './round.ts'

/** Records may have the id of a version that was deleted since. */
const WITH_DELETED = { deleted: true }

/** Copies the versions of all subjects, with their ids, between two registries. */
export class SchemaCopier {
  readonly #source: SchemaRegistryClient
  readonly #target: SchemaRegistryClient
  /** `version subject` of those that have the same id on both sides. */
  readonly #copied = new Set<string>()

  constructor(world: World, registries: { source: StoredClient; target: StoredClient }) {
    this.#source = registryClient(world, registries.source)
    this.#target = registryClient(world, registries.target)
  }

  async copy({ fail }: Pick<Round, 'fail'>): Promise<void> {
    for (const subject of await this.#source.subjects(WITH_DELETED)) {
      try {
        const versions = await unlessMissing(this.#source.versions(subject, WITH_DELETED))
        for (const version of versions ?? []) await this.#copyVersion(subject, version, [])
      } catch (error) {
        fail(`The schemas of ${subject} are not copied: ${messageOf(error)}`)
      }
    }
  }

  /** `referrers` are the versions that wait for this one. */
  async #copyVersion(subject: string, version: number, referrers: string[]): Promise<void> {
    const key = `${version} ${subject}`
    if (this.#copied.has(key) || referrers.includes(key)) return
    const theirs = await this.#source.version(subject, version, WITH_DELETED)
    for (const reference of theirs.references ?? []) {
      const name = qualified(reference.subject, contextOf(subject))
      await this.#copyVersion(name, reference.version, [...referrers, key])
    }
    const ours = await unlessMissing(this.#target.version(subject, version, WITH_DELETED))
    const { id } = ours ?? (await this.#import(theirs))
    if (id !== theirs.id)
      throw new Error(`version ${version} has the id ${id} here, and ${theirs.id} at the source`)
    if (ours !== undefined && !(await this.#isSameSchema(theirs, ours)))
      throw new Error(`the id ${id} stands for another schema here than at the source`)
    this.#copied.add(key)
  }

  /** Two registries can print one schema differently, so ours looks up the source's text. */
  async #isSameSchema(theirs: RegisteredSchema, ours: RegisteredSchema): Promise<boolean> {
    if (theirs.schema === ours.schema) return true
    const { subject, schema, schemaType, references } = theirs
    const lookup = this.#target.lookUp(subject, { schema, schemaType, references }, WITH_DELETED)
    return (await unlessMissing(lookup))?.id === ours.id
  }

  async #import(theirs: RegisteredSchema): Promise<{ readonly id: number }> {
    const { subject, version, id, schemaType, schema, references, metadata, ruleSet } = theirs
    const path = encodeURIComponent(subject)
    const config = await unlessAbsent(
      this.#source.request<{ compatibilityLevel?: string }>('GET', `/config/${path}`),
    )
    const before = await unlessAbsent(
      this.#target.request<{ mode: string }>('GET', `/mode/${path}`),
    )
    await this.#target.setMode('IMPORT', subject, { force: true })
    try {
      const compatibility = config?.compatibilityLevel
      if (compatibility !== undefined)
        await this.#target.request('PUT', `/config/${path}`, { body: { compatibility } })
      const content = { version, id, schemaType, schema, references, metadata, ruleSet }
      return await this.#target.register(subject, content)
    } finally {
      // IMPORT is left over from an attempt that was killed.
      const mode = before?.mode ?? 'IMPORT'
      await (mode === 'IMPORT'
        ? unlessAbsent(this.#target.request('DELETE', `/mode/${path}`))
        : this.#target.request('PUT', `/mode/${path}`, { body: { mode } }))
    }
  }
}

async function unlessAbsent<Result>(request: Promise<Result>): Promise<Result | undefined> {
  try {
    return await request
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}

function registryClient(
  nodeWorld: World,
  { properties, files }: StoredClient,
): SchemaRegistryClient {
  const world = withOnlyFiles(nodeWorld, files)
  const url = properties['schema.registry.url'] ?? ''
  const [, username, password = ''] =
    /^(.*?):(.*)$/s.exec(properties['basic.auth.user.info'] ?? '') ?? []
  const ssl = sslConfigOf(new Map(Object.entries(properties)))
  return new SchemaRegistryClient({
    url,
    world,
    basicAuth: username === undefined ? undefined : { username, password },
    bearerToken: properties['bearer.auth.token'],
    tls: /https:/i.test(url) ? loadTlsSettings(ssl, world.disk) : undefined,
  })
}
