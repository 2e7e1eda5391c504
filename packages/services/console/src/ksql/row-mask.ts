import { rejectWith } from '@samsa/http'
import { isPlainObject } from '@samsa/stdx'
import * as v from 'valibot'
import type { KsqlSource } from '../api/api.ts'
import { Content } from '../messages/formats.ts'
import { HIDDEN, maskContent } from '../messages/masking.ts'
import type { Call } from '../operations/operation.ts'
import { unappliedMasks } from './access.ts'
import { execute } from './rest.ts'
import type { Statement } from './statements.ts'

export type RowMask = (columns: readonly string[], cells: readonly unknown[]) => unknown[]

/** Any expression, alias or condition could reveal a masked field. */
const PLAIN_QUERY = /^SELECT \* FROM (\w+|`[^`]+`|"[^"]+")(?: EMIT CHANGES)?(?: LIMIT \d+)?$/
/** In other formats, the columns do not have the names of the record's fields. */
const FORMAT_WITH_NAMES = /^(JSON|JSON_SR|AVRO|PROTOBUF)$/
const FIELD = v.object({ name: v.string(), type: v.nullish(v.string()) })
const DESCRIPTION = v.tuple([v.object({ sourceDescription: v.object({ fields: v.array(FIELD) }) })])

/** Undefined if the console has nothing to mask. Rejects a query whose result cannot be masked. */
export async function rowMask(
  call: Call,
  { tokens }: Statement,
  sources: readonly KsqlSource[],
): Promise<RowMask | undefined> {
  const masks = await Promise.all(sources.map(({ topic }) => unappliedMasks(call, topic)))
  const at = masks.findIndex(({ length }) => length > 0)
  const [source, rules] = [sources[at], masks[at]]
  if (source === undefined || rules === undefined) return undefined
  const name = PLAIN_QUERY.exec(tokens.join(' '))?.[1]
  if (name === undefined || sources.length > 1)
    rejectWith(
      403,
      `${source.name} is masked, so its only query is SELECT * with EMIT CHANGES and LIMIT. A query of its topic with DuckDB can do more.`,
    )

  const [{ sourceDescription }] = await execute(call, `DESCRIBE ${name};`, DESCRIPTION)
  const kinds = new Map(
    sourceDescription.fields.map((field) => [field.name, field.type ?? 'VALUE']),
  )
  const maskCell = (column: string | undefined, cell: unknown): unknown => {
    if (column === undefined) return HIDDEN
    const kind = /^WINDOW(START|END)$/.test(column) ? 'KEY' : kinds.get(column)
    if (kind !== 'KEY' && !(kind === 'VALUE' && FORMAT_WITH_NAMES.test(source.valueFormat ?? '')))
      return HIDDEN
    const { data } = maskContent(
      rules,
      new Content('json', undefined, { [column]: withoutJsonText(cell) }),
      kind === 'KEY' ? 'key' : 'value',
    )
    return isPlainObject(data) ? data[column] : HIDDEN
  }
  return (columns, cells) => cells.map((cell, index) => maskCell(columns[index], cell))
}

/** A field that is declared as STRING gets a nested object as text, with its masked fields. */
function withoutJsonText(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutJsonText)
  if (isPlainObject(value))
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [name, withoutJsonText(inner)]),
    )
  return typeof value === 'string' && value.includes('{') ? HIDDEN : value
}
