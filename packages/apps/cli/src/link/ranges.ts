import { doubtfulRanges } from '@samsa/link'
import type { MirrorView, Positions } from '@samsa/link'
import { table } from '@samsa/terminal'

const INTRODUCTION = 'The groups may have processed these offsets at the source:\n'

/** A row for all that a group may process twice after a failover, or never. */
export function rangesText(
  positions: Positions,
  mirrors: readonly MirrorView[],
  hasEnds: boolean,
): string {
  const rows = doubtfulRanges(positions, mirrors, hasEnds).map((range) => [
    range.group,
    range.topic,
    range.partition,
    range.firstOffset,
    range.lastOffset ?? 'end',
    range.kind,
  ])
  const headings = ['group', 'topic', 'partition', 'from offset', 'to offset', 'may be']
  const failures = positions.failures.map(
    (reason) => `  ! Where some groups continue is not known: ${reason}\n`,
  )
  return (rows.length === 0 ? '' : INTRODUCTION + table(headings, rows)) + failures.join('')
}
