import { widest } from '@samsa/terminal'

/**
 * A table whose columns are padded to their widest cell and ended by a tab: how Kafka's newer tools
 * print.
 */
export function tabbedTable(
  headers: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const widths = headers.map((header, at) => widest(rows, (row) => row[at] ?? '', header.length))
  return [headers, ...rows]
    .map((row) => `${row.map((cell, at) => `${cell.padEnd(widths[at] ?? 0)}\t`).join('')}\n`)
    .join('')
}

type Cell = string | number | boolean | undefined

interface Column<Row> {
  readonly heading: string
  readonly width: (rows: readonly Row[]) => number
  readonly text: (row: Row) => string
}

/** As `%-15s` in Java: a longer cell shifts the rest of its line. A missing value is `-`. */
export function column<Row>(heading: string, width: number, cell: (row: Row) => Cell): Column<Row> {
  return { heading, width: () => width, text: (row) => String(cell(row) ?? '-') }
}

/** A column that grows from `least` to its widest cell. */
export function fitted<Row>(heading: string, least: number, cell: (row: Row) => Cell): Column<Row> {
  const fixed = column(heading, least, cell)
  return { ...fixed, width: (rows) => widest(rows, fixed.text, least) }
}

/** A table with a blank between its columns, as the group tools print. `false` omits a column. */
export function columnTable<Row>(
  rows: readonly Row[],
  columns: readonly (Column<Row> | false)[],
): string {
  const shown = columns.filter((candidate) => candidate !== false)
  const widths = shown.map(({ width }) => width(rows))
  return [
    shown.map(({ heading }) => heading),
    ...rows.map((row) => shown.map(({ text }) => text(row))),
  ]
    .map((cells) => `${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' ')}\n`)
    .join('')
}
