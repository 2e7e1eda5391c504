// `--repair`: compares, lets the capture send what differs, and compares those tables again.
import { sumOf } from '@samsa/stdx'
import { comparePairs } from './comparison.ts'
import { Planner } from './plan.ts'
import type { TablePair } from './plan.ts'
import type { RemoteCapture } from './remote-capture.ts'
import type { VerifyRequest, VerifyResult } from './request.ts'
import { Resend } from './resend.ts'
import { findSharedCopies } from './shared-copies.ts'

/** One is enough, unless the copy takes two keys for one or rows move between merged tables. */
const MAX_REPAIRS = 3

/**
 * The result is that of the last comparison of each table. It is undefined if the capture has
 * crossed another gap meanwhile, after which the source may be another server.
 */
export async function repairCopy(
  request: VerifyRequest,
  capture: RemoteCapture,
  acceptsUncompared: boolean,
): Promise<VerifyResult | undefined> {
  const { gaps } = capture
  await capture.untilCopied()
  const { pairs, planner } = await repairTables(request, capture)
  await capture.untilIdle()
  if (capture.gaps !== gaps) return undefined
  const needed = acceptsUncompared ? pairs.flatMap(({ tableIds }) => tableIds) : planner.captured
  const notes = [...planner.notes, ...capture.problems, ...(await confirm(capture, pairs, needed))]
  return { tables: pairs.map(({ result }) => result), notes }
}

async function repairTables(request: VerifyRequest, capture: RemoteCapture) {
  const verified = await capture.verifiedTables()
  const newest = new Map<string, TablePair>()
  const resent = new Map<string, number>()
  let open: ReadonlySet<string> | undefined
  for (let pass = 0; ; pass++) {
    // The sink may have created tables and columns since the last pass.
    const planner = new Planner(request)
    const pairs = (await planner.plan()).filter(({ result }) => open?.has(result.copy) ?? true)
    const shared = await findSharedCopies(capture.client, request, planner.topics)
    const resend = new Resend({
      send: (rows) => capture.send(rows),
      whyNoDeletes: ({ result }) => capture.whyNoDeletes ?? shared.get(result.copy),
      isFirstPass: pass === 0,
    })
    await comparePairs(request, pairs, pass < MAX_REPAIRS ? resend : undefined)
    for (const pair of pairs) {
      newest.set(pair.result.copy, pair)
      pair.result.resent = resent.get(pair.result.copy) ?? 0
      // A gap can hide in a column that is not compared, such as a masked one.
      const isUnverified = verified && !pair.tableIds.every((id) => verified.includes(id))
      if (pass === 0 && isUnverified && pair.isPartial && pair.keyNames.length > 0)
        resend.addTable(pair)
    }
    const count = sumOf([...resend.counts.values()], (some) => some)
    if (count === 0 && resend.isEmpty) return { pairs: [...newest.values()], planner }
    request.progress(`sending ${count} keys again`)
    await resend.flush()
    await capture.untilCopied()
    for (const [{ result }, some] of resend.counts)
      resent.set(result.copy, Math.max(resent.get(result.copy) ?? 0, some))
    open = new Set(Array.from(resend.counts.keys(), ({ result }) => result.copy))
  }
}

/** Tells the capture which tables are right again after a gap. Returns notes. */
async function confirm(
  capture: RemoteCapture,
  pairs: readonly TablePair[],
  needed: readonly string[],
): Promise<string[]> {
  const before = await capture.verifiedTables()
  if (before === undefined) return []
  const isAbandoned = (id: string): boolean =>
    capture.problems.values().some((problem) => problem.includes(` ${id} `))
  // A row that keeps changing has newer events than the gap.
  const isRight = ({ result, tableIds, isPartial }: TablePair): boolean =>
    result.isComplete &&
    result.differences.every(({ kind, key }) => kind === 'changing' && key) &&
    !(isPartial && tableIds.some(isAbandoned))
  const verified = new Set([...before, ...pairs.flatMap(({ tableIds }) => tableIds)])
  for (const pair of pairs) if (!isRight(pair)) for (const id of pair.tableIds) verified.delete(id)
  const rest = needed.filter((id) => !verified.has(id))
  await capture.setVerifiedTables(rest.length > 0 ? [...verified] : undefined)
  if (rest.length === 0) return []
  return [
    `The capture still warns, because copies of ${rest.join(', ')} may be wrong. Repair those ` +
      'too. --accept-uncompared ends the warning for tables that have no copy.',
  ]
}
