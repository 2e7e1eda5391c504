import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import type { ObjectStore } from '@samsa/ports'
import { sumOf } from '@samsa/stdx'
import { BackupError } from '../backup-error.ts'
import { commitOffsets } from '../group-offsets.ts'
import { sideBySide } from '../side-by-side.ts'
import { listTopicIds } from '../store/chunks.ts'
import { retrying } from '../store/retrying-store.ts'
import { firstWith, readRuns } from '../store/runs.ts'
import type { ListedRun, RunTopic } from '../store/runs.ts'
import { countGroups } from '../store/summaries.ts'
import { describeTopics, portableConfigs } from '../topic-info.ts'
import { restorePartition } from './partition-restore.ts'
import type { RestoredPartition } from './partition-restore.ts'
import { planRestore } from './restore-plan.ts'
import type { TopicPlan } from './restore-plan.ts'
import { keepSavedDefaults } from './saved-defaults.ts'
import { selectRecords } from './selection.ts'
import type { Selection } from './selection.ts'
import {
  createTarget,
  finishTarget,
  inspectTarget,
  isUnfinished,
  overrideConfigs,
  producerIdFor,
} from './target-topic.ts'
import type { TargetTopic, Wanted } from './target-topic.ts'

/**
 * The topics of a registry, a Connect worker or a monitor. A cluster that runs these has its own.
 */
const OF_SERVICES = /^(_|connect-(configs|offsets|status)$)/

export interface RestoreOptions {
  /** By default those of the last run, or of the runs around `atMs`. */
  readonly topics?: readonly string[] | undefined
  /**
   * Restores the state of this time: records up to this timestamp, and the transactions that were
   * committed by then.
   */
  readonly atMs?: number | undefined
  /** Ignores the runs after this time. */
  readonly runMs?: number | undefined
  /** New names by old name. */
  readonly names?: ReadonlyMap<string, string>
  /**
   * Replace the saved configs, also in the topics of an earlier attempt. An empty value removes
   * one.
   */
  readonly configs?: Readonly<Record<string, string>>
  /** By default the saved one, but at most the number of brokers. */
  readonly replicationFactor?: number | undefined
  /** Whether the offsets of groups are committed; true. */
  readonly groups?: boolean
  /**
   * Leaves out the records of objects that are missing or damaged, and reports them in `losses`;
   * false.
   */
  readonly skipsDamaged?: boolean
  /** Called before anything is changed, with the time of the last run that counts. */
  readonly onStart?: (runMs: number) => void
  readonly onProgress?: (records: number, bytes: number) => void
}

export interface RestoreReport {
  /** `written` is less than `records` if an earlier attempt had written some. */
  readonly topics: {
    name: string
    source: string
    partitions: number
    records: number
    written: number
    groups: number
  }[]
  readonly warnings: string[]
  /** Groups whose offsets were not committed. The restore can be repeated for them. */
  readonly failures: string[]
  /** What the restore lacks: what its runs could not save, and damaged objects that it skipped. */
  readonly losses: string[]
}

interface Task {
  readonly plan: TopicPlan
  readonly wanted: Wanted
  readonly existing: TargetTopic | undefined
}

/**
 * Creates the topics of a backup with their records, and commits the translated offsets of their
 * groups. It can be repeated after any failure, and then writes only what is missing. Throws a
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
  const present = new Set(
    (await admin.listTopics({ includeInternal: true })).map(({ name }) => name),
  )
  const report: RestoreReport = { topics: [], warnings: [], failures: [], losses: [] }
  const tasks: Task[] = []
  for (const plan of plans) {
    const wanted = resolveWanted(plan, options, brokers)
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

function resolveWanted({ topic }: TopicPlan, options: RestoreOptions, brokers: number): Wanted {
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

async function restoreTopic(
  cluster: Cluster,
  task: Task,
  select: Selection,
  options: RestoreOptions,
  report: RestoreReport,
): Promise<void> {
  const admin = new Admin(cluster)
  const { name, source } = task.wanted
  const unknown = task.existing === undefined ? await createTarget(cluster, admin, task.wanted) : []
  if (unknown.length > 0)
    report.warnings.push(
      `${name} lacks configs that this cluster does not know: ${unknown.join(', ')}.`,
    )
  const found = await (task.existing
    ? overrideConfigs(admin, task.existing, task.wanted)
    : inspectTarget(cluster, admin, task.wanted))
  const defaults = await keepSavedDefaults(admin, task.wanted, isUnfinished(found))
  report.warnings.push(...defaults.warnings)
  const target = { ...found, effectiveConfigs: { ...found.effectiveConfigs, ...defaults.before } }
  const groups = options.groups === false ? [] : source.groups
  const checkWritable = (): void => {
    if (target.effectiveConfigs['message.timestamp.type'] !== 'LogAppendTime') return
    throw new BackupError(
      `${name} would replace the timestamps. Set its message.timestamp.type to CreateTime until it is restored.`,
    )
  }
  const partitions = await sideBySide(target.partitions, (partition) =>
    restorePartition({
      cluster,
      source: select(task.plan, partition.partition),
      target: partition,
      producerId: producerIdFor(source),
      maxMessageBytes: Number(target.effectiveConfigs['max.message.bytes'] ?? Infinity),
      groupOffsets: groups
        .filter((group) => group.partition === partition.partition)
        .map(({ offset }) => offset),
      checkWritable,
      onProgress: options.onProgress,
    }),
  )
  await finishTarget(admin, target, task.wanted, defaults.after)
  const translated = groups.map((group) => ({
    ...group,
    offset: partitions[group.partition]?.translated.get(group.offset) ?? 0,
  }))
  const errors = await commitOffsets(admin, name, translated)
  for (const [group, { message }] of errors)
    report.failures.push(`The group ${group} has not got its offsets in ${name}: ${message}`)
  report.warnings.push(
    ...listWarnings(task.plan, target, partitions, options, cluster.world.clock.nowMs()),
  )
  const sum = (key: 'records' | 'written'): number =>
    sumOf(partitions, (partition) => partition[key])
  const counts = { partitions: partitions.length, records: sum('records'), written: sum('written') }
  report.topics.push({
    name,
    source: source.name,
    ...counts,
    groups: countGroups(groups) - errors.size,
  })
}

function* listWarnings(
  { topic, runMs, groupsMs }: TopicPlan,
  { name, effectiveConfigs, partitions: found }: TargetTopic,
  partitions: readonly RestoredPartition[],
  { atMs, groups }: RestoreOptions,
  nowMs: number,
): Generator<string, void> {
  const retentionMs =
    effectiveConfigs['cleanup.policy']?.includes('delete') === true
      ? Number(effectiveConfigs['retention.ms'])
      : -1
  if (
    retentionMs >= 0 &&
    partitions.some(({ oldestTimestampMs }) => oldestTimestampMs < nowMs - retentionMs)
  ) {
    yield `${name} has records that are older than its retention.ms, and will soon be deleted. To keep them, restore with --config retention.ms=-1.`
  }
  if (found.some(({ startOffset }) => startOffset > 0)) {
    yield `${name} has already deleted records of an earlier attempt. To get them, delete the topic, and restore with a longer retention.`
  }
  if (atMs === undefined) return
  if (runMs < atMs)
    yield `The backup of ${topic.name} ends before that time, at ${new Date(runMs).toISOString()}.`
  if (groupsMs > atMs && groups !== false && topic.groups.length > 0) {
    yield `The offsets of the groups in ${name} are of ${new Date(groupsMs).toISOString()}, since there is no earlier run.`
  }
}
