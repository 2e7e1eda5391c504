import type { GroupListing, GroupState, GroupType } from '@samsa/client'
import { javaHashCode } from '@samsa/stdx'
import { widest } from '@samsa/terminal'
import { asJavaError, runtimeException } from '../cluster/kafka-error.ts'
import { hashOrder } from '../java/hash-order.ts'
import { executionException, JavaError } from '../java/java-error.ts'
import type { GroupTool } from './group-tool.ts'
import { parseNames } from './listing.ts'

/** `--list` of the tools for one type of group: the ids, or with `--state` a table. */
export async function listOfType(
  tool: GroupTool,
  type: GroupType,
  valid: readonly GroupState[],
): Promise<void> {
  const { io, options } = tool
  if (!options.has('state')) {
    for (const { groupId } of await groupsOfType(tool, type)) io.out(`${groupId}\n`)
    return
  }
  const groups = await groupsOfType(tool, type, parseNames(options.text('state'), valid, 'states'))
  const width = widest(groups, ({ groupId }) => groupId, 15)
  io.out(`${'GROUP'.padEnd(width)} STATE\n`)
  for (const { groupId, state } of groups)
    io.out(`${groupId.padEnd(width)} ${state ?? 'Unknown'}\n`)
}

/**
 * The groups of a type, in the order of Java's map. Errors are wrapped as in Java's code, once more
 * if no states are requested.
 */
async function groupsOfType(
  { admin, timeoutMs }: GroupTool,
  type: GroupType,
  states?: readonly GroupState[],
): Promise<GroupListing[]> {
  try {
    const wanted = states === undefined || states.length === 0 ? {} : { states }
    const { groups, errors } = await admin.listGroups({ timeoutMs, types: [type], ...wanted })
    if (errors[0] !== undefined) throw errors[0]
    return hashOrder(groups, ({ groupId }) => javaHashCode(groupId))
  } catch (error) {
    const failure = executionException(asJavaError(error))
    throw states === undefined ? runtimeException(failure) : failure
  }
}

/** The groups of `--group`, or with `--all-groups` all of this type. */
export async function chosenGroups(tool: GroupTool, type: GroupType): Promise<readonly string[]> {
  return tool.options.has('all-groups')
    ? (await groupsOfType(tool, type)).map(({ groupId }) => groupId)
    : tool.options.values('group')
}

/**
 * The groups that can be deleted, and the errors of the others. `missing` returns the error for a
 * group of another type.
 */
export async function deletable(
  tool: GroupTool,
  type: GroupType,
  missing: (groupId: string) => JavaError,
): Promise<{ readonly doomed: string[]; readonly failed: Map<string, JavaError> }> {
  const present = new Map(
    (await groupsOfType(tool, type)).map((group) => [group.groupId, group.state]),
  )
  const wanted = new Set(
    tool.options.has('all-groups') ? present.keys() : tool.options.values('group'),
  )
  const failed = new Map<string, JavaError>()
  for (const groupId of wanted) {
    const state = present.get(groupId)
    if (!present.has(groupId)) failed.set(groupId, missing(groupId))
    else if (state === 'Dead')
      failed.set(
        groupId,
        new JavaError(
          'java.lang.IllegalStateException',
          `${type} group '${groupId}' group state is DEAD.`,
        ),
      )
    else if (state !== undefined && state !== 'Empty')
      failed.set(
        groupId,
        new JavaError(
          'org.apache.kafka.common.errors.GroupNotEmptyException',
          `${type} group '${groupId}' is not EMPTY.`,
        ),
      )
  }
  return { doomed: [...wanted].filter((groupId) => !failed.has(groupId)), failed }
}
