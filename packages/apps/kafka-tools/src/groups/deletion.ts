import type { Outcomes, TopicPartition } from '@samsa/client'
import { javaHashCode, partitionKey, partitionName } from '@samsa/stdx'
import { asJavaError, java, KafkaError } from '../cluster/kafka-error.ts'
import { hashOrder } from '../java/hash-order.ts'
import type { JavaError } from '../java/java-error.ts'
import { column, columnTable, fitted } from '../text/table.ts'
import { printError } from './group-tool.ts'
import type { GroupTool } from './group-tool.ts'
import { chosenConsumerGroups } from './listing.ts'
import { partitionsOfArgument } from './offset-lookup.ts'

export async function deleteGroups(tool: GroupTool): Promise<void> {
  const { io, admin, timeoutMs } = tool
  const groupIds = await chosenConsumerGroups(tool)
  const outcomes = await java(admin.deleteConsumerGroups([...new Set(groupIds)], { timeoutMs }))
  const ordered = hashOrder(outcomes, ([group]) => javaHashCode(group))
  const failed = ordered.filter(([, outcome]) => outcome instanceof Error)
  const names = ordered
    .filter(([, outcome]) => !(outcome instanceof Error))
    .map(([group]) => `'${group}'`)
  if (failed.length === 0) {
    io.out(`Deletion of requested consumer groups (${names.join(', ')}) was successful.\n`)
    return
  }
  printError(io, 'Deletion of some consumer groups failed:')
  for (const [group, error] of failed)
    io.out(`* Group '${group}' could not be deleted due to: ${asJavaError(error).toString()}\n`)
  if (names.length > 0)
    io.out(`\nThese consumer groups were deleted successfully: ${names.join(', ')}\n`)
}

/** Errors about the whole group; the table contains the others. */
export const OF_THE_GROUP = [
  'InvalidGroupIdException',
  'GroupIdNotFoundException',
  'GroupAuthorizationException',
  'GroupNotEmptyException',
]
const OF_A_PARTITION = [
  'GroupSubscribedToTopicException',
  'TopicAuthorizationException',
  'UnknownTopicOrPartitionException',
]

interface DeletedOffsets {
  /** The first error, of the group or of a partition. */
  readonly failure: JavaError | undefined
  readonly results: readonly (TopicPartition & { readonly error: JavaError | undefined })[]
  /** The text of an error in the table. */
  readonly errorText?: (error: JavaError) => string
}

export async function deleteOffsets(tool: GroupTool): Promise<void> {
  const groupId = tool.options.text('group')
  printDeletedOffsets(
    tool,
    groupId,
    await deletedOffsets(tool, groupId, tool.options.values('topic')),
  )
}

/** Deletes a group's offsets of `topic` or `topic:0,1`. */
export async function deletedOffsets(
  tool: GroupTool,
  groupId: string,
  topics: readonly string[],
): Promise<DeletedOffsets> {
  const { admin, timeoutMs } = tool
  const results = new Map<string, TopicPartition & { readonly error: JavaError | undefined }>()
  const add = (place: TopicPartition, error: JavaError | undefined): void => {
    results.set(partitionName(place), { ...place, error })
  }
  const partitions = await wantedPartitions(tool, topics, add)
  let outcomes: Outcomes<undefined> | undefined
  let failure: JavaError | undefined
  try {
    outcomes = await java(admin.deleteConsumerGroupOffsets(groupId, partitions, { timeoutMs }))
  } catch (error) {
    failure = asJavaError(error)
  }
  for (const partition of partitions) {
    const outcome = outcomes?.get(partitionKey(partition.topic, partition.partition))
    const error = failure ?? (outcome instanceof Error ? asJavaError(outcome) : undefined)
    add(partition, error)
  }
  failure ??= partitions
    .map((partition) => results.get(partitionName(partition))?.error)
    .find((error) => error !== undefined)
  return { failure, results: [...results.values()] }
}

export function printDeletedOffsets(
  { io }: GroupTool,
  groupId: string,
  deleted: DeletedOffsets,
): void {
  const { failure, results, errorText = (error) => error.toString() } = deleted
  const name = failure instanceof KafkaError ? failure.simpleName : ''
  if (failure === undefined)
    io.out(`Request succeeded for deleting offsets from group ${groupId}.\n`)
  else if (OF_THE_GROUP.includes(name)) printError(io, failure.message)
  else if (OF_A_PARTITION.includes(name))
    printError(io, 'Encountered some partition-level error, see the follow-up details.')
  else printError(io, `Encountered some unknown error: ${failure.message}`)
  const sortKey = (partition: TopicPartition): string => `${partition.topic}${partition.partition}`
  const rows = results.toSorted((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1))
  const table = columnTable(rows, [
    fitted('TOPIC', 15, (row) => row.topic),
    column('PARTITION', 10, (row) => (row.partition >= 0 ? row.partition : undefined)),
    column('STATUS', 15, (row) => (row.error ? `Error: ${errorText(row.error)}` : 'Successful')),
  ])
  io.out(`\n${table}`)
}

/** The partitions of `--topic`. For a topic without partition numbers, all of its partitions. */
async function wantedPartitions(
  tool: GroupTool,
  topics: readonly string[],
  failed: (place: TopicPartition, error: JavaError) => void,
): Promise<readonly TopicPartition[]> {
  const partitions = new Map<string, TopicPartition>()
  for (const partition of topics
    .filter((topic) => topic.includes(':'))
    .flatMap(partitionsOfArgument))
    partitions.set(partitionName(partition), partition)
  const whole = [...new Set(topics.filter((topic) => !topic.includes(':')))]
  if (whole.length === 0) return [...partitions.values()]
  for (const [topic, outcome] of await java(
    tool.admin.describeTopics(whole, { timeoutMs: tool.timeoutMs }),
  )) {
    if (outcome instanceof Error) failed({ topic, partition: -1 }, asJavaError(outcome))
    else
      for (const { partition } of outcome.partitions)
        partitions.set(partitionKey(topic, partition), { topic, partition })
  }
  return [...partitions.values()]
}
