import { storedAlerts, Timeline } from '@samsa/operations'
import type { TimelinePage } from '@samsa/operations'
import { eventSubject } from '@samsa/health'
import type { ClusterEvent } from '@samsa/health'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { withCluster } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'

interface Flags extends ConnectionOptions {
  readonly since?: number
  readonly until?: number
  readonly kind?: readonly string[]
  readonly topic?: string
  readonly group?: string
  readonly broker?: number
  readonly limit: number
  readonly follow?: boolean
  readonly alertsTopic: string
  readonly output: string
}

/** Prints the events, the oldest first. What is missing goes to standard error. */
export async function showEvents(terminal: Terminal, flags: Flags): Promise<void> {
  const { since: fromMs, until: toMs, kind: kinds, topic, group, broker, limit } = flags
  if (flags.follow === true && toMs !== undefined)
    throw new CommandError('--follow has no end: leave out --until')
  if ((fromMs ?? 0) > (toMs ?? Infinity)) throw new CommandError('--until is before --since')
  let knownGaps: readonly string[] = []
  const print = async ({ events, gaps, hasMore }: TimelinePage): Promise<void> => {
    if (hasMore)
      terminal.err('There are older events. To see them, raise --limit or use --until.\n')
    const format = flags.output === 'json' ? formatJson : formatLine
    if (events.length > 0) await terminal.out(events.map((event) => `${format(event)}\n`).join(''))
    for (const gap of gaps) if (!knownGaps.includes(gap)) terminal.err(`${gap}\n`)
    knownGaps = gaps
  }
  await withCluster(flags, async (cluster) => {
    const alerts = storedAlerts(cluster, flags.alertsTopic)
    const query = { fromMs, toMs, kinds, topic, group, broker, limit, alerts }
    const timeline = new Timeline(cluster)
    if (flags.follow !== true) return await print(await timeline.read(query))
    for await (const page of timeline.follow(query, terminal.interrupted)) await print(page)
  })
}

function formatJson(event: ClusterEvent): string {
  return JSON.stringify({ time: new Date(event.timeMs).toISOString(), ...event })
}

/** Clients choose the names of groups and members, so control characters are replaced. */
function formatLine(event: ClusterEvent): string {
  const { timeMs, severity, kind, summary, cause } = event
  const subject = eventSubject(event)
  const text = `${subject && `${subject}: `}${summary}${cause === undefined ? '' : ` Cause: ${cause}`}`
  const columns = [new Date(timeMs).toISOString(), severity.padEnd(8), kind.padEnd(12), text]
  return columns.join('  ').replace(/\p{Cc}/gu, '\uFFFD')
}
