// The columns of a table in the format DEBEZIUM, from the schemas of its events.
import { dataTypeOrAny } from '@samsa/schema/types'
import { parseStored, unlessMissing } from '@samsa/serde'
import { unlessThrown } from '@samsa/stdx'
import { connectJsonType, isConnectEnvelope } from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import type { PlanningContext } from '../catalog/context.ts'
import type { Source } from '../catalog/source.ts'
import { formatPosition, readFormat, wrap } from '../catalog/source-formats.ts'
import type { WithClause } from '../catalog/with-clause.ts'
import { checkFormat } from '../formats/features.ts'
import type { Format } from '../formats/format.ts'
import { findField, toSqlType } from '../formats/registry/column-types.ts'
import { columnType } from '../formats/schemas.ts'
import { SqlError } from '../sql-error.ts'
import type { Field } from '../types/sql-type.ts'
import { FOR_MONGODB, isWholeKey } from './event-serde.ts'

const DEBEZIUM: Format = { name: 'DEBEZIUM', isUnwrapped: false }

/** Returns undefined for other formats. What is not declared comes from the events. */
export async function planEventColumns(
  { kind, topic, window }: Pick<Source, 'kind' | 'topic' | 'window'>,
  declared: { readonly keys: readonly Field[]; readonly values: readonly Field[] },
  clause: WithClause,
  context: PlanningContext,
) {
  const at = formatPosition(clause, 'value')
  const reject = (problem: string, suggestion: string): never => {
    throw new SqlError(problem, { at, suggestion })
  }
  const isDebezium = readFormat(clause, 'value', context).name === 'DEBEZIUM'
  const keyFormat = readFormat(clause, 'key', context, isDebezium ? DEBEZIUM : undefined)
  if (isDebezium !== (keyFormat.name === 'DEBEZIUM'))
    reject('DEBEZIUM is the format of both the key and the value.', "Write only FORMAT='DEBEZIUM'.")
  if (!isDebezium) return undefined
  if (kind === 'STREAM' || window !== undefined)
    reject(
      'The format DEBEZIUM is for tables without windows.',
      'A stream of the events has the format of their converter, and the columns BEFORE, AFTER and OP.',
    )
  const sample = await context.sampleRecord?.(topic)
  const key = await findType(`${topic}-key`, sample?.key, context)
  const event = await findType(`${topic}-value`, sample?.value, context)
  const member = (name: string) =>
    fieldsOf(event?.type).find((field) => field.name === name)?.schema
  if (member('updateDescription') !== undefined)
    reject(`The events of '${topic}' have documents of MongoDB, and no rows.`, `${FOR_MONGODB}.`)
  if (event !== undefined && member('op') === undefined)
    reject(
      `The records of '${topic}' are no change events.`,
      'If a transform has unwrapped them, use the format of their converter.',
    )
  if (sample?.key === null && key === undefined)
    reject(
      `The events of '${topic}' have no key.`,
      "Give their table a primary key, or set the connector's message.key.columns.",
    )
  const infer = (type: DataType | undefined, meaning: 'exact' | 'all'): readonly Field[] => {
    const found = type && toSqlType(type, { meaning })
    const named = found && columnType(found, false)
    if (named?.kind === 'STRUCT') return named.fields
    return reject(
      `The topic '${topic}' has no event with a schema that you can read.`,
      'Wait for the first event, or list the columns, as in (ID INT PRIMARY KEY, NAME STRING).',
    )
  }
  const keys =
    declared.keys.length > 0 ? declared.keys : infer(key?.hasSchema ? key.type : undefined, 'exact')
  if (key !== undefined && !isWholeKey(keys, key.type))
    reject(
      `The key of the events has the fields (${fieldsOf(key.type)
        .map(({ name }) => name)
        .join(', ')}).`,
      'Write PRIMARY KEY after exactly these columns.',
    )
  const isInKey = (column: Field): boolean => findField(column, keys) !== undefined
  const hasValues = declared.values.length > 0 || (declared.keys.length > 0 && !event?.hasSchema)
  const values = hasValues
    ? declared.values
    : infer(event?.hasSchema ? member('after') : undefined, 'all').filter(
        (column) => !isInKey(column),
      )
  checkFormat(DEBEZIUM, keys, 'key', at)
  const format = wrap(DEBEZIUM, values.length, 'value', clause, context)
  return { key: { columns: keys, format }, value: { columns: values, format } }
}

const fieldsOf = (type: DataType | undefined) => (type?.type === 'struct' ? type.fields : [])

/** JSON without a schema only tells the names of its fields. */
async function findType(
  subject: string,
  sample: Buffer | null | undefined,
  { registry }: PlanningContext,
): Promise<{ type: DataType; hasSchema: boolean } | undefined> {
  const json = sample ? unlessThrown((): unknown => JSON.parse(sample.toString())) : undefined
  if (isConnectEnvelope(json)) {
    const type = unlessThrown(() => connectJsonType(json.schema))
    return type && { type, hasSchema: true }
  }
  if (typeof json === 'object' && json !== null) {
    const schema: DataType = { type: 'any', optional: true }
    const fields = Object.keys(json).map((name) => ({ name, schema }))
    return { type: { type: 'struct', optional: false, fields }, hasSchema: false }
  }
  const stored = registry && (await unlessMissing(registry.version(subject)))
  if (registry === undefined || stored === undefined) return undefined
  return { type: dataTypeOrAny(await parseStored(registry, stored)), hasSchema: true }
}
