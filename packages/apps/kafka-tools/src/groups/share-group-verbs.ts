import type { GroupState } from '@samsa/client'
import { javaHashCode, parsePartitionKey, partitionName } from '@samsa/stdx'
import { ToolExit } from '@samsa/terminal'
import { asJavaError, java, kafkaError } from '../cluster/kafka-error.ts'
import { hashOrder, inMapOrder } from '../java/hash-order.ts'
import type { JavaError } from '../java/java-error.ts'
import { OF_THE_GROUP } from './deletion.ts'
import { describeInOrder } from './describe.ts'
import { printError } from './group-tool.ts'
import type { GroupTool } from './group-tool.ts'
import { atTime, parsedTime, printPositions, requireUsable, withinLog } from './new-positions.ts'
import type { NewPosition } from './new-positions.ts'
import { lookUpOffsets, partitionsOfTopics, wrapped } from './offset-lookup.ts'
import { exportCsv, readPlan } from './reset.ts'
import { chosenGroups, deletable, listOfType } from './typed-listing.ts'
import { printShareMembers, printShareOffsets, printShareState } from './share-group-tables.ts'

/** The commands of `kafka-share-groups`. */
export const shareGroupVerbs = {
  list,
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
} as const

const STATES: readonly GroupState[] = ['Empty', 'Stable', 'Dead']

async function list(tool: GroupTool): Promise<void> {
  await listOfType(tool, 'Share', STATES)
}

async function describe(tool: GroupTool): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const groups = await describeInOrder(await chosenGroups(tool, 'Share'), (ids) =>
    admin.describeShareGroups(ids, { timeoutMs }),
  )
  const verbose = options.has('verbose')
  if (options.has('members')) for (const group of groups) printShareMembers(io, group, verbose)
  else if (options.has('state')) for (const group of groups) printShareState(io, group, verbose)
  else {
    for (const { groupId } of groups) {
      const offsets = await wrapped(startOffsets(tool, groupId).then((found) => found.all()))
      printShareOffsets(io, groupId, offsets, verbose)
    }
  }
}

async function startOffsets({ admin, timeoutMs }: GroupTool, groupId: string) {
  return (await admin.listShareGroupOffsets({ [groupId]: null }, { timeoutMs })).one(groupId)
}

async function deleteGroups(tool: GroupTool): Promise<void> {
  const { io, admin, timeoutMs } = tool
  const { doomed, failed } = await deletable(tool, 'Share', (groupId) =>
    kafkaError('GROUP_ID_NOT_FOUND', `Group '${groupId}' is not a share group.`),
  )
  const deleted: string[] = []
  for (const [groupId, outcome] of doomed.length === 0
    ? []
    : await java(admin.deleteShareGroups(doomed, { timeoutMs }))) {
    if (outcome instanceof Error) failed.set(groupId, asJavaError(outcome))
    else deleted.push(groupId)
  }
  const names = hashOrder(deleted, javaHashCode)
    .map((groupId) => `'${groupId}'`)
    .join(', ')
  if (failed.size === 0) {
    io.out(`Deletion of requested share groups (${names}) was successful.\n`)
    return
  }
  printError(io, 'Deletion of some share groups failed:')
  for (const [groupId, error] of hashOrder(failed, ([id]) => javaHashCode(id)))
    io.out(`* Group '${groupId}' could not be deleted due to: ${error.toString()}\n`)
  if (deleted.length > 0) io.out(`\nThese share groups were deleted successfully: ${names}\n`)
}

/** Errors that only the table shows. */
const OF_A_TOPIC = ['TopicAuthorizationException', 'UnknownTopicOrPartitionException']

async function deleteOffsets({ io, options, admin, timeoutMs }: GroupTool): Promise<void> {
  const topics = [...new Set(options.values('topic'))].sort()
  const errors = new Map<string, JavaError>()
  let failure: JavaError | undefined
  try {
    const outcomes = await admin.deleteShareGroupOffsets(options.text('group'), topics, {
      timeoutMs,
    })
    for (const [topic, error] of outcomes.errors()) errors.set(topic, asJavaError(error))
    failure = [...errors.values()][0]
  } catch (error) {
    failure = asJavaError(error)
    for (const topic of topics) errors.set(topic, failure)
  }
  if (failure !== undefined) {
    if (OF_THE_GROUP.includes(failure.simpleName)) printError(io, failure.message)
    else if (!OF_A_TOPIC.includes(failure.simpleName))
      printError(io, `Encounter some unknown error: ${failure.toString()}`)
  }
  const width = Math.max(15, ...topics.map((topic) => topic.length))
  const line = (topic: string, status: string): string => `\n${topic.padEnd(width)} ${status}`
  const rows = topics.map((topic) => {
    const error = errors.get(topic)
    return line(topic, error === undefined ? 'Successful' : `Error: ${error.message}`)
  })
  io.out(`${line('TOPIC', 'STATUS')}${rows.join('')}\n`)
}

async function resetOffsets(tool: GroupTool): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const groupId = options.text('group')
  const reject = (message: string): never => {
    io.err(`${message}\n`)
    throw new ToolExit(1)
  }
  const [outcome] = [...(await java(admin.describeShareGroups([groupId], { timeoutMs }))).values()]
  if (outcome instanceof Error) {
    const error = asJavaError(outcome)
    if (error.simpleName !== 'GroupIdNotFoundException') reject(error.message)
  } else if (outcome !== undefined && outcome.state !== 'Empty' && outcome.state !== 'Dead')
    reject(`Share group '${groupId}' is not empty.`)
  const positions = inMapOrder(await newPositions(tool, groupId))
  if (options.has('execute'))
    await java(
      admin
        .alterShareGroupOffsets(groupId, positions, { timeoutMs })
        .then((outcomes) => outcomes.all()),
    )
  if (options.has('export')) exportCsv(tool, [[groupId, positions]])
  else printPositions(io, [[groupId, positions]])
}

async function newPositions(tool: GroupTool, groupId: string): Promise<readonly NewPosition[]> {
  const { io, options } = tool
  if (options.has('from-file')) {
    const plan = readPlan(tool, options.text('from-file')).get(groupId)
    if (plan === undefined) printError(io, `No reset plan for group ${groupId} found.`)
    else await requireUsable(tool, plan)
    return plan === undefined ? [] : await withinLog(tool, plan)
  }
  const partitions = options.has('topic')
    ? await java(partitionsOfTopics(tool, options.values('topic')))
    : inMapOrder([...(await java(startOffsets(tool, groupId))).keys()].map(parsePartitionKey))
  await requireUsable(tool, partitions)
  if (options.has('to-datetime'))
    return await atTime(tool, partitions, parsedTime(options.text('to-datetime')))
  if (options.has('to-offset')) {
    const offset = options.int('to-offset') ?? 0
    return await withinLog(
      tool,
      partitions.map((partition) => ({ ...partition, offset })),
    )
  }
  const offsets = new Map(
    await lookUpOffsets(tool, partitions, options.has('to-earliest') ? 'earliest' : 'latest'),
  )
  if (options.has('to-current')) {
    const started = await java(startOffsets(tool, groupId).then((found) => found.all()))
    for (const [key, position] of started)
      if (position !== null) offsets.set(key, position.startOffset)
  }
  return partitions.map((partition) => ({
    ...partition,
    offset: offsets.get(partitionName(partition)) ?? -1,
  }))
}
