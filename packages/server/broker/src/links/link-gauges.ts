import type { LinkReport } from '@samsa/config'
import type { MetricRegistry, Sample } from '@samsa/metrics'
import type { MirrorPartition } from './mirror-partition.ts'

const OF_PARTITIONS: readonly (readonly [
  name: string,
  kind: 'gauge' | 'counter',
  help: string,
  read: (mirror: MirrorPartition) => number,
])[] = [
  [
    'samsa_link_lag',
    'gauge',
    'Offsets that the source had in its last response, and that are not committed here.',
    (mirror) => {
      const { endOffset, sourceEndOffset = endOffset } = mirror.status()
      return Math.max(0, sourceEndOffset - endOffset)
    },
  ],
  [
    'samsa_link_partition_failing',
    'gauge',
    '1 while a mirror partition cannot be fetched, or differs from its source.',
    (mirror) => (mirror.status().problem === undefined ? 0 : 1),
  ],
  ['samsa_link_bytes_total', 'counter', 'Bytes copied.', ({ copiedBytes }) => copiedBytes],
  [
    'samsa_link_missed_offsets_total',
    'counter',
    'Offsets that the source deleted before they were copied.',
    ({ log }) => log.missedOffsets,
  ],
]

/** Adds the metrics of the mirror partitions that this broker leads, and those of the service. */
export function addLinkGauges(
  registry: MetricRegistry,
  led: () => Iterable<MirrorPartition>,
  reports: () => readonly LinkReport[],
): void {
  registry.collect((into) => {
    const mirrors = (): MirrorPartition[] =>
      [...led()].filter(({ mirror }) => mirror.state !== 'promoted')
    if (mirrors().length > 0)
      for (const [name, kind, help, read] of OF_PARTITIONS)
        into.addLate(name, kind, help, () =>
          mirrors().map((mirror): Sample => [labelsOf(mirror), read(mirror)]),
        )
    for (const { link, problems, offsetsCopiedAtMs = 0 } of reports()) {
      const help = 'What the link could not copy in its last round.'
      into.add('samsa_link_problems', 'gauge', help, { link }, problems.length)
      into.add(
        'samsa_link_offsets_copied_timestamp_seconds',
        'gauge',
        'When the offsets of all groups were last copied.',
        { link },
        offsetsCopiedAtMs / 1000,
      )
    }
  })
}

function labelsOf({ mirror, partition }: MirrorPartition): Record<string, string> {
  return { link: mirror.link, topic: partition.topic, partition: String(partition.index) }
}
