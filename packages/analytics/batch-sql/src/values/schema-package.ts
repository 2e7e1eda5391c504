import { createRequire } from 'node:module'
import type * as SchemaPackage from '@samsa/schema'

let loaded: typeof SchemaPackage | undefined

/**
 * Loaded with the first schema, because it takes longer than DuckDB. That can be in a scan, which
 * cannot wait for an import.
 */
export const schemas = (): typeof SchemaPackage =>
  (loaded ??= createRequire(import.meta.url)('@samsa/schema'))
