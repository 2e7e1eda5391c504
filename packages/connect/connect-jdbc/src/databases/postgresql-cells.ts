// Cells in the text that PostgreSQL reads for the type of their column.
import { isUtf8 } from 'node:buffer'
import { asBuffer, asMap, DataError, Decimal, fromJsonText } from '@samsa/connect'
import type { Cell, Column, Row } from './database.ts'
import { numberText, Shape } from './shape.ts'
import { hexOf, toJson } from './sql.ts'

const NEEDS_ESCAPE = /["\\]/
/** What Debezium gives with `decimal.handling.mode=string`. */
const infinities = new Map<Cell, string>([
  ['POSITIVE_INFINITY', 'Infinity'],
  ['NEGATIVE_INFINITY', '-Infinity'],
])

type Adapt = (cell: Cell) => Cell

const asDigit: Adapt = (cell) => (typeof cell === 'boolean' ? Number(cell) : cell)
const asJson: Adapt = (cell) => (Array.isArray(cell) ? toJson(cell) : cell)
const asExtendedWkb: Adapt = (cell) =>
  cell instanceof Shape
    ? cell.extended().toString('hex')
    : cell instanceof Uint8Array
      ? hexOf(cell)
      : cell
const asBuiltIn = (type: string): [string, Adapt] => [
  type,
  (cell) => (cell instanceof Shape ? cell.builtIn(type) : asOwnText(cell)),
]
/** Debezium's `include.unknown.datatypes` gives the bytes of a value's text. */
const asOwnText: Adapt = (cell) =>
  cell instanceof Uint8Array && isUtf8(cell) ? asBuffer(cell).toString() : cell

/** By the name of a type. The others get `asOwnText`. */
const adapters = new Map<string, Adapt | undefined>([
  ...['text', 'character varying', 'bpchar'].map((type) => [type, undefined] as const),
  ...['smallint', 'integer', 'bigint', 'bit', 'bit varying'].map(
    (type) => [type, asDigit] as const,
  ),
  ...['json', 'jsonb', 'vector', 'halfvec'].map((type) => [type, asJson] as const),
  ...['point', 'box', 'lseg', 'path', 'polygon'].map(asBuiltIn),
  ['geometry', asExtendedWkb],
  ['geography', asExtendedWkb],
  ['numeric', (cell) => (typeof cell === 'string' ? (infinities.get(cell) ?? cell) : cell)],
  ['bytea', (cell) => (cell instanceof Shape ? cell.extended() : cell)],
  [
    'hstore',
    (cell) => (typeof cell === 'string' && cell.startsWith('{') ? hstoreText(cell) : cell),
  ],
])

function hstoreText(json: string): string {
  const pairs = Array.from(asMap(fromJsonText(json)) ?? [], ([key, value]) => {
    if (typeof value === 'object' && value !== null)
      throw new DataError(`An hstore only holds strings, unlike the member ${String(key)}`)
    return `${toElement(String(key))}=>${toElement(value === null ? null : String(value))}`
  })
  return pairs.join(',')
}

function adapterFor({ type }: Column): Adapt | undefined {
  const name = type.replace(/^.*\.|"|\[]$/g, '')
  const adapt = adapters.has(name) ? adapters.get(name) : asOwnText
  if (adapt === undefined || !type.endsWith('[]')) return adapt
  const adaptItems: Adapt = (cell) => (Array.isArray(cell) ? cell.map(adaptItems) : adapt(cell))
  // Text is the literal of a whole array.
  return (cell) => (Array.isArray(cell) ? adaptItems(cell) : asOwnText(cell))
}

export function toText(cell: Cell): string {
  if (typeof cell === 'number') return numberText(cell)
  if (cell instanceof Uint8Array) return `\\x${hexOf(cell)}`
  return Array.isArray(cell)
    ? `{${cell.map((item: Cell) => (Array.isArray(item) ? toText(item) : toElement(item))).join(',')}}`
    : String(cell)
}

/** The cells at `index` as one array of text. Throws DataError. */
export function columnText(rows: readonly Row[], column: Column, index: number): string {
  const adapt = adapterFor(column)
  let cells: Cell[]
  try {
    cells = rows.map(adapt ? (row) => adapt(row[index] ?? null) : (row) => row[index] ?? null)
  } catch (error) {
    if (error instanceof DataError) error.message += ` (in column ${column.name})`
    throw error
  }
  // Joining is much faster than quoting each cell, and is enough for most columns.
  if (cells.every((cell) => typeof cell === 'string' && !NEEDS_ESCAPE.test(cell)))
    return `{"${cells.join('","')}"}`
  if (cells.every(isInteger)) return `{${cells.join(',')}}`
  return `{${cells.map(toElement).join(',')}}`
}

function isInteger(cell: Cell): boolean {
  return typeof cell === 'bigint' || (Number.isInteger(cell) && !Object.is(cell, -0))
}

function toElement(cell: Cell): string {
  if (cell === null) return 'NULL'
  if (typeof cell === 'number') return numberText(cell)
  if (typeof cell !== 'string' && typeof cell !== 'object') return String(cell)
  if (cell instanceof Decimal) return cell.toString()
  const text = toText(cell)
  return `"${NEEDS_ESCAPE.test(text) ? text.replace(/["\\]/g, '\\$&') : text}"`
}
