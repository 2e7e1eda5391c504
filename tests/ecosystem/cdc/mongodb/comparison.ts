// Compares the driver's documents with rows as PostgreSQL, DuckDB and PyIceberg print them in JSON.
// It shares no code with the connectors, or with `samsa connect verify`.
import { Binary, Decimal128, ObjectId } from 'mongodb'
import type { Document } from 'mongodb'
import type { LakeRow, LakeValue } from '../../../harness/lake-reader.ts'

const isObject = (value: unknown): value is Record<string, never> =>
  typeof value === 'object' && value?.constructor === Object

/** PostgreSQL prints all bytes after one `\x`, and DuckDB only some, each after its own. */
function hasBytes(text: string, bytes: Buffer): boolean {
  const unescaped = text.replaceAll(/\\x(..)/g, (_, hex: string) =>
    String.fromCharCode(parseInt(hex, 16)),
  )
  return text === `\\x${bytes.toString('hex')}` || unescaped === bytes.toString('latin1')
}

/** A field that is missing equals null, and so does a document that has only those. */
function isEqual(value: unknown, cell: LakeValue | undefined): boolean {
  if (isObject(value)) {
    const row = (cell ?? {}) as LakeRow
    return Object.keys({ ...value, ...row }).every((name) => isEqual(value[name], row[name]))
  }
  if (value === null || value === undefined || cell === null || cell === undefined)
    return (value ?? null) === (cell ?? null)
  if (Array.isArray(value)) {
    const hasLength = Array.isArray(cell) && cell.length === value.length
    return hasLength && value.every((item, index) => isEqual(item, cell[index]))
  }
  const text = String(cell)
  if (value instanceof Date) return Date.parse(`${text.replace(/\+00(:00)?$/, '')}Z`) === +value
  if (value instanceof Binary) return hasBytes(text, Buffer.from(value.value()))
  if (value instanceof ObjectId || value instanceof Decimal128) return text === value.toString()
  return typeof value === 'number' ? text !== '' && Number(text) === value : text === String(value)
}

/** As `flatten.struct` names the fields. */
export function flattened({ part, ...others }: Document): Document {
  const inner = Object.entries(part ?? {}).map(([name, value]) => [`part_${name}`, value])
  return { ...others, ...Object.fromEntries(inner) }
}

/** Describes the first difference. Columns that match `ignored` are no fields. */
export function findDifference(
  documents: readonly Document[],
  rows: readonly LakeRow[],
  ignored: RegExp,
): string | undefined {
  const [ids, copied] = [documents, rows].map((all) =>
    all
      .map(({ _id }) => String(_id))
      .sort()
      .join(),
  )
  if (ids !== copied) return `the ids are ${copied}, not ${ids}`
  for (const document of documents) {
    const row = rows.find(({ _id }) => _id === String(document['_id']))!
    for (const name of Object.keys({ ...document, ...row })) {
      if (ignored.test(name) || isEqual(document[name], row[name])) continue
      const [got, wanted] = [row, document].map((side) =>
        JSON.stringify(side[name], (_, item) => (typeof item === 'bigint' ? `${item}` : item)),
      )
      return `${name} of ${document['_id']} is ${got}, not ${wanted}`
    }
  }
  return undefined
}
