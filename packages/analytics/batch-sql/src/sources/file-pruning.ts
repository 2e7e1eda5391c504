import { compareLiterals, currentSchema, dataFiles, decodeLiteral } from '@samsa/iceberg'
import type { DataFile, Field, LiveDataFile, Table } from '@samsa/iceberg'
import { sumOf } from '@samsa/stdx'
import type { Comparison, Condition } from '../calls.ts'

/** The files whose statistics allow `condition`, until they have `maxRows`. */
export async function matchingFiles(
  table: Table,
  condition: Condition,
  maxRows: number,
): Promise<LiveDataFile[]> {
  const fields = new Map(currentSchema(table.metadata).fields.map((field) => [field.name, field]))
  const allows = (file: DataFile, part: Condition): boolean => {
    if ('all' in part) return part.all.every((operand) => allows(file, operand))
    return 'any' in part
      ? part.any.some((operand) => allows(file, operand))
      : boundsAllow(file, fields.get(part.column), part)
  }
  const matching: LiveDataFile[] = []
  let rows = 0
  for (const live of await dataFiles(table)) {
    if (rows >= maxRows) break
    if (!allows(live.file, condition)) continue
    matching.push(live)
    const mostDeleted = sumOf(live.deletes, ({ file }) => Number(file.record_count))
    rows += Math.max(Number(live.file.record_count) - mostDeleted, 0)
  }
  return matching
}

function boundsAllow(
  file: DataFile,
  field: Field | undefined,
  { operator, value }: Comparison,
): boolean {
  if (typeof field?.type !== 'string') return true
  const { id, type } = field
  const statistic = <T>(
    entries: readonly { key: number; value: T }[] | null | undefined,
  ): T | undefined => entries?.find(({ key }) => key === id)?.value
  // The bounds leave out NaN, which DuckDB orders after all numbers.
  const isFloating = type === 'double' || type === 'float'
  if (isFloating && statistic(file.nan_value_counts) !== 0n) return true
  const lower = statistic(file.lower_bounds)
  const upper = statistic(file.upper_bounds)
  // Negative if the bound is below the value, positive if above. A missing bound is infinite.
  const lowerOrder = lower === undefined ? -1 : compareLiterals(decodeLiteral(type, lower), value)
  const upperOrder = upper === undefined ? 1 : compareLiterals(decodeLiteral(type, upper), value)
  switch (operator) {
    case '<':
      return lowerOrder < 0
    case '<=':
      return lowerOrder <= 0
    case '=':
      return lowerOrder <= 0 && upperOrder >= 0
    case '>=':
      return upperOrder >= 0
    case '>':
      return upperOrder > 0
  }
}
