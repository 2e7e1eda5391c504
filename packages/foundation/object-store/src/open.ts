import { ObjectStoreError } from '@samsa/ports'
import type { DiskThreads, ObjectStore } from '@samsa/ports'

import { localPath } from '@samsa/stdx'
import { FolderStore } from './folder-store.ts'
import type { FolderWorld } from './folder-store.ts'
import type { S3Options } from './s3-options.ts'

export type StoreLocation =
  | { readonly kind: 'folder'; readonly path: string }
  /** `prefix` is empty or ends with a slash. */
  | { readonly kind: 's3'; readonly bucket: string; readonly prefix: string }

/**
 * Reads `file:PATH`, `file:///PATH` or `s3://BUCKET[/PREFIX]`. Throws an ObjectStoreError for
 * anything else.
 */
export function parseStoreUrl(url: string): StoreLocation {
  const path = /^file:(?:\/\/(?=\/))?(?!\/\/)(.+)$/.exec(url)?.[1]
  if (path !== undefined) return { kind: 'folder', path: localPath(path) }
  const [, bucket, prefix = ''] = /^s3:\/\/([\w.-]+)(?:\/+(.*?)\/*)?$/.exec(url) ?? []
  if (bucket !== undefined) return { kind: 's3', bucket, prefix: prefix === '' ? '' : `${prefix}/` }
  const shown = url.replace(/\/\/.*@/, '//…@')
  throw new ObjectStoreError(
    `"${shown}" is not the URL of a store: expected file:/path/to/folder or s3://bucket/prefix`,
  )
}

/**
 * Does not contact the store yet. Rejects with an ObjectStoreError if the URL is not one that
 * `parseStoreUrl` reads. A folder makes its calls in the threads of `openThreads`.
 */
export async function openObjectStore(
  url: string,
  world: FolderWorld,
  options: S3Options = {},
  openThreads?: () => DiskThreads | undefined,
): Promise<ObjectStore> {
  const location = parseStoreUrl(url)
  if (location.kind === 'folder') return new FolderStore(location.path, world, openThreads?.())
  const { S3Store } = await import('./s3-store.ts')
  return new S3Store(location.bucket, location.prefix, options, world.clock)
}
