export { openObjectStore, parseStoreUrl } from './open.ts'
export type { StoreLocation } from './open.ts'
export type { S3Options } from './s3-options.ts'
