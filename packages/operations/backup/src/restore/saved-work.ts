// Applications, queries and connectors continue where they were only if all that they keep is
// restored together. Otherwise they do finished work again.
import type { Admin } from '@samsa/client'
import type { Record } from '@samsa/protocol'
import { isPlainObject, listed } from '@samsa/stdx'
import { findState } from '@samsa/stdx/inventory'
import type { ClusterState } from '../cluster-state.ts'
import { listOffsets } from '../group-offsets.ts'
import { readCommitted } from '../partition-requests.ts'
import { parseValue, readLastRecords } from '../service-state.ts'
import { describeTopics, partitionsOf } from '../topic-info.ts'
import type { TopicPlan } from './restore-plan.ts'
import type { StateScope } from './saved-state.ts'

/** The state of an application is only right together with the offsets of the same moment. */
export function checkApplications(plan: TopicPlan, state: ClusterState, scope: StateScope): void {
  const { name, groups } = plan.topic
  const { options, isRestored, losses } = scope
  for (const [id, topics] of Object.entries(state.applications)) {
    const hasOffsets = options.groups !== false && groups.some(({ group }) => group === id)
    const missing = topics.filter((topic) => !isRestored(topic))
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
    const inputs = findUnrestoredInputs(id, state, scope)
    if (options.groups === false || inputs.length > 0)
      losses.push(
        `${twice} it gets its state without its offsets${inputs.length > 0 ? ` in ${listed(inputs)}` : ''}.`,
      )
    else if (plan.hasGrown)
      losses.push(
        `${twice} its offsets are of the run ${new Date(plan.groupsMs).toISOString()}, and its state is of --at. With --run alone both fit.`,
      )
  }
}

/** A group that commits in transactions expects each record to have one result. */
export function checkMovingGroups(plan: TopicPlan, state: ClusterState, scope: StateScope): void {
  const moving = plan.topic.groups.filter(
    ({ group, movedTo }) => movedTo !== undefined && !Object.hasOwn(state.applications, group),
  )
  const hasResults = ({ topic, state: declared }: TopicPlan): boolean =>
    declared === undefined && topic.partitions.some((end) => end.hasTransactions !== false)
  if (moving.length === 0 || !scope.plans.some(hasResults)) return
  const names = listed([...new Set(moving.map(({ group }) => group))])
  scope.losses.push(
    `These groups have committed during the run, and may repeat transactions on records of ${plan.topic.name}: ${names}. Another --run may be exact.`,
  )
}

/** `plan` is that of the commands of SQL. */
export async function checkQueries(
  plan: TopicPlan,
  state: ClusterState,
  scope: StateScope,
): Promise<void> {
  const prefix = plan.topic.name.slice(0, -'commands'.length)
  for (const group of Object.keys(state.inputs ?? {}))
    if (group.startsWith(prefix) && findState('Group', group) !== undefined)
      await checkReader(`The query of ${group}`, group, state, scope)
}

/** `saved` are the last records of the topic of `plan`. */
export async function checkConnectors(
  plan: TopicPlan,
  saved: readonly Record[],
  state: ClusterState | undefined,
  scope: StateScope,
): Promise<void> {
  for (const record of saved) {
    const name = /^connector-(.*)/s.exec(String(record.key))?.[1]
    const { properties } = parseValue(record)
    if (name === undefined || !isPlainObject(properties)) continue
    const setting = (key: string): string | undefined => {
      const value = properties[key]
      return (typeof value === 'string' && value.trim()) || undefined
    }
    // MirrorMaker's sources have `topics` too.
    const isSink =
      (setting('topics') ?? setting('topics.regex')) !== undefined &&
      setting('source.cluster.alias') === undefined
    if (isSink) {
      const group = setting('consumer.override.group.id') ?? `connect-${name}`
      if (state !== undefined) await checkReader(`The connector ${name}`, group, state, scope)
      continue
    }
    const topic = setting('offsets.storage.topic') ?? plan.offsetsTopic ?? ''
    const isSaved = scope.plans.some((other) => other.topic.name === topic)
    if (!isSaved && !(scope.exists(topic) && (await hasSourceOffsets(scope.admin, topic, name))))
      scope.losses.push(`The connector ${name} would start again without its offsets in ${topic}.`)
  }
}

/** A cluster that has lost only the connector or the query still has its group. */
async function checkReader(
  reader: string,
  group: string,
  state: ClusterState,
  scope: StateScope,
): Promise<void> {
  const inputs = findUnrestoredInputs(group, state, scope)
  if (inputs.length === 0) return
  const { offsets } = await listOffsets(scope.admin, [group], false)
  const missing = inputs.filter((topic) => !offsets.some((offset) => offset.topic === topic))
  if (missing.length > 0)
    scope.losses.push(`${reader} would start again without its offsets in ${listed(missing)}.`)
}

/** The topics in which the group had offsets, and gets none from this restore. */
function findUnrestoredInputs(
  group: string,
  { inputs = {} }: ClusterState,
  { plans, isRestored, options }: StateScope,
): string[] {
  const getsOffsets = (name: string): boolean =>
    options.groups !== false &&
    isRestored(name) &&
    plans.some(({ topic }) => topic.name === name && topic.groups.some((at) => at.group === group))
  return (Object.hasOwn(inputs, group) ? (inputs[group] ?? []) : []).filter(
    (name) => !getsOffsets(name),
  )
}

/** The key of an offset is `["connector",{source partition}]`. */
async function hasSourceOffsets(admin: Admin, topic: string, connector: string): Promise<boolean> {
  const start = `[${JSON.stringify(connector)},`
  for (const place of (await describeTopics(admin, [topic])).flatMap(partitionsOf)) {
    const records = await readLastRecords(readCommitted(admin.cluster, place), /^\[/)
    if (records.entries().some(([key, { value }]) => key.startsWith(start) && value !== null))
      return true
  }
  return false
}
