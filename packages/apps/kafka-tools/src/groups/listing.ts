import type { GroupListing, GroupState, GroupType } from '@samsa/client'
import { javaHashCode } from '@samsa/stdx'
import { widest } from '@samsa/terminal'
import { asJavaError, java } from '../cluster/kafka-error.ts'
import { hashOrder } from '../java/hash-order.ts'
import { illegalArgument } from '../java/java-error.ts'
import { column, columnTable } from '../text/table.ts'
import type { GroupTool } from './group-tool.ts'
import { wrapped } from './offset-lookup.ts'

/** The states of a consumer group, in the order of Kafka's error for an invalid state. */
const STATES: readonly GroupState[] = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
]
const TYPES: readonly GroupType[] = ['Classic', 'Consumer']

export async function listConsumerGroups(tool: GroupTool): Promise<void> {
  const { io, options } = tool
  const [withType, withState] = [options.has('type'), options.has('state')]
  if (!withType && !withState) {
    for (const groupId of await consumerGroupIds(tool)) io.out(`${groupId}\n`)
    return
  }
  const types = parseNames(options.text('type'), TYPES, 'types')
  const states = parseNames(options.text('state'), STATES, 'states')
  const groups = await consumerGroups(tool, { types, states })
  const width = widest(groups, ({ groupId }) => groupId, 15) + 10
  const table = columnTable(groups, [
    column('GROUP', width, (group) => group.groupId),
    withType && column('TYPE', 20, (group) => group.type ?? 'Unknown'),
    withState && column('STATE', 20, (group) => group.state ?? 'Unknown'),
  ])
  io.out(table)
}

/** Lists all consumer groups, including classic ones and those that only commit offsets. */
async function consumerGroupIds(tool: GroupTool): Promise<string[]> {
  return (await wrapped(consumerGroups(tool, {}))).map((group) => group.groupId)
}

/** The groups of `--group`, or with `--all-groups` all consumer groups. */
export async function chosenConsumerGroups(tool: GroupTool): Promise<readonly string[]> {
  return tool.options.has('all-groups')
    ? await consumerGroupIds(tool)
    : tool.options.values('group')
}

async function consumerGroups(
  tool: GroupTool,
  filter: {
    readonly types?: readonly GroupType[] | undefined
    readonly states?: readonly GroupState[] | undefined
  },
): Promise<GroupListing[]> {
  const listed = await java(
    tool.admin.listConsumerGroups({
      timeoutMs: tool.timeoutMs,
      ...(filter.types === undefined || filter.types.length === 0 ? {} : { types: filter.types }),
      ...(filter.states === undefined ? {} : { states: filter.states }),
    }),
  )
  if (listed.errors[0] !== undefined) throw asJavaError(listed.errors[0])
  return hashOrder(listed.groups, (group) => javaHashCode(group.groupId))
}

/** The value of `--type` or `--state`. */
export function parseNames<T extends string>(
  text: string,
  valid: readonly T[],
  kind: 'types' | 'states',
): readonly T[] {
  if (text === '') return []
  const list = kind === 'types' ? 'types list' : 'state list'
  return text.split(',').map((part) => {
    const found = valid.find((name) => name.toLowerCase() === part.trim().toLowerCase())
    if (found === undefined)
      throw illegalArgument(`Invalid ${list} '${text}'. Valid ${kind} are: ${valid.join(', ')}`)
    return found
  })
}
