import * as protocol from '@samsa/protocol'
import { errors } from '@samsa/protocol'
import { decodeAssignment } from '../group/consumer-protocol.ts'
import type { TopicPartition } from '../topic-partition.ts'
import type { AdminContext, AdminOptions } from './admin-context.ts'
import { throwError } from './admin-context.ts'
import { drive } from './driver.ts'
import type { OutcomeSink } from './driver.ts'
import { fromAllCoordinators } from './all-coordinators.ts'
import { toCoordinators } from './lookup.ts'
import type { AclOperation, Node } from './names.ts'
import { authorizedOperations } from './names.ts'
import type { Outcomes } from './outcomes.ts'

export type GroupType = 'Classic' | 'Consumer' | 'Share' | 'Streams'
export type GroupState =
  | 'PreparingRebalance'
  | 'CompletingRebalance'
  | 'Stable'
  | 'Dead'
  | 'Empty'
  | 'Assigning'
  | 'Reconciling'
  | 'NotReady'

export interface GroupListing {
  readonly groupId: string
  /** `consumer`, `connect`, …; empty for a group that only commits offsets. */
  readonly protocolType: string
  /** undefined before version 5 (Kafka 3.8). */
  readonly type: GroupType | undefined
  /** undefined before version 4 (Kafka 2.6). */
  readonly state: GroupState | undefined
}

export interface ListGroupsOptions extends AdminOptions {
  readonly states?: readonly GroupState[]
  readonly types?: readonly GroupType[]
  readonly protocolTypes?: readonly string[]
}

export interface GroupListings {
  readonly groups: readonly GroupListing[]
  /**
   * Why the list is incomplete: brokers that did not return their groups, and coordinators that are
   * offline.
   */
  readonly errors: readonly Error[]
}

export interface MemberDescription {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  /** `/127.0.0.1` */
  readonly host: string
  readonly assignment: readonly TopicPartition[]
  /**
   * The partitions that the member will have after the rebalance (KIP-848); undefined in a classic
   * group.
   */
  readonly targetAssignment: readonly TopicPartition[] | undefined
  readonly memberEpoch: number | undefined
  readonly subscribedTopicNames: readonly string[] | undefined
  readonly subscribedTopicRegex: string | undefined
  /**
   * Whether a member of a consumer group uses the consumer protocol (true) or still the classic
   * protocol (false).
   */
  readonly isUpgraded: boolean | undefined
}

export interface ConsumerGroupDescription {
  readonly groupId: string
  readonly isSimpleConsumerGroup: boolean
  readonly type: GroupType
  readonly state: GroupState
  readonly members: readonly MemberDescription[]
  readonly partitionAssignor: string
  readonly coordinator: Node
  readonly groupEpoch: number | undefined
  readonly targetAssignmentEpoch: number | undefined
  readonly authorizedOperations: readonly AclOperation[] | undefined
}

export interface ClassicGroupDescription {
  readonly groupId: string
  readonly protocolType: string
  /** The assignor that the group has chosen. */
  readonly protocolData: string
  readonly state: GroupState
  readonly members: readonly MemberDescription[]
  readonly coordinator: Node
  readonly authorizedOperations: readonly AclOperation[] | undefined
}

export interface DescribeGroupsOptions extends AdminOptions {
  readonly includeAuthorizedOperations?: boolean
}

const LIST_GROUPS = { request: protocol.ListGroupsRequest, response: protocol.ListGroupsResponse }
const DESCRIBE_GROUPS = {
  request: protocol.DescribeGroupsRequest,
  response: protocol.DescribeGroupsResponse,
}
const DESCRIBE_CONSUMER_GROUPS = {
  request: protocol.ConsumerGroupDescribeRequest,
  response: protocol.ConsumerGroupDescribeResponse,
}
const TYPES_VERSION = 5

/** Lists the groups of all types, from all brokers. */
export async function listGroups(
  context: AdminContext,
  options: ListGroupsOptions,
): Promise<GroupListings> {
  const sink = await fromAllCoordinators(context.cluster, 'group', options, async (nodeId) => {
    const connection = await context.node(nodeId, options)
    const version = connection.versionFor(protocol.ListGroupsRequest) ?? 0
    // A broker that does not support the filter by type only has classic groups.
    const { types = [] } = options
    const isImplied = version < TYPES_VERSION && types.includes('Classic')
    const response = await connection.call(LIST_GROUPS, {
      statesFilter: [...(options.states ?? [])],
      typesFilter: isImplied ? [] : [...types],
    })
    throwError(response)
    return response.groups.map((group) => ({
      groupId: group.groupId,
      protocolType: group.protocolType,
      state: parseState(group.groupState),
      type: parseType(group.groupType),
    }))
  })
  const groups = new Map<string, GroupListing>()
  const failed: Error[] = []
  for (const response of sink) {
    if (response instanceof Error) failed.push(response)
    else
      for (const group of response) if (isWanted(group, options)) groups.set(group.groupId, group)
  }
  return { groups: [...groups.values()], errors: failed }
}

/** Lists consumer groups of both protocols, and groups that only commit offsets. */
export async function listConsumerGroups(
  context: AdminContext,
  options: ListGroupsOptions,
): Promise<GroupListings> {
  const types = options.types ?? (['Classic', 'Consumer'] as const)
  return await listGroups(context, { ...options, types, protocolTypes: ['consumer', ''] })
}

function isWanted(group: GroupListing, options: ListGroupsOptions): boolean {
  const isFilteredOut =
    options.protocolTypes !== undefined &&
    options.protocolTypes.length > 0 &&
    !options.protocolTypes.includes(group.protocolType)
  return !isFilteredOut
}

/**
 * Describes consumer groups: with ConsumerGroupDescribe, and with DescribeGroups if the group is a
 * classic one.
 */
export async function describeConsumerGroups(
  context: AdminContext,
  groupIds: readonly string[],
  options: DescribeGroupsOptions,
): Promise<Outcomes<ConsumerGroupDescription>> {
  /** Groups for DescribeGroups, with the error message of ConsumerGroupDescribe. */
  const classic = new Map<string, string | null>()
  return await drive<string, ConsumerGroupDescription>(context, groupIds, options, {
    what: 'describeConsumerGroups',
    locate: toCoordinators(context.cluster, 'group'),
    ask: async (nodeId, keys, sink) => {
      const connection = await context.node(nodeId, options)
      const coordinator: Node = { id: nodeId, ...nodeAddress(context, nodeId) }
      const includeAuthorizedOperations = options.includeAuthorizedOperations ?? false
      if (connection.versionFor(protocol.ConsumerGroupDescribeRequest) === undefined)
        for (const key of keys) classic.set(key, null)
      const requested = keys.filter((key) => !classic.has(key))
      if (requested.length > 0) {
        const response = await connection.call(DESCRIBE_CONSUMER_GROUPS, {
          groupIds: requested,
          includeAuthorizedOperations,
        })
        for (const group of response.groups) {
          if (
            group.errorCode === errors.GROUP_ID_NOT_FOUND.code ||
            group.errorCode === errors.UNSUPPORTED_VERSION.code
          ) {
            classic.set(group.groupId, group.errorMessage)
          } else {
            sink.settle(group.groupId, group, () => newDescription(group, coordinator, options))
          }
        }
      }
      const old = keys.filter((key) => classic.has(key))
      if (old.length === 0) return
      const response = await connection.call(DESCRIBE_GROUPS, {
        groups: old,
        includeAuthorizedOperations,
      })
      for (const group of response.groups)
        settleClassic(group, classic.get(group.groupId), coordinator, options, sink)
    },
  })
}

type ClassicGroupResponse = protocol.DescribeGroupsResponse['groups'][number]

function settleClassic(
  group: ClassicGroupResponse,
  message: string | null | undefined,
  coordinator: Node,
  options: DescribeGroupsOptions,
  sink: OutcomeSink<string, ConsumerGroupDescription>,
): void {
  const { protocolType } = group
  const isOtherProtocol =
    group.errorCode === 0 && protocolType !== 'consumer' && protocolType !== ''
  if (isOtherProtocol) {
    sink.failed(
      group.groupId,
      new Error(`GroupId ${group.groupId} is not a consumer group (${protocolType}).`),
    )
    return
  }
  const isNotFound = group.errorCode === errors.GROUP_ID_NOT_FOUND.code
  sink.settle(
    group.groupId,
    isNotFound
      ? { errorCode: group.errorCode, errorMessage: message ?? group.errorMessage }
      : group,
    () => ({
      groupId: group.groupId,
      isSimpleConsumerGroup: protocolType === '',
      type: 'Classic',
      state: parseState(group.groupState) ?? 'Dead',
      members: group.members.map(classicMember),
      partitionAssignor: group.protocolData,
      coordinator,
      groupEpoch: undefined,
      targetAssignmentEpoch: undefined,
      authorizedOperations:
        options.includeAuthorizedOperations === true
          ? authorizedOperations(group.authorizedOperations)
          : undefined,
    }),
  )
}

function newDescription(
  group: protocol.ConsumerGroupDescribeResponse['groups'][number],
  coordinator: Node,
  options: DescribeGroupsOptions,
): ConsumerGroupDescription {
  return {
    groupId: group.groupId,
    isSimpleConsumerGroup: false,
    type: 'Consumer',
    state: parseState(group.groupState) ?? 'Dead',
    members: group.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      host: member.clientHost,
      assignment: partitionsOf(member.assignment.topicPartitions),
      targetAssignment: partitionsOf(member.targetAssignment.topicPartitions),
      memberEpoch: member.memberEpoch,
      subscribedTopicNames: member.subscribedTopicNames,
      subscribedTopicRegex: member.subscribedTopicRegex ?? undefined,
      isUpgraded: member.memberType < 0 ? undefined : member.memberType === 1,
    })),
    partitionAssignor: group.assignorName,
    coordinator,
    groupEpoch: group.groupEpoch,
    targetAssignmentEpoch: group.assignmentEpoch,
    authorizedOperations:
      options.includeAuthorizedOperations === true
        ? authorizedOperations(group.authorizedOperations)
        : undefined,
  }
}

/** Describes groups of the classic protocol with any protocol type, for example `connect`. */
export async function describeClassicGroups(
  context: AdminContext,
  groupIds: readonly string[],
  options: DescribeGroupsOptions,
): Promise<Outcomes<ClassicGroupDescription>> {
  return await drive<string, ClassicGroupDescription>(context, groupIds, options, {
    what: 'describeClassicGroups',
    locate: toCoordinators(context.cluster, 'group'),
    ask: async (nodeId, keys, sink) => {
      const coordinator: Node = { id: nodeId, ...nodeAddress(context, nodeId) }
      const body = {
        groups: [...keys],
        includeAuthorizedOperations: options.includeAuthorizedOperations ?? false,
      }
      const response = await context.atNode(nodeId, DESCRIBE_GROUPS, body, options)
      for (const group of response.groups) {
        sink.settle(group.groupId, group, () => ({
          groupId: group.groupId,
          protocolType: group.protocolType,
          protocolData: group.protocolData,
          state: parseState(group.groupState) ?? 'Dead',
          members: group.members.map((member) =>
            group.protocolType === 'consumer'
              ? classicMember(member)
              : { ...classicMember({ ...member, memberAssignment: new Uint8Array() }) },
          ),
          coordinator,
          authorizedOperations:
            options.includeAuthorizedOperations === true
              ? authorizedOperations(group.authorizedOperations)
              : undefined,
        }))
      }
    },
  })
}

function classicMember(member: ClassicGroupResponse['members'][number]): MemberDescription {
  return {
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    rackId: null,
    clientId: member.clientId,
    host: member.clientHost,
    assignment: member.memberAssignment.length < 2 ? [] : decodeAssignment(member.memberAssignment),
    targetAssignment: undefined,
    memberEpoch: undefined,
    subscribedTopicNames: undefined,
    subscribedTopicRegex: undefined,
    isUpgraded: undefined,
  }
}

export function partitionsOf(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): TopicPartition[] {
  return topics.flatMap(({ topicName, partitions }) =>
    partitions.map((partition) => ({ topic: topicName, partition })),
  )
}

export function nodeAddress(
  context: AdminContext,
  nodeId: number,
): { host: string; port: number; rack: string | null } {
  const address = context.cluster.brokers.get(nodeId)
  return { host: address?.host ?? '', port: address?.port ?? -1, rack: address?.rack ?? null }
}

const STATES: readonly GroupState[] = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
  'NotReady',
]
const TYPES: readonly GroupType[] = ['Classic', 'Consumer', 'Share', 'Streams']

/** Parses the name of a state. Upper and lower case are the same. */
export function parseState(text: string): GroupState | undefined {
  return STATES.find((state) => state.toLowerCase() === text.toLowerCase())
}

function parseType(text: string): GroupType | undefined {
  return TYPES.find((type) => type.toLowerCase() === text.toLowerCase())
}
