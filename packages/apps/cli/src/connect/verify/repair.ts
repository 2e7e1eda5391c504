// `--repair`: compares, lets the capture send what differs, and compares those tables again.
import { sumOf } from '@samsa/stdx'
import { comparePairs } from './comparison.ts'
import { Planner } from './plan.ts'
import type { TablePair } from './plan.ts'
import type { RemoteCapture } from './remote-capture.ts'
import type { VerifyRequest, VerifyResult } from './request.ts'
import { Resend } from './resend.ts'

/** One is enough, unless the copy takes two keys for one or rows move between merged tables. */
const MAX_REPAIRS = 3

/** The result is that of the last comparison of each table. */
export async function repairCopy(
  request: VerifyRequest,
  capture: RemoteCapture,
): Promise<VerifyResult> {
  for (;;) {
    await capture.untilCopied()
    const { gaps } = capture
    const { pairs, planner, notes } = await repairTables(request, capture)
    await capture.untilIdle()
    // Another gap has opened meanwhile. The capture accepts only a few.
    if (capture.gaps !== gaps) continue
    notes.push(...(await confirm(capture, pairs, planner.captured)))
    return { tables: pairs.map(({ result }) => result), notes: [...planner.notes, ...notes] }
  }
}

async function repairTables(request: VerifyRequest, capture: RemoteCapture) {
  const verified = await capture.verifiedTables()
  const newest = new Map<string, TablePair>()
  const resent = new Map<string, number>()
  const notes = new Set<string>()
  let open: ReadonlySet<string> | undefined
  for (let pass = 0; ; pass++) {
    // The sink may have created tables and columns since the last pass.
    const planner = new Planner(request)
    const pairs = (await planner.plan()).filter(({ result }) => open?.has(result.copy) ?? true)
    const resend = new Resend({
      send: (rows) => capture.send(rows),
      whyNoDeletes: capture.whyNoDeletes,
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
    if (count === 0 && resend.isEmpty)
      return { pairs: [...newest.values()], planner, notes: [...notes] }
    request.progress(`sending ${count} keys again`)
    await resend.flush()
    await capture.untilCopied()
    for (const problem of await capture.problems()) notes.add(problem)
    for (const [{ result }, some] of resend.counts)
      resent.set(result.copy, Math.max(resent.get(result.copy) ?? 0, some))
    open = new Set(Array.from(resend.counts.keys(), ({ result }) => result.copy))
  }
}

/** Tells the capture which tables are right again after a gap. Returns notes. */
async function confirm(
  capture: RemoteCapture,
  pairs: readonly TablePair[],
  captured: readonly string[],
): Promise<string[]> {
  const before = await capture.verifiedTables()
  if (before === undefined) return []
  // A row that keeps changing has newer events than the gap.
  const isRight = ({ result }: TablePair): boolean =>
    result.isComplete && result.differences.every(({ kind, key }) => kind === 'changing' && key)
  const verified = new Set([...before, ...pairs.flatMap(({ tableIds }) => tableIds)])
  for (const pair of pairs) if (!isRight(pair)) for (const id of pair.tableIds) verified.delete(id)
  const rest = captured.filter((id) => !verified.has(id))
  await capture.setVerifiedTables(rest.length > 0 ? [...verified] : undefined)
  if (rest.length === 0) return []
  return [
    `The capture still warns, because copies of ${rest.join(', ')} may be wrong. Repair those ` +
      'too, or accept them: remove repair_verified from its offset with samsa connect offsets.',
  ]
}
