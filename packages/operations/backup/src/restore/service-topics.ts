// The topics of services. A cluster that runs those has its own, with the same names.
import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { connectState, findState } from '@samsa/stdx/inventory'
import type { StateResource } from '@samsa/stdx/inventory'
import { BackupError } from '../backup-error.ts'
import { describeTopics } from '../topic-info.ts'
import type { RestoreOptions } from './restore-api.ts'
import type { TopicPlan } from './restore-plan.ts'
import { inspectTarget, isUnfinished } from './target-topic.ts'
import type { Task } from './topic-restore.ts'

/** The order of a restore. `work` are the topics that make a service start connectors or queries. */
export const STAGES = ['schemas', 'records', 'work'] as const

/** The topics of a Connect worker that runs by itself, under their usual names. */
const OF_WORKER = connectState('connect').filter(({ type }) => type === 'Topic')

export function findTopicState(name: string): StateResource | undefined {
  return findState('Topic', name) ?? OF_WORKER.find((state) => state.name === name)
}

export function hasCommands(topic: string): boolean {
  return findTopicState(topic)?.component === 'sql' && topic.endsWith('commands')
}

function hasConnectors(topic: string): boolean {
  const { component = '' } = findTopicState(topic) ?? {}
  return component.startsWith('connect') && topic.endsWith('-configs')
}

export function stageOf(topic: string): (typeof STAGES)[number] {
  if (findTopicState(topic)?.component === 'registry') return 'schemas'
  return hasCommands(topic) || hasConnectors(topic) ? 'work' : 'records'
}

/** For a topic that can be merged: its keys with state, unlike those of elections and tasks. */
export function stateKeysOf(topic: string): RegExp | undefined {
  if (stageOf(topic) === 'schemas') return /^(?!\{"keytype":"NOOP","magic":0\}$)/
  return hasConnectors(topic) ? /^(connector|target-state|abandoned-slot)-/ : undefined
}

export function describeTaken(name: string): string {
  const holds = findTopicState(name)?.holds ?? 'the state of a service'
  return `${name} holds ${holds}, and this cluster has its own there. To replace that, stop the service and delete the topic.`
}

export interface Targets {
  readonly tasks: Task[]
  /** The topics that exist here, and may take the saved state beside their own records. */
  readonly shared: TopicPlan[]
  readonly willExist: (topic: string) => boolean
}

/** Throws if a topic is in use. Without names, that of a service is left out instead. */
export async function findTargets(
  cluster: Cluster,
  topics: readonly Omit<Task, 'exists'>[],
  options: RestoreOptions,
  { warnings, losses }: { readonly warnings: string[]; readonly losses: string[] },
): Promise<Targets> {
  const admin = new Admin(cluster)
  const listed = await admin.listTopics({ includeInternal: true })
  const present = new Set(listed.map(({ name }) => name))
  const tasks: Task[] = []
  const shared: TopicPlan[] = []
  for (const { plan, wanted } of topics) {
    const { name } = wanted
    const isOfService = name.startsWith('_') || OF_WORKER.some((state) => state.name === name)
    const isShared =
      isOfService &&
      present.has(name) &&
      name === plan.topic.name &&
      !(await describeTopics(admin, [name])).some(isUnfinished)
    const isOptional = isShared && options.topics === undefined
    const isNeeded =
      (findTopicState(name)?.kind ?? 'essential') === 'essential' &&
      plan.topic.partitions.some(({ endOffset }) => endOffset > 0)
    if (isShared && stateKeysOf(name) !== undefined) shared.push(plan)
    else if (isOptional && !isNeeded)
      warnings.push(`${name} was left out, because this cluster has it already.`)
    else
      try {
        if (present.has(name)) await inspectTarget(cluster, admin, wanted)
        tasks.push({ plan, wanted, exists: present.has(name) })
      } catch (error) {
        if (!isOptional || !(error instanceof BackupError)) throw error
        losses.push(describeTaken(name))
      }
  }
  const created = new Set(tasks.map(({ wanted }) => wanted.name))
  return { tasks, shared, willExist: (topic) => present.has(topic) || created.has(topic) }
}
