// Compares a copy with its source. Memory holds one range of keys, and the rows that differ.
import { ConnectError } from '@samsa/connect'
import type { ComparedRow } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import type { TablePair } from './plan.ts'
import type { VerifyRequest } from './request.ts'
import { Suspects } from './suspects.ts'
import type { DifferenceListener } from './suspects.ts'

/** With more, the comparison pauses until they are settled. */
const MAX_SUSPECTS = 20_000

/** Fills the result of each pair. */
export async function comparePairs(
  request: VerifyRequest,
  pairs: readonly TablePair[],
  listener?: DifferenceListener,
): Promise<void> {
  const suspects = new Suspects(request, listener)
  for (const [index, pair] of pairs.entries()) {
    const { result } = pair
    const afterRange = async (text: string): Promise<boolean> => {
      request.progress(`table ${index + 1} of ${pairs.length}, ${result.copy}: ${text}`)
      if (suspects.size >= MAX_SUSPECTS) await suspects.settle()
      await listener?.makeRoom()
      return result.isComplete || listener !== undefined
    }
    await compareTable(pair, suspects, request, afterRange).catch((cause: unknown) => {
      const message = `Cannot compare ${result.source} with ${result.copy}: ${messageOf(cause)}`
      throw new ConnectError(message, { cause })
    })
  }
  await suspects.settle()
}

/** `afterRange` takes the progress, and returns whether to continue. */
async function compareTable(
  pair: TablePair,
  suspects: Suspects,
  { rangeRows, progress }: VerifyRequest,
  afterRange: (text: string) => Promise<boolean>,
): Promise<void> {
  const { source, copy, result } = pair
  const counted = (count: number): string => count.toLocaleString('en-US')

  await copy.reader.refresh?.()
  let after: ComparedRow | undefined
  for await (const rows of source.reader.ranges(rangeRows, 'rows')) {
    if (rows.length === 0) continue
    const copies = await copy.find(rows)
    const range = { after, last: rows.at(-1)!, size: rows.length }
    for (const [id, same] of Map.groupBy(rows, (row) => row.id))
      suspects.check({ pair, row: same[0]!, range }, same, copies.get(id) ?? [])
    after = range.last
    result.rows += rows.length
    if (!(await afterRange(`compared ${counted(result.rows)} rows`))) return
  }

  let checked = 0
  for await (const rows of copy.reader.ranges(rangeRows, 'keys')) {
    const sources = await source.find(rows, 'keys')
    for (const [id, same] of Map.groupBy(rows, (row) => row.id))
      if (!sources.has(id)) suspects.check({ pair, row: same[0]! }, [], same)
    checked += rows.length
    const text = `looked for ${counted(checked)} of its ${counted(result.rows)} keys in the source`
    if (!(await afterRange(text))) return
  }

  const read = (count: number): void =>
    progress(`${result.copy}: read ${counted(count)} rows without a key`)
  const [original, copied] = [await source.digest(read), await copy.digest(read)]
  result.rows += original.count
  suspects.check({ pair, row: original.row }, [original.row], [copied.row])
}
