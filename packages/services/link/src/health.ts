// What is wrong with a link, for `samsa link status`, `samsa doctor` and the console.
import { critical, note, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { counted, listed } from '@samsa/stdx'
import { findState } from '@samsa/stdx/inventory'
import type { LinkView, MirrorView } from './links.ts'

/** Empty if the link copies all that it should. */
export function problemsOf({ report, mirrors, losses }: LinkView): string[] {
  const ofService = report?.problems ?? ['No broker has completed a round for this link yet.']
  const incomplete = losses.filter(({ kind }) => kind === 'deletions').map(({ text }) => text)
  return [...new Set([...ofService, ...incomplete, ...mirrors.flatMap(problemsOfMirror)])]
}

/** At most two findings, however many mirrors share a cause. */
export function linkFindings(view: LinkView): Finding[] {
  const { name, mirrors } = view
  const status = `samsa link status ${name}`
  const stopped = mirrors.filter(isDiverged)
  const others = problemsOf({ ...view, mirrors: mirrors.filter((mirror) => !isDiverged(mirror)) })
  const isOver = mirrors.length > 0 && mirrors.every(({ state }) => state === 'promoted')
  if (isOver && view.report?.isSourceReachable === false)
    return [
      note(
        `The link ${name} has been cut over, and cannot see whether its source has more records.`,
        `If the source is gone for good, run samsa link delete ${name}.`,
      ),
    ]
  const findings: Finding[] = []
  if (stopped.length > 0)
    findings.push(
      critical(
        `The link ${name} has stopped mirroring ${listed(stopped.map(({ topic }) => topic))}: the source has other records.`,
        `See ${status}. samsa link rebuild copies a topic again.`,
      ),
    )
  if (others.length > 0)
    findings.push(
      warning(
        `The link ${name} has ${counted(others.length, 'problem')}. ${others[0]}`,
        `See ${status}.`,
      ),
    )
  return findings
}

export function isDiverged({ partitions }: MirrorView): boolean {
  return partitions.some((partition) => partition?.state === 'diverged')
}

function problemsOfMirror({ topic, state: ofMirror, partitions }: MirrorView): string[] {
  if (ofMirror !== 'mirroring' && ofMirror !== 'promoting') return []
  // Queues of delayed records and repartition topics delete what they have passed on.
  const isTrimmed = findState('Topic', topic)?.isTrimmed === true
  const problems = partitions.flatMap((partition) => {
    if (partition === undefined) return 'No leader reports on it.'
    const { state, problem, missedOffsets } = partition
    if (state === 'diverged')
      return `${problem ?? 'It differs from the source.'} samsa link failover --accept diverged keeps the mirror; samsa link rebuild copies the source again.`
    const missed = `The source deleted ${counted(missedOffsets, 'offset')} before they were copied.`
    return problem ?? (missedOffsets > 0 && !isTrimmed ? missed : [])
  })
  return problems.map((problem) => `${topic}: ${problem}`)
}
