import { Admin } from '@samsa/client'
import type { AclOperation, Cluster } from '@samsa/client'
import { RESTORE_MARK } from '@samsa/config'
import type { ObjectStore } from '@samsa/ports'
import { BackupError } from '../backup-error.ts'
import { listTopicIds } from '../store/chunks.ts'
import { retrying } from '../store/retrying-store.ts'
import { firstWith, readRuns } from '../store/runs.ts'
import type { ListedRun, RunTopic } from '../store/runs.ts'
import { portableConfigs } from '../topic-info.ts'
import type { Configs } from '../topic-info.ts'
import { planClusterRestore } from './cluster-restore.ts'
import { canKeepOffsets } from './kept-offsets.ts'
import type { RestoreOptions, RestoreReport } from './restore-api.ts'
import { planRestore } from './restore-plan.ts'
import type { TopicPlan } from './restore-plan.ts'
import { selectState } from './saved-state.ts'
import { selectRecords } from './selection.ts'
import type { Selection } from './selection.ts'
import { planMerge } from './service-merge.ts'
import type { Merge } from './service-merge.ts'
import {
  describeTaken,
  findTargets,
  findTopicState,
  hasCommands,
  stageOf,
  STAGES,
} from './service-topics.ts'
import { withTopicIds } from './sql-commands.ts'
import { isUnfinished } from './target-topic.ts'
import type { Wanted } from './target-topic.ts'
import { restoreTopic } from './topic-restore.ts'
import type { Task, TopicContext } from './topic-restore.ts'

/** A topic that the cluster has already, and the function that adds the saved state to it. */
interface MergeTask {
  readonly plan: TopicPlan
  readonly merge: Merge
}

/**
 * Creates the topics of a backup with their records, groups and settings, and without names also
 * the ACLs and quotas. On Samsa the records keep their offsets, and elsewhere the groups' are
 * translated. It can be repeated after any failure, and then writes only what is missing. Throws a
 * BackupError before it changes anything if an object is missing, a topic is in use, or something
 * would be lost.
 */
export async function restore(
  cluster: Cluster,
  from: ObjectStore,
  options: RestoreOptions = {},
): Promise<RestoreReport> {
  const store = retrying(from, cluster.world)
  const admin = new Admin(cluster)
  const runs = (await readRuns(store)).filter(({ timeMs }) => timeMs <= (options.runMs ?? Infinity))
  const lastRun = runs.at(-1)
  if (lastRun === undefined) throw new BackupError(`${store.url} has no run at or before that time`)
  const { plans: all, others } = await planRestore(store, runs, options.topics, options.atMs)
  checkNames(all, options)
  const { nodes, authorizedOperations } = await admin.describeCluster({
    includeAuthorizedOperations: true,
  })
  const may = (operation: AclOperation): boolean =>
    authorizedOperations?.includes(operation) !== false
  const keepsOffsets = options.renumbers !== true && (await canKeepOffsets(cluster))
  const report: RestoreReport = { topics: [], warnings: [], failures: [], losses: [] }
  const { warnings } = report
  const losses: string[] = []
  const wanted = all.map((plan) => ({
    plan,
    wanted: { ...resolveWanted(plan, options, nodes.length), keepsOffsets },
  }))
  const { tasks, shared, willExist } = await findTargets(cluster, wanted, options, {
    warnings,
    losses,
  })
  const plans = [...tasks.map(({ plan }) => plan), ...shared]
  for (const plan of plans) {
    losses.push(...(await listUnsaved(runs, plan, options)))
    warnings.push(...(await hintAtSameName(store, runs, plan.topic)))
  }
  const atMs = options.atMs ?? Infinity
  const skipsDamaged = options.skipsDamaged === true
  const select = await selectRecords({ store, plans, others, atMs, skipsDamaged, report, losses })
  const merges = await planMerges(cluster, shared, select, losses)
  const mayWriteShareStates = may('CLUSTER_ACTION')
  const state = await selectState(runs, {
    plans,
    willExist,
    mayWriteShareStates,
    options,
    losses,
    warnings,
  })
  const restoreState = await planClusterRestore(
    { admin, may, report },
    state,
    options.without ?? [],
    losses,
  )
  report.losses.push(...acceptOrRefuse([...new Set(losses)], options))
  options.onStart?.(lastRun.timeMs)
  await writeInOrder(cluster, tasks, merges, restoreState, {
    select,
    options,
    report,
    mayWriteShareStates,
  })
  return report
}

function acceptOrRefuse(losses: string[], { acceptsLoss }: RestoreOptions): string[] {
  if (losses.length === 0 || acceptsLoss === true) return losses
  const lines = losses.map((loss) => `  ! ${loss}\n`).join('')
  throw new BackupError(
    `The restore would lack this:\n${lines}Nothing was changed. --accept-loss restores the rest.`,
  )
}

async function planMerges(
  cluster: Cluster,
  plans: readonly TopicPlan[],
  select: Selection,
  losses: string[],
): Promise<MergeTask[]> {
  const merges: MergeTask[] = []
  for (const plan of plans) {
    const merge = await planMerge(cluster, plan.topic.name, () => select(plan, 0))
    if (merge === undefined) losses.push(describeTaken(plan.topic.name))
    else merges.push({ plan, merge })
  }
  return merges
}

/** Schemas come before the records that need them. Connectors and queries start at once, so last. */
async function writeInOrder(
  cluster: Cluster,
  tasks: readonly Task[],
  merges: readonly MergeTask[],
  restoreState: () => Promise<void>,
  context: TopicContext,
): Promise<void> {
  const { report } = context
  const keptIds = new Map<string, string>()
  const select: Selection = (plan, partition) => {
    const batches = context.select(plan, partition)
    return hasCommands(plan.topic.name) ? withTopicIds(batches, keptIds) : batches
  }
  for (const stage of STAGES) {
    const isDue = ({ plan }: { plan: TopicPlan }): boolean => stageOf(plan.topic.name) === stage
    if (stage === 'work') await restoreState()
    if (stage === 'work' && report.failures.length > 0) {
      for (const { plan } of [...merges, ...tasks].filter(isDue))
        report.failures.push(
          `${plan.topic.name} is not restored yet: its service would start without the above.`,
        )
      return
    }
    for (const { plan, merge } of merges.filter(isDue)) {
      const { name } = plan.topic
      await merge.apply()
      const { records, written } = merge
      report.topics.push({
        name,
        source: name,
        partitions: 1,
        records,
        written,
        groups: 0,
        hasSameOffsets: false,
      })
    }
    for (const task of tasks.filter(isDue)) {
      const id = await restoreTopic(cluster, task, { ...context, select })
      if (id !== undefined) keptIds.set(task.plan.topic.topicId, id)
    }
  }
  if (keptIds.size === tasks.length) return
  for (const { name, source } of report.topics) {
    const { offsets } = findTopicState(source) ?? {}
    if (offsets !== undefined)
      report.warnings.push(`${name} holds offsets that are not translated: ${offsets}.`)
  }
}

/** What the run of a topic could not save, and a restore therefore lacks. */
async function listUnsaved(
  runs: readonly ListedRun[],
  plan: TopicPlan,
  { groups }: RestoreOptions,
): Promise<string[]> {
  const problemsOf = async (timeMs: number, topic: string | undefined): Promise<string[]> => {
    const run = await runs.find((listed) => listed.timeMs === timeMs)?.read()
    return (run?.problems ?? [])
      .filter((problem) => problem.kind === 'unsaved' && problem.topic === topic)
      .map(({ message }) => `The run ${new Date(timeMs).toISOString()} is incomplete: ${message}`)
  }
  const ofGroups = groups === false ? [] : await problemsOf(plan.groupsMs, undefined)
  return [...(await problemsOf(plan.runMs, plan.topic.name)), ...ofGroups]
}

/**
 * After a topic was deleted by mistake, a producer may create it again, and the next run then saves
 * that one.
 */
async function hintAtSameName(
  store: ObjectStore,
  runs: readonly ListedRun[],
  { name, topicId }: RunTopic,
): Promise<string[]> {
  if ([...(await listTopicIds(store, name))].every((id) => id === topicId)) return []
  const other = await firstWith(
    runs.toReversed(),
    (stored) => stored.name === name && stored.topicId !== topicId,
  )
  if (other === undefined) return []
  return [
    `The backup has another topic with the name ${name}. To restore that one, use --run ${new Date(other.runMs).toISOString()}.`,
  ]
}

function checkNames(plans: readonly TopicPlan[], { names = new Map() }: RestoreOptions): void {
  const sources = plans.map(({ topic }) => topic.name)
  const unused = [...names.keys()].find((name) => !sources.includes(name))
  if (unused !== undefined)
    throw new BackupError(`${unused} has a new name, but is not among the topics to restore`)
  const twice = sources
    .map((name) => names.get(name) ?? name)
    .find((name, index, all) => all.indexOf(name) !== index)
  if (twice !== undefined) throw new BackupError(`Two topics would be restored as ${twice}`)
}

/** A topic may have been saved while it was being restored. */
function withoutMark(configs: Configs): Configs {
  const { [RESTORE_MARK.key]: _mark, ...others } = configs
  return isUnfinished({ configs }) ? others : configs
}

function resolveWanted(
  plan: TopicPlan,
  options: RestoreOptions,
  brokers: number,
): Omit<Wanted, 'keepsOffsets'> {
  const { configs: own, effectiveConfigs } = plan.topic
  const topic = {
    ...plan.topic,
    configs: withoutMark(own),
    ...(effectiveConfigs && { effectiveConfigs: withoutMark(effectiveConfigs) }),
  }
  const replicationFactor = options.replicationFactor ?? Math.min(topic.replicationFactor, brokers)
  const entries = Object.entries({
    ...portableConfigs(topic.configs, replicationFactor),
    ...options.configs,
  })
  const configs = Object.fromEntries(entries.filter(([name]) => options.configs?.[name] !== ''))
  return {
    name: options.names?.get(topic.name) ?? topic.name,
    source: topic,
    replicationFactor,
    configs,
    overrides: options.configs ?? {},
  }
}
