import { basename, dirname, join, sep } from 'node:path'
import { FolderStore } from '@samsa/object-store'
import type { S3Options } from '@samsa/object-store'
import type { S3Store } from '@samsa/object-store/s3'
import type { IcebergWorld } from '../catalogs/catalog.ts'
import { IcebergError } from '../errors.ts'
import { isEnabled } from '../metadata.ts'
import type { Properties } from '../metadata.ts'
import { HdfsStorage } from './hdfs-storage.ts'
import { objectStorage, pathOf } from './object-storage.ts'
import { isHdfs, isLocal } from './storage.ts'
import type { ByteRange, Storage } from './storage.ts'

/**
 * The local disk, S3 and HDFS. Metadata can name any location, so local files are only used below
 * `localRoot`.
 */
export class Storages implements Storage {
  readonly #localRoot: string | undefined
  readonly #world: IcebergWorld
  readonly #buckets = new Map<string, S3Store>()
  #properties: Properties

  constructor(properties: Properties, localRoot: string | undefined, world: IcebergWorld) {
    this.#properties = properties
    this.#localRoot = localRoot
    this.#world = world
  }

  /** Takes the settings that a catalog sends with a table, such as new temporary credentials. */
  configure(properties: Properties): void {
    if (JSON.stringify(properties) === JSON.stringify(this.#properties)) return
    this.#properties = properties
    this.close()
  }

  async read(location: string, range?: ByteRange): Promise<Buffer | undefined> {
    return await (await this.#at(location)).read(location, range)
  }

  async write(location: string, bytes: Uint8Array): Promise<void> {
    await (await this.#at(location)).write(location, bytes)
  }

  async create(location: string, bytes: Uint8Array): Promise<boolean> {
    return await (await this.#at(location)).create(location, bytes)
  }

  async list(folder: string, prefix: string): Promise<string[]> {
    return await (await this.#at(folder)).list(folder, prefix)
  }

  async delete(location: string): Promise<void> {
    await (await this.#at(location)).delete(location)
  }

  async localPath(location: string, spare: string): Promise<string> {
    return await (await this.#at(location)).localPath(location, spare)
  }

  close(): void {
    for (const store of this.#buckets.values()) store.close()
    this.#buckets.clear()
  }

  async #at(location: string): Promise<Omit<Storage, 'close'>> {
    const [, bucket, key = ''] = /^s3[an]?:\/\/([^/]*)\/?(.*)/s.exec(location) ?? []
    if (bucket !== undefined) return objectStorage(await this.#bucket(bucket), key)
    if (isHdfs(location)) return new HdfsStorage(this.#properties, this.#world.random)
    if (!isLocal(location))
      throw new IcebergError(
        `Cannot use ${location}: only s3://, hdfs:// and local files are supported`,
      )
    if (this.#localRoot === undefined)
      throw new IcebergError(
        `Cannot use ${location}: for local files, set warehouse to their folder`,
      )
    const root = pathOf(this.#localRoot)
    const path = pathOf(location)
    if (!path.startsWith(join(root, sep)))
      throw new IcebergError(`Cannot use ${location}: it is outside ${root}`)
    this.#world.checkPath?.(path)
    const folder = new FolderStore(dirname(path).replaceAll(sep, '/'), this.#world)
    return objectStorage(folder, basename(path))
  }

  async #bucket(name: string): Promise<S3Store> {
    const { 's3.access-key-id': id, 's3.secret-access-key': secret } = this.#properties
    if (!id || !secret) this.#world.checkAmbientCredentials?.()
    const s3 = await import('@samsa/object-store/s3')
    const store =
      this.#buckets.get(name) ??
      new s3.S3Store(name, '', s3Options(this.#properties), this.#world.clock)
    this.#buckets.set(name, store)
    return store
  }
}

/** From the keys of Iceberg's S3FileIO. */
function s3Options(properties: Properties): S3Options {
  const pathStyle = properties['s3.path-style-access']
  return {
    endpoint: properties['s3.endpoint'],
    region: properties['client.region'] ?? properties['s3.region'],
    pathStyle: pathStyle === undefined ? undefined : isEnabled(pathStyle, false),
    accessKeyId: properties['s3.access-key-id'],
    secretAccessKey: properties['s3.secret-access-key'],
    sessionToken: properties['s3.session-token'],
    timeoutMs: 60_000,
    acceptsAnyKey: true,
  }
}
