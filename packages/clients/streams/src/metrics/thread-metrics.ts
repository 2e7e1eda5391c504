import type { Metric } from '@samsa/client'
import type { Clock } from '@samsa/ports'

import type { AssignedTask } from '../runtime/assigned-task.ts'
import type { StreamThreadState } from '../runtime/events.ts'
import type { ThreadContext } from '../runtime/thread-context.ts'
import type { ThreadTasks } from '../runtime/thread-tasks.ts'
import { Summary } from './meters.ts'
import { storeMetrics } from './store-metrics.ts'
import { metricsOf, taskMetrics } from './task-metrics.ts'

/** In the order of Kafka's numbers (KIP-1091). */
const STATES = [
  'CREATED',
  'STARTING',
  'PARTITIONS_REVOKED',
  'PARTITIONS_ASSIGNED',
  'RUNNING',
  'PENDING_SHUTDOWN',
  'DEAD',
]

/**
 * The durations of a stream thread's work in milliseconds, and the numbers of records in each
 * round.
 */
export class ThreadMeters {
  readonly startedAtMs: number
  readonly poll = new Summary()
  readonly process = new Summary()
  readonly punctuate = new Summary()
  readonly commit = new Summary()
  readonly polled = new Summary()
  readonly processed = new Summary()

  constructor(clock: Clock) {
    this.startedAtMs = clock.nowMs()
  }

  worked(records: number, processMs: number, punctuations: number, punctuateMs: number): void {
    if (punctuations > 0) this.punctuate.add(punctuateMs / punctuations, punctuations)
    if (records === 0) return
    this.process.add(processMs / records, records)
    this.processed.add(records)
  }
}

/** The metrics of a stream thread, its tasks, its stores and its clients. */
export function threadMetrics(
  thread: ThreadContext,
  tasks: ThreadTasks,
  meters: ThreadMeters,
  state: StreamThreadState,
): Metric[] {
  const tags = { 'thread-id': thread.clients.name }
  const phases = ['poll', 'process', 'punctuate', 'commit'] as const
  const totalMs = phases.reduce((sum, phase) => sum + meters[phase].sum, 0)
  return [
    ...phases.flatMap((phase) =>
      metricsOf('stream-thread-metrics', tags, {
        [`${phase}-total`]: meters[phase].count,
        [`${phase}-ratio`]: meters[phase].sum / (totalMs || 1),
        ...meters[phase].values(`${phase}-latency`),
      }),
    ),
    ...metricsOf('stream-thread-metrics', tags, {
      ...meters.polled.values('poll-records'),
      ...meters.processed.values('process-records'),
      'task-created-total': tasks.created,
      'task-closed-total': tasks.created - tasks.all.size,
      'blocked-time-ns-total': (meters.poll.sum + meters.commit.sum) * 1e6,
      'watermark-memory-bytes': thread.watermarks.spool.memoryBytes,
      'watermark-file-bytes': thread.watermarks.spool.fileBytes,
      'thread-start-time': meters.startedAtMs,
      'thread-state': STATES.indexOf(state),
    }),
    ...metricsOf('stream-state-updater-metrics', tags, {
      'active-restoring-tasks': tasks.withRole('active').length - tasks.running.length,
      'standby-updating-tasks': tasks.withRole('standby').length,
    }),
    ...[...tasks.all.values()].flatMap((task) => [
      ...metricsOf('stream-task-metrics', { ...tags, 'task-id': task.id }, restoreValues(task)),
    ]),
    ...tasks.all.values().flatMap((task) => storeMetrics(task.state, thread.clients.name)),
    ...tasks.running.flatMap(({ task }) => taskMetrics(task, thread.clients.name)),
    ...thread.consumer.metrics(),
    ...thread.reader.consumer.metrics(),
    ...thread.producer.client.metrics(),
  ]
}

function restoreValues({ role, restore }: AssignedTask): Record<string, number> {
  if (restore === undefined || restore.lag === Infinity) return {}
  const total = restore.progress.values().reduce((sum, { restored }) => sum + restored, 0)
  return role === 'standby'
    ? { 'update-total': total }
    : { 'restore-total': total, 'restore-remaining-records-total': restore.lag }
}
