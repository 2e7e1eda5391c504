// Which of a cluster's state belongs to the topics of a restore, and what it would lack.
import { DELAYED_DELIVERY_PREFIX, queueOf } from '@samsa/config'
import { countFinished } from '@samsa/operations/share-state'
import { counted, partitionName } from '@samsa/stdx'
import { topicOfSetting } from '../cluster-state.ts'
import type { ClusterState } from '../cluster-state.ts'
import { deliveryTopicOf } from '../delay-queues.ts'
import type { ListedRun } from '../store/runs.ts'
import type { WantedState } from './cluster-restore.ts'
import type { RestoreOptions } from './restore-api.ts'
import type { TopicPlan } from './restore-plan.ts'

export interface StateScope {
  /** All topics that are restored. */
  readonly plans: readonly TopicPlan[]
  /** Whether the target will have a topic of this name. */
  readonly willExist: (topic: string) => boolean
  readonly mayWriteShareStates: boolean
  readonly options: RestoreOptions
  readonly losses: string[]
  readonly warnings: string[]
}

/** Each topic has the state of the run with its groups. Users, ACLs and quotas need all topics. */
export async function selectState(
  runs: readonly ListedRun[],
  scope: StateScope,
): Promise<WantedState> {
  const { plans, options } = scope
  const stateAt = async (timeMs: number | undefined): Promise<ClusterState | undefined> =>
    (await runs.find((run) => run.timeMs === timeMs)?.read())?.cluster
  const base = runs.findLast(({ timeMs }) => timeMs <= (options.atMs ?? Infinity)) ?? runs[0]
  const whole = options.topics === undefined ? await stateAt(base?.timeMs) : undefined
  if (options.topics === undefined && whole === undefined)
    scope.warnings.push(
      'The run is of an older version, which saved no settings, ACLs, quotas or configs of groups. Set them again.',
    )
  const withGroups = options.groups !== false
  const settings = new Map<string, string>()
  const groupConfigs = new Map(Object.entries((withGroups && whole?.groupConfigs) || {}))
  addOmissions(whole, undefined, scope)
  for (const plan of plans) {
    const { name, groups } = plan.topic
    const state = await stateAt(plan.groupsMs)
    if (withGroups) checkShareGroups(plan, scope)
    checkQueue(plan, state, scope)
    // Nothing reads a topic under its new name yet.
    if (state === undefined || options.names?.has(name) === true) continue
    addOmissions(state, name, scope)
    for (const [key, value] of settingsOf(plan, state, scope)) settings.set(key, value)
    for (const [group, configs] of Object.entries(state.groupConfigs))
      if (withGroups && groups.some((offset) => offset.group === group))
        groupConfigs.set(group, configs)
    checkApplications(plan, state, scope)
  }
  const { users = {}, acls = [], quotas = [] } = whole ?? {}
  return {
    settings: Object.fromEntries(settings),
    groupConfigs: Object.fromEntries(groupConfigs),
    users,
    acls,
    quotas,
  }
}

function addOmissions(
  state: ClusterState | undefined,
  topic: string | undefined,
  { options, losses }: StateScope,
): void {
  for (const omission of state?.omissions ?? []) {
    const isLeftOut = omission.part !== undefined && options.without?.includes(omission.part)
    if (omission.topic === topic && !isLeftOut) losses.push(omission.message)
  }
}

/** The switch of delayed delivery comes with the queue, whose records it releases. */
function settingsOf(plan: TopicPlan, state: ClusterState, scope: StateScope): [string, string][] {
  const { name } = plan.topic
  const isDelayed = state.settings[DELAYED_DELIVERY_PREFIX + name] === 'true'
  if (
    isDelayed &&
    !scope.willExist(queueOf(name)) &&
    !state.omissions.some(({ topic }) => topic === name)
  )
    scope.losses.push(`The delayed records of ${name} are not restored without ${queueOf(name)}.`)
  return Object.entries(state.settings).filter(([key]) => {
    const topic = topicOfSetting(key) ?? ''
    return key.startsWith(DELAYED_DELIVERY_PREFIX) ? queueOf(topic) === name : topic === name
  })
}

function checkQueue(
  { topic }: TopicPlan,
  state: ClusterState | undefined,
  { options, warnings }: StateScope,
): void {
  const target = deliveryTopicOf(topic)
  if (target === undefined) return
  const name = options.names?.get(topic.name) ?? topic.name
  const isSwitchedOn =
    state?.settings[DELAYED_DELIVERY_PREFIX + target] === 'true' &&
    name === topic.name &&
    options.without?.includes('settings') !== true
  if (!isSwitchedOn)
    warnings.push(
      `The restore does not switch the delivery of ${name} on. For that, use samsa delays enable --deliver-existing.`,
    )
}

function checkShareGroups({ topic }: TopicPlan, { mayWriteShareStates, losses }: StateScope): void {
  for (const { group, partition, states, unknownFinished } of topic.groups) {
    const count = unknownFinished ?? (mayWriteShareStates ? 0 : countFinished(states))
    if (count === 0) continue
    const [name, step] = [
      partitionName({ topic: topic.name, partition }),
      states ? 'restore' : 'backup',
    ]
    losses.push(
      `The share group ${group} would get ${counted(count, 'finished record')} of ${name} again. The ${step} needs ClusterAction on the cluster for them.`,
    )
  }
}

/** The state of an application is only right together with the offsets of the same moment. */
function checkApplications(plan: TopicPlan, state: ClusterState, scope: StateScope): void {
  const { name, groups } = plan.topic
  const { options, willExist, losses } = scope
  for (const [id, topics] of Object.entries(state.applications)) {
    const hasOffsets = options.groups !== false && groups.some(({ group }) => group === id)
    const missing = topics.filter((topic) => !willExist(topic))
    const twice = `The application ${id} may count records twice:`
    if (hasOffsets && missing.length > 0)
      losses.push(
        `The application ${id} would continue without its state in ${missing.join(', ')}.`,
      )
    if (hasOffsets && groups.some(({ group, movedTo }) => group === id && movedTo !== undefined))
      losses.push(
        `${twice} it has committed while the run read the ends of its topics. Another --run may be exact.`,
      )
    if (!topics.includes(name)) continue
    if (options.groups === false) losses.push(`${twice} it gets its state without its offsets.`)
    else if (plan.hasGrown)
      losses.push(
        `${twice} its offsets are of the run ${new Date(plan.groupsMs).toISOString()}, and its state is of --at. With --run alone both fit.`,
      )
  }
}
