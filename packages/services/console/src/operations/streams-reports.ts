// Each instance of `@samsa/streams` publishes its nodes, their rates and its tasks, under both
// group protocols (docs/develop/streams-running.md).
import { sum } from '@samsa/stdx'
import { REPORTS_TOPIC } from '@samsa/stdx/inventory'
import * as v from 'valibot'
import type { Subtopology } from '../api/api.ts'
import { findRanges } from '../messages/ranges.ts'
import { HistoryScan } from '../messages/scans.ts'
import type { Call } from './operation.ts'

const LOOK_BACK_MS = 300_000
/** An instance counts as gone after this many intervals without a report. */
const MISSED_REPORTS = 3

const names = v.array(v.string())
const tasks = v.array(v.object({ taskId: v.string() }))
const NODE = v.object({
  name: v.string(),
  kind: v.picklist(['source', 'processor', 'sink']),
  subtopology: v.number(),
  children: names,
  topics: names,
  stores: names,
  recordsPerSecond: v.number(),
})
const REPORT = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    version: v.literal(1),
    instanceId: v.string(),
    reportedAtMs: v.number(),
    intervalMs: v.number(),
    nodes: v.array(NODE),
    threads: v.array(v.object({ name: v.string(), activeTasks: tasks, standbyTasks: tasks })),
  }),
)

export type Report = v.InferOutput<typeof REPORT>

/**
 * The last report of each running instance, the newest first. The user needs the permission to read
 * their topic.
 */
export async function readReports(
  { clients: { cluster } }: Call,
  applicationId: string,
): Promise<Report[]> {
  const nowMs = cluster.world.clock.nowMs()
  const search = {
    topic: REPORTS_TOPIC,
    order: 'newest',
    fromTimeMs: Math.max(0, nowMs - LOOK_BACK_MS),
  } as const
  const scan = new HistoryScan(cluster, search, (await findRanges(cluster, search)).ranges)
  const reports = new Map<string, Report>()
  while (!scan.isDone) {
    for (const record of await scan.next()) {
      const key = String(record.key)
      const parsed =
        key.startsWith(`${applicationId}/`) &&
        !reports.has(key) &&
        v.safeParse(REPORT, String(record.value))
      if (parsed && parsed.success) reports.set(key, parsed.output)
    }
  }
  return [...reports.values()].filter(
    ({ reportedAtMs, intervalMs }) => nowMs - reportedAtMs <= MISSED_REPORTS * intervalMs,
  )
}

/** The topology of the first report, with the rates and tasks of all. */
export function mergeReports(reports: readonly Report[]): Subtopology[] {
  const copies = Map.groupBy(
    reports.flatMap(({ nodes }) => nodes),
    ({ name }) => name,
  )
  const allTasks = reports.flatMap(listTasks)
  return Array.from(
    Map.groupBy(reports[0]?.nodes ?? [], ({ subtopology }) => String(subtopology)),
    ([id, nodes]) => ({
      id,
      isGlobal: false,
      nodes: nodes.map(({ name, kind, topics, stores, children }) => {
        const recordsPerSecond = sum(copies.get(name)?.map((copy) => copy.recordsPerSecond) ?? [])
        return { name, kind, topics, stores, successors: children, recordsPerSecond }
      }),
      tasks: allTasks.filter(({ subtopology }) => subtopology === id).map(({ task }) => task),
    }),
  )
}

function listTasks({ instanceId, threads }: Report) {
  return threads.flatMap((thread) =>
    (['active', 'standby'] as const).flatMap((role) =>
      thread[`${role}Tasks`].map(({ taskId }) => {
        const [subtopology, partition] = taskId.split('_')
        return {
          subtopology,
          task: { partition: Number(partition), role, memberId: instanceId, clientId: thread.name },
        }
      }),
    ),
  )
}
