import type { Metric } from '@samsa/client'

import type { StreamTask } from '../task/stream-task.ts'
import type { Traffic } from './meters.ts'

type Tags = Readonly<Record<string, string>>

export function metricsOf(
  group: string,
  tags: Tags,
  values: Readonly<Record<string, number>>,
): Metric[] {
  return Object.entries(values).map(([name, value]) => ({ name, group, tags, value }))
}

/** The metrics of a task, its nodes and its topics (KIP-444, KIP-613, KIP-846). */
export function taskMetrics(task: StreamTask, threadId: string): Metric[] {
  const tags = { 'thread-id': threadId, 'task-id': task.id }
  const { scope, input, meters } = task
  const ofNode = (node: string, values: Record<string, number>, more: Tags = {}): Metric[] =>
    metricsOf(
      'stream-processor-node-metrics',
      { ...tags, 'processor-node-id': node, ...more },
      values,
    )
  const ofTopic = (
    node: string,
    topic: string,
    verb: string,
    { records, bytes, latencyMs }: Traffic,
  ): Metric[] => [
    ...metricsOf(
      'stream-topic-metrics',
      { ...tags, 'processor-node-id': node, topic },
      { [`records-${verb}-total`]: records, [`bytes-${verb}-total`]: bytes },
    ),
    ...ofNode(node, latencyMs.values('record-e2e-latency'), { topic }),
  ]
  const { wait } = input
  const awaited = wait && { topic: wait.topic, partition: String(wait.partition) }
  return [
    ...metricsOf(
      'stream-task-metrics',
      { ...tags, ...awaited },
      { 'watermark-wait-ms': wait?.waitMs ?? 0 },
    ),
    ...metricsOf('stream-task-metrics', tags, {
      'process-total': meters.latenessMs.count,
      'punctuate-total': meters.punctuations,
      'dropped-records-total': scope.dropped,
      'late-records-total': scope.late,
      'enforced-processing-total': input.enforced,
      'active-buffer-count': input.queues.reduce((sum, queue) => sum + queue.size, 0),
      'async-in-flight': scope.inFlight,
      ...meters.latenessMs.values('record-lateness'),
    }),
    ...[...Map.groupBy(input.queues, (queue) => queue.source.name)].flatMap(([node, queues]) =>
      ofNode(node, {
        'process-total': queues.reduce((sum, queue) => sum + queue.traffic.records, 0),
      }),
    ),
    ...[...task.processors, ...task.sinks].flatMap((step) =>
      ofNode(step.name, { 'process-total': step.received }),
    ),
    ...task.processors.flatMap((step) => ofNode(step.name, step.sensors.values())),
    ...input.queues.flatMap((queue) =>
      ofTopic(queue.source.name, queue.topic, 'consumed', queue.traffic),
    ),
    ...task.sinks.flatMap((sink) =>
      [...sink.targets].flatMap(([topic, { traffic }]) =>
        ofTopic(sink.name, topic, 'produced', traffic),
      ),
    ),
  ]
}
