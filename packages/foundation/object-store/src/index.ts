export { openObjectStore, parseStoreUrl } from './open.ts'
export type { StoreLocation } from './open.ts'
export { FolderStore } from './folder-store.ts'
export type { S3Options } from './s3-options.ts'
