import { printLayout } from '../plan/joins.ts'
import type { PlannedQuery } from '../plan/plan-query.ts'
import type { QueryPlan } from '../plan/plan.ts'
import { sourceLayout } from '../plan/source-columns.ts'
import type { PersistentQuery } from './catalog.ts'
import { setting } from './context.ts'
import type { PlanningContext } from './context.ts'
import type { Source } from './source.ts'

interface Circumstances {
  /** Those of the sink, if the statement creates its topic. */
  readonly newPartitions?: number | undefined
  /** The query whose state is kept. */
  readonly old?: PersistentQuery | undefined
}

/** Adds to a query how it keeps the partitions of its sink in the order of time. */
export async function withOutputOrder(
  query: PersistentQuery,
  planned: PlannedQuery,
  { newPartitions, old }: Circumstances,
  context: PlanningContext,
): Promise<PersistentQuery> {
  // The results of a running query may be on their way through its last repartition topic.
  const output = old ? old.plan.output : await plan(query.plan, planned, newPartitions, context)
  return output ? { ...query, plan: { ...query.plan, output } } : query
}

async function plan(
  { sink, sinkPartitioner }: QueryPlan,
  planned: PlannedQuery,
  newPartitions: number | undefined,
  context: PlanningContext,
): Promise<QueryPlan['output']> {
  if (sink === undefined || sink.window !== undefined) return undefined
  if (planned.partitions === 1 || setting(context, 'watermarks') === 'none') return undefined
  // With a cache, the topic of a table does not have the history of its rows anyway.
  if (sink.kind === 'TABLE' && setting(context, 'statestore.cache.max.bytes') !== '0')
    return undefined
  const partitions = newPartitions ?? (await context.describeTopic(sink.topic))?.partitions ?? 1
  const stays = partitions === planned.partitions && (await keepsPlaces(planned, sink, context))
  return { partitions, isMerged: !stays || sinkPartitioner !== undefined }
}

/** Whether each key of the result belongs in the partition of the task that has it. */
async function keepsPlaces(
  { layout, sources }: PlannedQuery,
  sink: Source,
  { findPlacement }: PlanningContext,
): Promise<boolean> {
  if (sink.keys.length === 0) return true
  const wanted = sourceLayout(sink, 'default')
  if (wanted === undefined || printLayout(wanted) !== printLayout(layout)) return false
  // Without a join, the planner may not have looked at the keys of the source.
  const [only, second] = sources
  const placement = only && !second ? await findPlacement?.(only.topic, () => false) : undefined
  return [undefined, 'default', 'assumed'].includes(placement)
}
