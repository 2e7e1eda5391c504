// The settings that mask, hash, truncate or annotate columns. Most have their parameters in the
// key: `column.mask.with.8.chars`.
import { createHash } from 'node:crypto'
import { ConfigException, DataError } from '@samsa/connect'
import type { Properties, Schema, Value } from '@samsa/connect'
import type { CaptureContext } from '../capture/database.ts'
import { matcherOf } from '../patterns.ts'
import type { NameFilter } from '../patterns.ts'
import { describeRow, idOf } from '../table.ts'
import type { Column, ColumnType, Row, Table } from '../table.ts'

/** The field for a column. */
export interface FieldFormat {
  readonly schema: Schema
  readonly read: (row: Row) => Value
  /** False also if a rule would change the placeholder. */
  readonly hasPlaceholder: boolean
}

type Rule = (field: FieldFormat, column: Column) => FieldFormat

/**
 * The field without any rule. A value that it cannot hold is a DataError, unless there is `warn`.
 */
export function plainField(
  table: Table,
  { name, optional, defaultValue, doc }: Column,
  type: ColumnType,
  index: number,
  warn: ((message: string) => void) | undefined,
): FieldFormat {
  const missing = optional ? null : (defaultValue ?? type.zero)
  let hasWarned = false
  const reject = (row: Row, loss: string): void => {
    const problem = `The column ${name} of ${describeRow(table, row)} is ${loss}.`
    const asText = `column.text.list=${idOf(table)}.${name} sends the column as text`
    if (!warn)
      throw new DataError(
        `${problem} ${asText}, and event.converting.failure.handling.mode=warn accepts changed values.`,
      )
    if (!hasWarned) warn(`${problem} Its event has another value. ${asText}.`)
    hasWarned = true
  }
  const convert = (row: Row, text: Row[number]): Value => {
    if (typeof text !== 'string') return (text === null ? null : type.unavailable) ?? missing
    const loss = type.loss?.(text)
    if (loss !== undefined) reject(row, loss)
    try {
      return type.parse(text) ?? missing
    } catch (cause) {
      throw new DataError(
        `Cannot convert the column ${name} of ${describeRow(table, row)}: ${String(cause)}. ` +
          'column.text.list sends a column as text.',
        { cause },
      )
    }
  }
  // An update has most of its values twice.
  let lastText: Row[number] = null
  let lastValue = missing
  const read = (row: Row): Value => {
    if (row[index] !== lastText) lastValue = convert(row, row[index])
    lastText = row[index]
    return lastValue
  }
  return {
    schema: {
      ...type.schema,
      optional: optional || type.schema.optional,
      defaultValue,
      doc: doc ?? type.schema.doc,
    },
    read,
    hasPlaceholder: type.unavailable !== undefined,
  }
}

function changed(
  { schema, read, hasPlaceholder }: FieldFormat,
  parameters: Properties,
  change?: (value: Value) => Value,
): FieldFormat {
  return {
    schema: { ...schema, parameters: { ...schema.parameters, ...parameters } },
    read: change ? (row) => change(read(row)) : read,
    hasPlaceholder: hasPlaceholder && !change,
  }
}

function truncation(length: number): Rule {
  const cut = (value: Value): Value => {
    if (typeof value !== 'string')
      return value instanceof Uint8Array ? value.slice(0, length) : value
    const splitsPair = (value.codePointAt(length - 1) ?? 0) > 0xff_ff
    return value.slice(0, splitsPair ? length - 1 : length)
  }
  return (field) =>
    /string|bytes/.test(field.schema.type)
      ? changed(field, { truncateLength: `${length}` }, cut)
      : field
}

function mask(replace: (value: Value, column: Column) => Value): Rule {
  return (field, column) =>
    field.schema.type === 'string'
      ? changed(field, { masked: 'true' }, (value) => replace(value, column))
      : field
}

/**
 * A String as Java's object serialization writes it. The first version of Debezium's hash covers
 * these bytes.
 */
function javaSerialized(text: string): Buffer {
  const bytes = text.split('').flatMap((unit) => {
    const code = unit.charCodeAt(0)
    if (code > 0 && code < 0x80) return [code]
    const last = 0x80 | (code & 63)
    return code < 0x800
      ? [0xc0 | (code >> 6), last]
      : [0xe0 | (code >> 12), 0x80 | ((code >> 6) & 63), last]
  })
  const length = bytes.length.toString(16)
  const header =
    bytes.length > 0xffff ? `7c${length.padStart(16, '0')}` : `74${length.padStart(4, '0')}`
  return Buffer.concat([Buffer.from(`aced0005${header}`, 'hex'), Buffer.from(bytes)])
}

function parseRule(key: string): Rule {
  const [, kind, count] = /^column\.(truncate\.to|mask\.with)\.(\d+)\.chars$/.exec(key) ?? []
  if (kind !== undefined)
    return kind === 'truncate.to'
      ? truncation(Number(count))
      : mask(() => '*'.repeat(Number(count)))
  const [, v2, algorithm, salt = ''] =
    /^column\.mask\.hash\.(v2\.)?((?:MD|SHA)[^.]+)\.with\.salt\.(.+)$/i.exec(key) ?? []
  // A misspelled rule must not let the column through unmasked.
  if (algorithm === undefined)
    throw new ConfigException(
      `${key.replace(/salt\..*/, 'salt.…')} is not a rule to mask or truncate columns`,
    )
  const salted = createHash(algorithm).update(salt)
  return mask((value, { sqlType }) => {
    if (typeof value !== 'string') return value
    const hash = salted.copy().update(v2 ? value : javaSerialized(value))
    return hash.digest('hex').slice(0, sqlType.length)
  })
}

const withSqlType: Rule = (field, { name, sqlType }) => {
  const attributes = Object.entries({
    type: sqlType.name,
    length: sqlType.length,
    scale: sqlType.scale,
    name,
  })
  const known = attributes.filter(([, value]) => value !== undefined)
  return changed(
    field,
    Object.fromEntries(
      known.map(([attribute, value]) => [`__debezium.source.column.${attribute}`, `${value}`]),
    ),
  )
}

const rulesOf = (properties: Properties): [key: string, list: string][] =>
  Object.entries(properties).filter(([key]) => /^column\.(mask|truncate)\./.test(key))

/** Matches the columns that are masked or truncated. */
export function alteredColumns(properties: Properties): NameFilter {
  const matchers = rulesOf(properties).map(([, list]) => matcherOf(list))
  return (id) => matchers.some((matches) => matches(id))
}

/**
 * Returns a function that applies all rules for a column. Throws a ConfigException for an invalid
 * rule.
 */
export function columnRules(
  context: CaptureContext,
): (tableId: string, column: Column, field: FieldFormat) => FieldFormat {
  const { properties } = context
  const rules = rulesOf(properties).map(([key, list]): [NameFilter, Rule, isMask: boolean] => [
    matcherOf(list),
    parseRule(key),
    key.startsWith('column.mask.'),
  ])
  const byName = matcherOf(properties['column.propagate.source.type'] ?? '')
  const byType = matcherOf(properties['datatype.propagate.source.type'] ?? '')
  return (tableId, column, plain) => {
    const id = `${tableId}.${column.name}`
    if (rules.some(([matches, , isMask]) => isMask && matches(id)))
      context.warning(
        `mask of ${id}`,
        plain.schema.type === 'string'
          ? undefined
          : `The column ${id} is not masked, because it is not text. Set column.text.list=${id}, or exclude it.`,
      )
    const field = rules.reduce(
      (before, [matches, rule]) => (matches(id) ? rule(before, column) : before),
      plain,
    )
    return byName(id) || byType(`${tableId}.${column.sqlType.name}`)
      ? withSqlType(field, column)
      : field
  }
}
