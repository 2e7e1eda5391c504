import { ABSENT_METRICS, isAbsent } from './absent-metrics.ts'
import { kafkaMetrics, withoutLabels } from './kafka-metrics.ts'
import { attributeName, gaugeName, histogramName, meterName } from './prometheus-name.ts'
import { tieredMetrics } from './tiered-metrics.ts'

const MEMORY_METRICS = {
  samsa_memory_heap_limit_bytes: 'the size at which V8 aborts the node',
  samsa_memory_heap_held_bytes: 'the heap in use; from 60 % of the limit on, without garbage',
  samsa_memory_container_limit_bytes: 'the limit of the cgroup; absent without one',
  samsa_memory_container_used_bytes: 'the memory of the process that the kernel cannot reclaim',
  samsa_memory_guard_shedding: '1 while the node rejects new load',
  samsa_memory_guard_rejections_total: 'what it has rejected, by the label `load`',
}

/** The text of `docs/reference/metrics.md`: Kafka's metrics and their names in `/metrics`. */
export function metricsReference(): string {
  const rows: string[] = []
  for (const [pattern, kind] of Object.entries({ ...kafkaMetrics, ...tieredMetrics })) {
    if (!pattern.startsWith('kafka.')) continue
    const objectName = withoutLabels(pattern)
    const labels = [...pattern.matchAll(/,([^,=]+)=\*/g)].map((match) => match[1] ?? '')
    const names =
      typeof kind === 'string'
        ? [prometheusName(objectName, kind)]
        : kind.map((attribute) => attributeName(objectName, attribute).name)
    const exposed = names.filter((name) => pattern in tieredMetrics || !isAbsent(name))
    rows.push(
      `| \`${pattern}\` | ${typeof kind === 'string' ? kind : 'attributes'} | ${exposed.map((name) => `\`${name}\``).join(' ') || '–'} | ${labels.join(', ')} |`,
    )
  }
  return [
    '# Metrics',
    '',
    'Generated from `packages/foundation/metrics/src/kafka-metrics.ts` by `node packages/foundation/metrics/scripts/write-reference.ts`. Left the ObjectName of Apache Kafka 4.4, right the name under which',
    "`/metrics` shows the metric, or – if Samsa lacks it: the names of the JMX exporter's example rules for Kafka. Histograms and timers have a line per",
    '`quantile` (0.50, 0.75, 0.95, 0.98, 0.99, 0.999) and a counter that ends with `_count`. Beside them: `process_cpu_seconds_total`, `process_resident_memory_bytes`,',
    '`process_start_time_seconds`, `jvm_memory_bytes_used` and the like for the process. The metrics of [tiered storage](../operate/tiered-storage.md), at the end, exist only where it is enabled.',
    '',
    '| Kafka | kind | Prometheus | labels |',
    '|---|---|---|---|',
    ...rows,
    '',
    '## Memory',
    '',
    'Only Samsa has these. [Memory](../operate/production.md#memory) explains the limits.',
    '',
    '| Prometheus | meaning |',
    '|---|---|',
    ...Object.entries(MEMORY_METRICS).map(([name, meaning]) => `| \`${name}\` | ${meaning} |`),
    '',
    '## Share groups',
    '',
    'Only Samsa has these. They count the records that were [given up without a dead letter](../develop/queues.md#jobs-that-are-given-up).',
    '',
    '| Prometheus | meaning |',
    '|---|---|',
    '| `samsa_share_broker_droppedrecords_total` | of all groups, in the partitions that the broker leads |',
    '| `samsa_share_group_droppedrecords_total` | the same by the label `group`, from its first such record on |',
    '',
    '## What Samsa lacks',
    ...ABSENT_METRICS.map(
      ([reason, parts]) =>
        `- ${reason}: names with ${parts.replace(/\S+/g, '`$&`').replace(/\s+/g, ', ')}.`,
    ),
    '',
  ].join('\n')
}

function prometheusName(
  objectName: string,
  kind: 'gauge' | 'meter' | 'histogram' | 'timer',
): string {
  if (kind === 'gauge') return gaugeName(objectName).name
  return kind === 'meter' ? meterName(objectName).name : histogramName(objectName)
}
