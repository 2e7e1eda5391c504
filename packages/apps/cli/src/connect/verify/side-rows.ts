// The rows of one side, in the form in which they are compared.
import { hash } from 'node:crypto'
import type {
  ComparedRow,
  Reading,
  RowContent,
  RowReader,
  RowSelection,
  Side,
  SideCell,
} from '@samsa/connect'
import { canonical, portable } from './values.ts'

/** A longer value is kept as its hash. */
const MAX_CELL_LENGTH = 64

const spelled = (cell: SideCell | undefined, reading: Reading): string | null =>
  cell === null || cell === undefined ? null : canonical(cell, reading)

const shortened = (text: string | null): string | null =>
  text !== null && text.length > MAX_CELL_LENGTH ? hash('sha256', text, 'base64') : text

const unpadded = (cell: SideCell, reading: Reading): SideCell =>
  reading.family === 'char' && typeof cell === 'string' ? canonical(cell, reading) : cell

export class SideRows {
  readonly reader: RowReader
  readonly #selection: RowSelection

  constructor(side: Side, { tables, keys, values }: Omit<RowSelection, 'compared' | 'keyOf'>) {
    const width = keys.length
    const selection: RowSelection = {
      tables,
      keys,
      values,
      compared: (row) => ({
        selection,
        key: row.slice(0, width),
        id: JSON.stringify(keys.map(({ reading }, at) => spelled(row[at], reading))),
        cells:
          row.length > width
            ? values.map(({ reading }, at) => shortened(spelled(row[width + at], reading)))
            : [],
      }),
      keyOf: (row) =>
        row.selection === selection
          ? row.key
          : keys.map(({ reading, column }, at) => {
              const cell = portable(row.key[at]!, reading)
              return column?.reading.family === 'char' ? unpadded(cell, reading) : cell
            }),
    }
    this.#selection = selection
    this.reader = side.select(selection)
  }

  /** The rows that have the keys of these rows, of either side, by `id`. */
  async find(
    wanted: readonly ComparedRow[],
    content: RowContent = 'rows',
  ): Promise<Map<string, ComparedRow[]>> {
    const keyed = wanted.filter(({ key }) => key.length > 0)
    const spellings = keyed.flatMap((row) => this.#spellingsOf(row))
    const rows = keyed.length > 0 ? [...(await this.reader.find(spellings, content))] : []
    if (keyed.length < wanted.length) rows.push((await this.digest()).row)
    return Map.groupBy(rows, ({ id }) => id)
  }

  /**
   * Sums up the rows that have no key, in a way that ignores their order. The result has an empty
   * key, a cell for each value, and a last one for whole rows.
   */
  async digest(progress?: (count: number) => void): Promise<{ row: ComparedRow; count: number }> {
    const selection = this.#selection
    const sums = [...selection.values, undefined].map(() => 0n)
    let count = 0
    for await (const page of this.reader.keyless()) {
      for (const { id, cells } of page)
        for (const [index, part] of [...cells, [id, cells]].entries())
          sums[index]! += hash('sha256', JSON.stringify(part), 'buffer').readBigUInt64BE()
      count += page.length
      progress?.(count)
    }
    return { row: { selection, key: [], id: '', cells: sums.map(String) }, count }
  }

  /** A column of text may hold a CHAR with its padding, as change capture sends it, or without. */
  #spellingsOf(row: ComparedRow): ComparedRow[] {
    if (row.selection === this.#selection) return [row]
    const key = this.#selection.keys.map(({ reading }, at) => unpadded(row.key[at]!, reading))
    return key.every((cell, at) => cell === row.key[at]) ? [row] : [row, { ...row, key }]
  }
}
