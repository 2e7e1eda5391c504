// One line of CSV (RFC 4180) for each record. An empty field is NULL.
import { Serdes } from '@samsa/streams'
import type { Serde } from '@samsa/streams'
import { fail, within } from '@samsa/values/errors'
import type { Field } from '../types/sql-type.ts'
import type { Row } from '../types/value.ts'
import { scalarParser, scalarPrinter } from './scalars.ts'

export function delimitedSerde(
  columns: readonly Field[],
  delimiter = ',',
  fewestFields = columns.length,
): Serde<Row> {
  const parsers = columns.map(({ type }) => scalarParser(type))
  const printers = columns.map(({ type }) => scalarPrinter(type))
  return {
    serialize(row, context) {
      const fields = printers.map((print, index) => {
        const value = row[index] ?? null
        return value === null ? '' : quoted(print(value), delimiter, index)
      })
      return Serdes.string.serialize(fields.join(delimiter), context)
    },
    deserialize(bytes, context) {
      const fields = splitLine(Serdes.string.deserialize(bytes, context), delimiter)
      if (fields.length < fewestFields || fields.length > columns.length)
        fail(`the record has ${fields.length} fields for ${columns.length} columns`)
      while (fields.length < columns.length) fields.push('')
      return fields.map((text, index) => {
        try {
          return text === '' ? null : parsers[index]!(text)
        } catch (error) {
          throw within(error, columns[index]!.name)
        }
      })
    },
  }
}

/** Quotes the same fields as ksqlDB, so that a key has the same bytes. */
function quoted(text: string, delimiter: string, index: number): string {
  const hasSpecialEnd = text.charCodeAt(0) <= 0x23 || text.charCodeAt(text.length - 1) <= 0x20
  const hasSpecial = hasSpecialEnd || text.includes(delimiter) || /["\r\n]/.test(text)
  const startsLineOddly = index === 0 && !/^[A-Za-z\d]/.test(text)
  return hasSpecial || startsLineOddly ? `"${text.replaceAll('"', '""')}"` : text
}

function splitLine(text: string, delimiter: string): string[] {
  let length = text.length
  while (text[length - 1] === '\n' || text[length - 1] === '\r') length--
  const line = text.slice(0, length)
  const fields: string[] = []
  for (let at = 0; at <= length;) {
    const closing = line[at] === '"' ? findClosingQuote(line, at) : undefined
    const found = line.indexOf(delimiter, closing ?? at)
    const end = found < 0 ? length : found
    const bare = line.slice(closing === undefined ? at : closing + 1, end)
    if (/[\r\n]/.test(bare)) fail('the record has more than one line')
    if (closing === undefined) fields.push(bare)
    else if (bare.trim() === '') fields.push(line.slice(at + 1, closing).replaceAll('""', '"'))
    else fail(`field ${fields.length + 1} continues after its closing quote`)
    at = end + 1
  }
  return fields
}

function findClosingQuote(line: string, opening: number): number {
  let at = line.indexOf('"', opening + 1)
  while (at >= 0 && line[at + 1] === '"') at = line.indexOf('"', at + 2)
  return at < 0 ? fail('a quote is not closed') : at
}
