// The topics of services. A cluster that runs those has its own, with the same names.
import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { BackupError } from '../backup-error.ts'
import { describeTopics } from '../topic-info.ts'
import type { RestoreOptions } from './restore-api.ts'
import type { TopicPlan } from './restore-plan.ts'
import { canMerge } from './service-merge.ts'
import { inspectTarget, isUnfinished } from './target-topic.ts'
import type { Task } from './topic-restore.ts'

/** The order of a restore. `work` are the topics that make a service start connectors or queries. */
export const STAGES = ['schemas', 'records', 'work'] as const

export function stageOf({ state }: TopicPlan): (typeof STAGES)[number] {
  if (state?.role === 'schemas') return 'schemas'
  return state?.role === 'queries' || state?.role === 'connectors' ? 'work' : 'records'
}

export function isLeftOut({ state }: TopicPlan, { without = [] }: RestoreOptions): boolean {
  if (state?.role === 'schemas') return without.includes('schemas')
  return state?.component.startsWith('connect') === true && without.includes('connectors')
}

export function describeTaken({ topic, state }: TopicPlan): string {
  return `${topic.name} holds ${state?.holds}, and this cluster has its own there. To replace that, stop the service and delete the topic.`
}

/** Whether the topic exists, and is not that of a restore which was interrupted. */
export async function isOpen(admin: Admin, name: string): Promise<boolean> {
  const exists = (await admin.listTopics()).some((topic) => topic.name === name)
  return exists && !(await describeTopics(admin, [name])).some(isUnfinished)
}

export interface Targets {
  readonly tasks: Task[]
  /** The topics that exist here, and may take the saved state beside their own records. */
  readonly shared: TopicPlan[]
  /** The ids of the topics that the cluster has, by name. */
  readonly present: ReadonlyMap<string, string | undefined>
}

/** Throws if a named topic is in use. Without names it is left out, which is a loss. */
export async function findTargets(
  cluster: Cluster,
  topics: readonly Omit<Task, 'found'>[],
  options: RestoreOptions,
  { warnings, losses }: { readonly warnings: string[]; readonly losses: string[] },
): Promise<Targets> {
  const admin = new Admin(cluster)
  const listed = await admin.listTopics({ includeInternal: true })
  const present = new Map(listed.map(({ name, topicId }) => [name, topicId]))
  const inspect = async (task: Omit<Task, 'found'>, isRepeated: boolean) => ({
    ...task,
    found: present.has(task.wanted.name)
      ? await inspectTarget(cluster, admin, task.wanted, isRepeated).catch(asRejection)
      : undefined,
  })
  const inspected: Awaited<ReturnType<typeof inspect>>[] = []
  const shared: TopicPlan[] = []
  for (const task of topics) {
    const { plan, wanted } = task
    const { name } = wanted
    const isShared =
      isOfService(plan) &&
      present.has(name) &&
      name === plan.topic.name &&
      !(await describeTopics(admin, [name])).some(isUnfinished)
    const isNeeded =
      (plan.state?.kind ?? 'essential') === 'essential' &&
      plan.topic.partitions.some(({ endOffset }) => endOffset > 0)
    if (isShared && canMerge(plan)) shared.push(plan)
    else if (isShared && options.topics === undefined && !isNeeded)
      warnings.push(`${name} was left out, because this cluster has it already.`)
    else inspected.push(await inspect(task, false))
  }
  const isRepeated = inspected.some(
    ({ found }) => !(found instanceof Error) && found?.partitions.some((one) => one.lastBatch),
  )
  const tasks: Task[] = []
  for (const first of inspected) {
    const mayBeOurs = isRepeated && first.found instanceof Error
    const { plan, wanted, found } = mayBeOurs ? await inspect(first, true) : first
    if (!(found instanceof Error)) tasks.push({ plan, wanted, found })
    else if (options.topics !== undefined) throw found
    else losses.push(plan.state?.reserved ? describeTaken(plan) : found.message)
  }
  return { tasks, shared, present }
}

function isOfService({ topic, state }: TopicPlan): boolean {
  return topic.name.startsWith('_') || state?.reserved !== undefined
}

function asRejection(error: unknown): BackupError {
  if (error instanceof BackupError) return error
  throw error
}
