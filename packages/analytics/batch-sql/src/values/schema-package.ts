import { createRequire } from 'node:module'
import type * as SchemaPackage from '@samsa/schema'
import type * as SchemaTypes from '@samsa/schema/types'

type Schemas = typeof SchemaPackage & typeof SchemaTypes

let loaded: Schemas | undefined

/**
 * Loaded with the first schema, because it takes longer than DuckDB. That can be in a scan, which
 * cannot wait for an import.
 */
export const schemas = (): Schemas =>
  (loaded ??= {
    ...createRequire(import.meta.url)('@samsa/schema'),
    ...createRequire(import.meta.url)('@samsa/schema/types'),
  })
