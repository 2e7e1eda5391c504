import { filterOf, patternsOf } from '../patterns.ts'
import type { NameFilter } from '../patterns.ts'
import type { CaptureConfig } from '../settings.ts'
import { idOf } from '../table.ts'
import type { TableName } from '../table.ts'

export type TableFilter = (table: TableName) => boolean

/** The signal table is always captured. */
export function tableFilter(config: CaptureConfig, hasNamespace: NameFilter): TableFilter {
  const hasTable = filterOf(config['table.include.list'], config['table.exclude.list'])
  return (table) =>
    idOf(table) === config['signal.data.collection'] ||
    (hasNamespace(table.namespace) && hasTable(idOf(table)))
}

/** The working tables of pt-online-schema-change and gh-ost. The first group is the real table. */
export const SHADOW_NAME = /^_+(.+?)(?:_\d{14})?_(new|old|gho|ghc|ghk|del)$/

/** The shadow tables that no pattern of `table.include.list` asks for by their suffix. */
export function shadowFilter(config: CaptureConfig): TableFilter {
  const patterns = patternsOf(config['table.include.list'])
  return (table) => {
    const suffix = SHADOW_NAME.exec(table.name)?.[2]
    const asks = (pattern: RegExp): boolean =>
      pattern.source.includes(`_${suffix}`) && pattern.test(idOf(table))
    return suffix !== undefined && !patterns.some(asks)
  }
}
