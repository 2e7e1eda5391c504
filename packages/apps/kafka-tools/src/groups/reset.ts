import type { Outcomes, TopicPartition } from '@samsa/client'
import { javaHashCode, parsePartitionKey, partitionName } from '@samsa/stdx'
import { asJavaError, java, runtimeException } from '../cluster/kafka-error.ts'
import { durationMs } from '../java/date-time.ts'
import { hashOrder, inMapOrder } from '../java/hash-order.ts'
import { executionException, illegalArgument, JavaError, runtimeError } from '../java/java-error.ts'
import { readTextFile } from '../text/property-file.ts'
import { printError } from './group-tool.ts'
import type { GroupTool } from './group-tool.ts'
import { chosenConsumerGroups } from './listing.ts'
import {
  committedAt,
  committedOffsets,
  lookUpOffsets,
  partitionsOfTopics,
} from './offset-lookup.ts'
import {
  atTime,
  parsedTime,
  positionsAt,
  printPositions,
  requireUsable,
  withinLog,
} from './new-positions.ts'
import type { NewPosition, Results } from './new-positions.ts'

export const SCENARIOS = [
  'to-offset',
  'shift-by',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'to-current',
  'from-file',
]

export async function resetOffsets(tool: GroupTool): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const results = await resetInactive(tool, await chosenConsumerGroups(tool), {
    describe: (ids) => admin.describeConsumerGroups(ids, { timeoutMs }),
    async reset(groupId, exists) {
      if (exists || !(await isStreamsGroup(tool, groupId)))
        return await resetGroup(tool, groupId, await partitionsToReset(tool, groupId))
      printError(io, `Reset the streams group '${groupId}' with kafka-streams-groups.`)
      return []
    },
  })
  if (options.has('export')) exportCsv(tool, results)
  else printPositions(io, results)
}

/** A broker describes it as a missing consumer group, but would accept its new offsets. */
async function isStreamsGroup({ admin, timeoutMs }: GroupTool, groupId: string): Promise<boolean> {
  const outcome = (await java(admin.describeStreamsGroups([groupId], { timeoutMs }))).get(groupId)
  if (!(outcome instanceof Error)) return true
  const error = asJavaError(outcome)
  if (['GroupIdNotFoundException', 'UnsupportedVersionException'].includes(error.simpleName))
    return false
  throw runtimeException(executionException(error))
}

interface ResetSteps {
  describe(ids: string[]): Promise<Outcomes<{ readonly state: string }>>
  reset(groupId: string, exists: boolean): Promise<readonly NewPosition[]>
}

/** Resets the groups without members, and prints an error for each other one. */
export async function resetInactive(
  { io }: GroupTool,
  groupIds: readonly string[],
  steps: ResetSteps,
): Promise<Results> {
  const outcomes = groupIds.length === 0 ? [] : await java(steps.describe([...new Set(groupIds)]))
  const results = new Map<string, readonly NewPosition[]>()
  for (const [groupId, outcome] of hashOrder(outcomes, ([id]) => javaHashCode(id))) {
    const state = describeState(outcome)
    if (state === 'Empty' || state === 'Dead')
      results.set(groupId, await steps.reset(groupId, !(outcome instanceof Error)))
    else {
      printError(
        io,
        `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
      )
      results.set(groupId, [])
    }
  }
  return hashOrder(results, ([id]) => javaHashCode(id))
}

/** A group that does not exist can be reset too, which creates it. */
function describeState(outcome: { readonly state: string } | Error): string {
  if (!(outcome instanceof Error)) return outcome.state
  const error = asJavaError(outcome)
  if (error.simpleName === 'GroupIdNotFoundException') return 'Dead'
  throw runtimeException(executionException(error))
}

/** Returns the new offsets, and with `--execute` commits them. */
export async function resetGroup(
  tool: GroupTool,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewPosition[]> {
  const { options, admin, timeoutMs } = tool
  const positions = inMapOrder(await newPositions(tool, groupId, partitions))
  if (options.has('execute') && !options.has('dry-run')) {
    const committed = await java(admin.alterConsumerGroupOffsets(groupId, positions, { timeoutMs }))
    const [failed] = committed.errors().values()
    if (failed !== undefined) throw asJavaError(failed)
  }
  return positions
}

async function partitionsToReset(
  tool: GroupTool,
  groupId: string,
): Promise<readonly TopicPartition[]> {
  const { options, checks } = tool
  if (options.has('all-topics'))
    return inMapOrder([...(await committedOffsets(tool, groupId)).keys()].map(parsePartitionKey))
  if (!options.has('topic')) {
    if (!options.has('from-file'))
      checks.usage('One of the reset scopes should be defined: --all-topics, --topic.')
    return []
  }
  return await java(partitionsOfTopics(tool, options.values('topic')))
}

/** The new offsets of these partitions according to the options. */
async function newPositions(
  tool: GroupTool,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewPosition[]> {
  await requireUsable(tool, partitions)
  const { options, checks } = tool
  if (options.has('to-offset')) {
    const offset = options.int('to-offset') ?? 0
    return await withinLog(
      tool,
      partitions.map((partition) => ({ ...partition, offset })),
    )
  }
  if (options.has('to-earliest')) return await positionsAt(tool, partitions, 'earliest')
  if (options.has('to-latest')) return await positionsAt(tool, partitions, 'latest')
  if (options.has('shift-by')) return await shifted(tool, groupId, partitions)
  if (options.has('to-datetime'))
    return await atTime(tool, partitions, parsedTime(options.text('to-datetime')))
  if (options.has('by-duration'))
    return await atTime(
      tool,
      partitions,
      Math.floor(tool.io.clock.nowMs() - durationMs(options.text('by-duration'))),
    )
  if (options.has('from-file')) {
    const plan = readPlan(tool, options.text('from-file')).get(groupId)
    if (plan !== undefined) return await withinLog(tool, plan)
    printError(tool.io, `No reset plan for group ${groupId} found.`)
    return []
  }
  if (options.has('to-current')) return await current(tool, groupId, partitions)
  const scenarios = SCENARIOS.map((name) => `[${name}]`).join(', ')
  return checks.usage(
    `Option '[reset-offsets]' requires one of the following scenarios: [${scenarios}]`,
  )
}

async function shifted(
  tool: GroupTool,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<NewPosition[]> {
  const committed = await committedOffsets(tool, groupId)
  const by = tool.options.int('shift-by') ?? 0
  const wanted = partitions.map((partition) => {
    const offset = committedAt(committed, partition)
    if (offset === undefined)
      throw illegalArgument(
        `Cannot shift offset for partition ${partitionName(partition)} since there is no current committed offset`,
      )
    return { ...partition, offset: offset.offset + by }
  })
  return await withinLog(tool, wanted)
}

async function current(
  tool: GroupTool,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<NewPosition[]> {
  const committed = await committedOffsets(tool, groupId)
  const ends = await lookUpOffsets(
    tool,
    partitions.filter((partition) => !committed.has(partitionName(partition))),
    'latest',
  )
  return partitions.map((partition) => ({
    ...partition,
    offset: committedAt(committed, partition)?.offset ?? ends.get(partitionName(partition)) ?? 0,
  }))
}

/** `topic,partition,offset` of one group, or `group,topic,partition,offset`. */
export function readPlan(tool: GroupTool, path: string): ReadonlyMap<string, NewPosition[]> {
  let text: string
  try {
    text = readTextFile(path)
  } catch (error) {
    throw runtimeException(new JavaError('java.io.IOException', asJavaError(error).message))
  }
  const groups = tool.options.values('group')
  const onlyGroup = groups.length === 1 ? groups[0] : undefined
  const plan = new Map<string, NewPosition[]>()
  for (const line of text.split('\n').filter((candidate) => candidate.trim() !== '')) {
    const cells = line.split(',')
    // Only the name of a group can contain a comma.
    const [topic = '', partition = '', offset = ''] = cells.splice(-3).map(unquote)
    const group = cells.length > 0 ? unquote(cells.join()) : onlyGroup
    if (group === undefined || !/^-?\d+$/.test(partition) || !/^-?\d+$/.test(offset))
      throw runtimeError(`Cannot read the reset plan: ${line}`)
    plan.set(group, [
      ...(plan.get(group) ?? []),
      { topic, partition: Number(partition), offset: Number(offset) },
    ])
  }
  return plan
}

/** The positions as a plan that `--from-file` reads. */
export function exportCsv({ io, options }: GroupTool, results: Results): void {
  const isSingle = options.values('group').length === 1
  const lines = results.flatMap(([group, positions]) =>
    positions.map(
      ({ topic, partition, offset }) =>
        `${isSingle ? '' : `${quote(group)},`}${topic},${partition},${offset}\n`,
    ),
  )
  io.out(`${lines.join('')}\n`)
}

function quote(cell: string): string {
  return /[",\s]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell
}

function unquote(cell: string): string {
  return /^\s*"(.*)"\s*$/.exec(cell)?.[1]?.replaceAll('""', '"') ?? cell.trim()
}
