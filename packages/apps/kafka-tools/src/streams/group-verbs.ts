import type { GroupState, StreamsGroupDescription, TopicPartition } from '@samsa/client'
import { javaHashCode, parsePartitionKey, partitionName } from '@samsa/stdx'
import { ToolExit } from '@samsa/terminal'
import {
  asJavaError,
  isClientError,
  java,
  javaFuture,
  kafkaError,
  runtimeException,
} from '../cluster/kafka-error.ts'
import { deletedOffsets, printDeletedOffsets } from '../groups/deletion.ts'
import { printError } from '../groups/group-tool.ts'
import type { GroupTool } from '../groups/group-tool.ts'
import { requireUsable } from '../groups/new-positions.ts'
import { committedOffsets, partitionsOfTopics } from '../groups/offset-lookup.ts'
import { exportCsv, resetGroup, resetInactive } from '../groups/reset.ts'
import { hashOrder, inMapOrder } from '../java/hash-order.ts'
import { executionException, illegalArgument, JavaError } from '../java/java-error.ts'
import { chosenGroups, deletable, listOfType } from '../groups/typed-listing.ts'
import { column, columnTable } from '../text/table.ts'
import { printStreamsMembers, printStreamsOffsets, printStreamsState } from './group-tables.ts'
import { internalTopics } from './internal-topics.ts'
import { topologyText } from './topology-text.ts'

/** The commands of `kafka-streams-groups`. */
export const streamsGroupVerbs = {
  list,
  describe,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
} as const

const STATES: readonly GroupState[] = [
  'Empty',
  'NotReady',
  'Stable',
  'Assigning',
  'Reconciling',
  'Dead',
]

async function list(tool: GroupTool): Promise<void> {
  await listOfType(tool, 'Streams', STATES)
}

async function described(
  { admin, options, timeoutMs }: GroupTool,
  groupId: string,
): Promise<StreamsGroupDescription> {
  const wanted = { timeoutMs, includeTopologyDescription: options.has('topology') }
  return await javaFuture(
    admin.describeStreamsGroups([groupId], wanted).then((outcomes) => outcomes.one(groupId)),
  )
}

async function describe(tool: GroupTool): Promise<void> {
  const { io, options } = tool
  const verbose = options.has('verbose')
  let isComplete = true
  for (const groupId of await chosenGroups(tool, 'Streams')) {
    const group = await described(tool, groupId)
    if (options.has('topology')) isComplete = printTopology(tool, group) && isComplete
    else if (options.has('members')) printStreamsMembers(io, group, verbose)
    else if (options.has('state')) printStreamsState(io, group, verbose)
    else await printStreamsOffsets(tool, group, verbose)
  }
  if (!isComplete) throw new ToolExit(1)
}

/** Returns whether anything was printed. */
function printTopology({ io }: GroupTool, group: StreamsGroupDescription): boolean {
  const { groupId, topologyDescription, topologyDescriptionStatus: status } = group
  if (status === 'AVAILABLE' && topologyDescription !== null) {
    io.out(`${topologyText(topologyDescription)}\n`)
    return true
  }
  if (status === 'NOT_STORED')
    printError(io, `No topology description is stored for streams group '${groupId}'.`)
  else if (status === 'ERROR')
    printError(
      io,
      `The broker failed to fetch the topology description for streams group '${groupId}'. See the broker logs for details.`,
    )
  else
    printError(
      io,
      `No topology description is available for streams group '${groupId}' (status: ${status}).`,
    )
  return false
}

async function deleteGroups(tool: GroupTool): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const missing = (groupId: string): JavaError =>
    illegalArgument(`Group '${groupId}' does not exist or is not a streams group.`)
  const { doomed, failed } = await deletable(tool, 'Streams', missing)
  const withTopics =
    doomed.length > 0 && options.has('delete-all-internal-topics')
      ? await internalTopics(tool, doomed)
      : new Map()
  const deleted: string[] = []
  for (const [groupId, outcome] of doomed.length === 0
    ? []
    : await java(admin.deleteStreamsGroups(doomed, { timeoutMs }))) {
    if (outcome instanceof Error) failed.set(groupId, asJavaError(outcome))
    else deleted.push(groupId)
  }
  const names = hashOrder(deleted, javaHashCode).join("', '")
  const topicFailures = await deleteTopicsOfGroups(tool, deleted, withTopics)
  if (failed.size === 0)
    io.out(`Deletion of requested streams groups ('${names}') was successful.\n`)
  else {
    printError(io, 'Deletion of some streams groups failed:')
    for (const [groupId, error] of hashOrder(failed, ([id]) => javaHashCode(id)))
      io.out(`* Group '${groupId}' could not be deleted due to: ${error.toString()}\n`)
    if (deleted.length > 0)
      io.out(`\nThese streams groups were deleted successfully: '${names}'.\n`)
  }
  if (withTopics.size === 0 || deleted.length === 0) return
  if (topicFailures.size === 0) {
    const successful = hashOrder(deleted, javaHashCode).filter((groupId) => withTopics.has(groupId))
    io.out(
      `Deletion of associated internal topics of the streams groups ('${successful.join("', '")}') was successful.\n`,
    )
    return
  }
  io.out('Deletion of some associated internal topics failed:\n')
  for (const [groupId, error] of topicFailures)
    io.out(
      `* Internal topics of the streams group '${groupId}' could not be deleted due to: ${error.toString()}\n`,
    )
}

async function deleteTopicsOfGroups(
  { io, admin, timeoutMs }: GroupTool,
  deleted: readonly string[],
  topicsOf: ReadonlyMap<string, readonly string[]>,
): Promise<ReadonlyMap<string, JavaError>> {
  const failures = new Map<string, JavaError>()
  for (const groupId of deleted) {
    const topics = topicsOf.get(groupId) ?? []
    if (topics.length === 0) continue
    const failed = [...(await java(admin.deleteTopics(topics, { timeoutMs }))).errors()]
    for (const [topic] of failed) io.out(`Failed to delete internal topic: ${topic}\n`)
    const [first] = failed
    if (first !== undefined) failures.set(groupId, asJavaError(first[1]))
  }
  return failures
}

async function resetOffsets(tool: GroupTool): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const ordered = await resetInactive(tool, await chosenGroups(tool, 'Streams'), {
    describe: (ids) => admin.describeStreamsGroups(ids, { timeoutMs }),
    async reset(groupId, exists) {
      const positions = await resetGroup(tool, groupId, await partitionsToReset(tool, groupId))
      if (options.has('execute') && exists) await deleteInternalTopics(tool, groupId)
      return positions
    },
  })
  if (options.has('export')) {
    exportCsv(tool, ordered)
    return
  }
  const rows = ordered.flatMap(([group, positions]) => positions.map((at) => ({ ...at, group })))
  const table = columnTable(rows, [
    column('GROUP', 30, (row) => row.group),
    column('TOPIC', 30, (row) => row.topic),
    column('PARTITION', 10, (row) => row.partition),
    column('NEW-OFFSET', 15, (row) => row.offset),
  ])
  io.out(`\n${ordered.length > 0 ? table : ''}`)
}

async function partitionsToReset(
  tool: GroupTool,
  groupId: string,
): Promise<readonly TopicPartition[]> {
  const { io, options, checks } = tool
  if (options.has('all-input-topics')) return await inputPartitions(tool, groupId)
  if (!options.has('input-topic')) {
    if (!options.has('from-file'))
      checks.usage('One of the reset scopes should be defined: --all-input-topics, --input-topic.')
    return []
  }
  const partitions = await java(partitionsOfTopics(tool, options.values('input-topic')))
  await requireUsable(tool, partitions)
  const committed = await committedOffsets(tool, groupId)
  if (partitions.every((partition) => committed.has(partitionName(partition)))) return partitions
  printError(io, `One or more topics are not part of the group '${groupId}'.`)
  return []
}

/** The partitions of the application's input topics. */
async function inputPartitions(tool: GroupTool, groupId: string): Promise<TopicPartition[]> {
  const group = await described(tool, groupId).catch((error: unknown) => {
    throw runtimeException(asJavaError(error))
  })
  const sources = new Set(
    group.topology?.subtopologies?.flatMap(({ sourceTopics }) => sourceTopics) ?? [],
  )
  const committed = await committedOffsets(tool, groupId)
  return inMapOrder(
    [...committed.keys()].map(parsePartitionKey).filter(({ topic }) => sources.has(topic)),
  )
}

async function deleteInternalTopics(tool: GroupTool, groupId: string): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const topics = options.has('delete-all-internal-topics')
    ? ((await internalTopics(tool, [groupId])).get(groupId) ?? [])
    : options.values('delete-internal-topic')
  if (topics.length === 0) return
  try {
    ;(await admin.deleteTopics(topics, { timeoutMs })).all()
  } catch (error) {
    if (isClientError(error, 'UNKNOWN_TOPIC_OR_PARTITION'))
      printError(
        io,
        `Deleting internal topics for group '${groupId}' failed because the topics do not exist.`,
      )
    else
      printError(
        io,
        `Deleting internal topics for group '${groupId}' failed due to ${executionException(asJavaError(error)).message}`,
      )
  }
}

async function deleteOffsets(tool: GroupTool): Promise<void> {
  const { options } = tool
  const groupId = options.text('group')
  const names = options.has('all-input-topics')
    ? (await inputPartitions(tool, groupId)).map(({ topic, partition }) => `${topic}:${partition}`)
    : options.values('input-topic')
  const { failure, results } = await deletedOffsets(tool, groupId, names)
  printDeletedOffsets(tool, groupId, {
    failure:
      failure instanceof JavaError && 'code' in failure && typeof failure.code === 'number'
        ? kafkaError(failure.code)
        : failure,
    results: results.map((result) =>
      result.error === undefined ? result : { ...result, error: executionException(result.error) },
    ),
    errorText: (error) => error.message,
  })
}
