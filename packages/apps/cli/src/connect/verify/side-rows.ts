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
          : keys.map(({ reading }, at) => portable(row.key[at]!, reading)),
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
    const rows = keyed.length > 0 ? [...(await this.reader.find(keyed, content))] : []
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
}
