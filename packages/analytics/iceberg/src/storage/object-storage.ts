import { resolve } from 'node:path'
import { FolderStore } from '@samsa/object-store'
import type { S3Store } from '@samsa/object-store/s3'
import type { ObjectStoreError } from '@samsa/ports'
import { asBuffer, localPath } from '@samsa/stdx'
import { IcebergError, UnavailableError } from '../errors.ts'
import type { Storage } from './storage.ts'

/** The calls for one location, which is `key` in the store. */
export function objectStorage(store: FolderStore | S3Store, key: string): Omit<Storage, 'close'> {
  return {
    async read(_location, range) {
      const part = range && { position: range.start, length: range.end - range.start }
      const bytes = await store.get(key, part).catch(rethrow)
      return bytes && asBuffer(bytes)
    },
    async write(_location, bytes) {
      const writing =
        store instanceof FolderStore ? store.put(key, bytes) : store.putTagged(key, bytes)
      await writing.catch(rethrow)
    },
    create: (_location, bytes) => store.create(key, bytes).catch(rethrow),
    async list(_folder, prefix) {
      const objects = await store.list(`${key}/${prefix}`).catch(rethrow)
      return objects.map((object) => object.key.slice(key.length + 1))
    },
    delete: () => store.delete(key).catch(rethrow),
    async localPath(location, spare) {
      if (store instanceof FolderStore) return pathOf(location)
      await store.download(key, spare).catch(rethrow)
      return spare
    },
  }
}

export function pathOf(location: string): string {
  return resolve(localPath(location.replace(/^file:\/*/, '/')))
}

function rethrow({ isTransient, message, cause }: ObjectStoreError): never {
  throw new (isTransient ? UnavailableError : IcebergError)(message, { cause })
}
