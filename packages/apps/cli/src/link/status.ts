import { Admin } from '@samsa/client'
import type { MirrorPartitionStatus } from '@samsa/config'
import { isDiverged, LinkError, Links, problemsOf } from '@samsa/link'
import type { LinkView, MirrorView } from '@samsa/link'
import type { World } from '@samsa/ports'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { printRows } from '../commands/output.ts'
import { withCluster } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'

export const HAS_PROBLEMS = 3

export async function withLinks<Result>(
  options: ConnectionOptions,
  use: (links: Links, world: World, admin: Admin) => Promise<Result>,
): Promise<Result> {
  try {
    return await withCluster(options, (cluster, world) => {
      const admin = new Admin(cluster)
      return use(new Links(admin), world, admin)
    })
  } catch (error) {
    throw error instanceof LinkError ? new CommandError(error.message) : error
  }
}

/** Resolves to the exit code. */
export async function status(
  terminal: Terminal,
  name: string | undefined,
  options: ConnectionOptions & { readonly output: string; readonly byPartition?: boolean },
): Promise<number> {
  const views = await withLinks(options, async (links) =>
    name === undefined ? await links.list() : [await links.view(name)],
  )
  if (options.output === 'json') await terminal.out(`${JSON.stringify(views.map(linkAsJson))}\n`)
  else if (views.length === 0)
    terminal.err('The cluster has no link. samsa link create makes one.\n')
  else for (const view of views) await printLink(terminal, view, options.byPartition === true)
  return views.some((view) => problemsOf(view).length > 0) ? HAS_PROBLEMS : 0
}

export function linkAsJson(view: LinkView): Record<string, unknown> {
  return {
    name: view.name,
    ...view.settings,
    offsetsCopiedAtMs: view.report?.offsetsCopiedAtMs ?? null,
    problems: problemsOf(view),
    losses: view.losses,
    mirrors: view.mirrors.map((mirror) => ({
      topic: mirror.topic,
      state: stateOf(mirror),
      lag: lagOf(mirror.partitions),
      partitions: mirror.partitions,
    })),
  }
}

export async function printLink(
  terminal: Terminal,
  view: LinkView,
  hasPartitions = false,
): Promise<void> {
  const { name, settings, mirrors, report } = view
  await terminal.out(`Link ${name} from ${settings.source}\n`)
  const rows = mirrors.flatMap((mirror) => {
    const { topic, partitions } = mirror
    if (!hasPartitions) return [[topic, partitions.length, stateOf(mirror), lagOf(partitions)]]
    return partitions.map((partition, index) => [
      topic,
      index,
      partition?.state ?? null,
      lagOf([partition]),
      partition?.endOffset ?? null,
    ])
  })
  const headings = hasPartitions
    ? ['topic', 'partition', 'state', 'lag', 'end offset']
    : ['topic', 'partitions', 'state', 'lag']
  await printRows(terminal, 'table', headings, rows)
  if (report?.obstacle !== undefined)
    await terminal.out(`The promotion waits for ${report.obstacle}\n`)
  for (const problem of problemsOf(view)) await terminal.out(`  ! ${problem}\n`)
}

/** Null if it is not known for all, or they are promoted. */
function lagOf(partitions: readonly (MirrorPartitionStatus | undefined)[]): number | null {
  let lag = 0
  for (const partition of partitions) {
    const isCurrent = partition?.state === 'mirroring' && partition.problem === undefined
    if (!isCurrent || partition.sourceEndOffset === undefined) return null
    lag += Math.max(0, partition.sourceEndOffset - partition.endOffset)
  }
  return partitions.length === 0 ? null : lag
}

function stateOf(mirror: MirrorView): string {
  const { state, partitions } = mirror
  if (state !== 'creating' && partitions.length === 0) return 'deleted'
  return isDiverged(mirror) ? 'diverged' : state
}
