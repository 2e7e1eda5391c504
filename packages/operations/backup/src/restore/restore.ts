import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { RESTORE_MARK } from '@samsa/config'
import type { ObjectStore } from '@samsa/ports'
import { BackupError } from '../backup-error.ts'
import { listTopicIds } from '../store/chunks.ts'
import { retrying } from '../store/retrying-store.ts'
import { firstWith, readRuns } from '../store/runs.ts'
import type { ListedRun, RunTopic } from '../store/runs.ts'
import { describeTopics, portableConfigs } from '../topic-info.ts'
import type { Configs } from '../topic-info.ts'
import { canKeepOffsets } from './kept-offsets.ts'
import type { RestoreOptions, RestoreReport } from './restore-api.ts'
import { planRestore } from './restore-plan.ts'
import type { TopicPlan } from './restore-plan.ts'
import { selectRecords } from './selection.ts'
import { inspectTarget, isUnfinished } from './target-topic.ts'
import type { Wanted } from './target-topic.ts'
import { restoreTopic } from './topic-restore.ts'
import type { Task } from './topic-restore.ts'

/**
 * The topics of a registry, a Connect worker or a monitor. A cluster that runs these has its own.
 */
const OF_SERVICES = /^(_|connect-(configs|offsets|status)$)/

/**
 * Creates the topics of a backup with their records, and commits the offsets of their groups. On
 * Samsa the records keep their offsets, and elsewhere the groups' are translated.
 * It can be repeated after any failure, and then writes only what is missing. Throws a
 * BackupError before it changes anything if an object is missing or a topic is in use.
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
  const { plans, others } = await planRestore(store, runs, options.topics, options.atMs)
  checkNames(plans, options)
  const brokers = (await admin.describeCluster()).nodes.length
  const keepsOffsets = options.renumbers !== true && (await canKeepOffsets(cluster))
  const present = new Set(
    (await admin.listTopics({ includeInternal: true })).map(({ name }) => name),
  )
  const report: RestoreReport = { topics: [], warnings: [], failures: [], losses: [] }
  const tasks: Task[] = []
  for (const plan of plans) {
    const wanted = { ...resolveWanted(plan, options, brokers), keepsOffsets }
    const isShared =
      options.topics === undefined && OF_SERVICES.test(wanted.name) && present.has(wanted.name)
    if (isShared && !(await describeTopics(admin, [wanted.name])).some(isUnfinished)) {
      report.warnings.push(`${wanted.name} was left out, because this cluster has it already.`)
      continue
    }
    for (const loss of await listUnsaved(runs, plan, options))
      if (!report.losses.includes(loss)) report.losses.push(loss)
    report.warnings.push(...(await hintAtSameName(store, runs, plan.topic)))
    tasks.push({
      plan,
      wanted,
      existing: present.has(wanted.name) ? await inspectTarget(cluster, admin, wanted) : undefined,
    })
  }
  const select = await selectRecords({
    store,
    plans: tasks.map(({ plan }) => plan),
    others,
    atMs: options.atMs ?? Infinity,
    skipsDamaged: options.skipsDamaged === true,
    report,
  })
  options.onStart?.(lastRun.timeMs)
  for (const task of tasks) await restoreTopic(cluster, task, select, options, report)
  return report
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
