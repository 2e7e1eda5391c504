import type { ResultColumn } from '@samsa/batch-sql'

type Rows = readonly (readonly (string | null)[])[]

/** Returns the text of the next rows. The first call also returns the heading. */
export type ResultFormat = (rows: Rows) => string

const NUMBER_TYPE = /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(\d+, ?\d+\))$/
/** A longer cell is printed in full, and moves the rest of its line. */
const MAX_WIDTH = 60

function withHeading(heading: (rows: Rows) => string, body: ResultFormat): ResultFormat {
  let isFirst = true
  return (rows) => {
    const text = (isFirst ? heading(rows) : '') + body(rows)
    isFirst = false
    return text
  }
}

/** Control characters from a record must not reach the terminal. */
export function escaped(cell: string | null): string {
  return (cell ?? 'NULL').replaceAll(
    /\p{Cc}/gu,
    (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`,
  )
}

/** Rows are printed as they come, so a column can only grow. */
function table(columns: readonly ResultColumn[]): ResultFormat {
  const widths = columns.map(({ name }) => name.length)
  const isNumber = columns.map(({ type }) => NUMBER_TYPE.test(type))
  const line = (cells: readonly string[]): string => {
    const padded = cells.map((cell, at) =>
      isNumber[at] === true ? cell.padStart(widths[at] ?? 0) : cell.padEnd(widths[at] ?? 0),
    )
    return `${padded.join('  ').trimEnd()}\n`
  }
  const print = withHeading(
    () => line(columns.map(({ name }) => escaped(name))),
    (rows) => (rows as readonly string[][]).map(line).join(''),
  )
  return (rows) => {
    const texts = rows.map((row) => row.map(escaped))
    for (const row of texts)
      for (const [at, cell] of row.entries())
        widths[at] = Math.max(widths[at] ?? 0, Math.min(cell.length, MAX_WIDTH))
    return print(texts)
  }
}

/** RFC 4180 with line feeds. NULL is an empty field, and an empty text is `""`. */
function csv(columns: readonly ResultColumn[]): ResultFormat {
  const field = (cell: string | null): string =>
    cell === '' || /[",\r\n]/.test(cell ?? '') ? `"${cell?.replaceAll('"', '""')}"` : (cell ?? '')
  const lines: ResultFormat = (rows) => rows.map((row) => `${row.map(field).join(',')}\n`).join('')
  return withHeading(() => lines([columns.map(({ name }) => name)]), lines)
}

/** The cells are JSON already, so large numbers keep their digits. */
function json(columns: readonly ResultColumn[]): ResultFormat {
  const keys = columns.map(({ name }) => `${JSON.stringify(name)}:`)
  return (rows) =>
    rows.map((row) => `{${row.map((cell, at) => `${keys[at]}${cell}`).join(',')}}\n`).join('')
}

export const resultFormats = { table, csv, json }
