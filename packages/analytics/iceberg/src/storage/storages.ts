import type { IcebergWorld } from '../catalogs/catalog.ts'
import { IcebergError } from '../errors.ts'
import type { Properties } from '../metadata.ts'
import { HdfsStorage } from './hdfs-storage.ts'
import { LocalStorage } from './local-storage.ts'
import { isHdfs, isLocal } from './storage.ts'
import type { ByteRange, Storage } from './storage.ts'

/**
 * The local disk, S3 and HDFS. Metadata can name any location, so local files are only used below
 * `localRoot`.
 */
export class Storages implements Storage {
  readonly #local: LocalStorage | undefined
  readonly #random: IcebergWorld['random']
  #properties: Properties
  #s3: Promise<Storage> | undefined

  constructor(
    properties: Properties,
    localRoot: string | undefined,
    { checkPath, random }: IcebergWorld,
  ) {
    this.#random = random
    this.#properties = properties
    this.#local = localRoot === undefined ? undefined : new LocalStorage(localRoot, checkPath)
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
    this.#s3?.then((s3) => s3.close()).catch(() => {})
    this.#s3 = undefined
  }

  async #at(location: string): Promise<Storage> {
    if (/^s3[an]?:\/\//.test(location))
      return await (this.#s3 ??= import('./s3-storage.ts').then(
        ({ S3Storage }) => new S3Storage(this.#properties),
      ))
    if (isHdfs(location)) return new HdfsStorage(this.#properties, this.#random)
    if (!isLocal(location))
      throw new IcebergError(
        `Cannot use ${location}: only s3://, hdfs:// and local files are supported`,
      )
    if (this.#local === undefined)
      throw new IcebergError(
        `Cannot use ${location}: for local files, set warehouse to their folder`,
      )
    return this.#local
  }
}
