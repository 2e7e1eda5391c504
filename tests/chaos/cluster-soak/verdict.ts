// Compares the median of each gauge in the last quarter of a run with that in the second. The first
// quarter is for logs to reach their retention, and for code to be compiled. A median ignores the
// samples that a fault disturbs, and the teeth of garbage collection and retention.
import { sum } from '@samsa/stdx'
import { median } from '../../../bench/src/table.ts'

/** The last quarter as a share of the second. Less of a resource is no fault; less load would be. */
const RULES = {
  flat: (ratio: number) => ratio <= 1.1,
  load: (ratio: number) => ratio >= 0.8,
}

export const GAUGES = {
  nodeResident: { title: 'Node 1: resident memory, MiB', rule: 'flat' },
  applicationResident: { title: 'Application: resident memory, MiB', rule: 'flat' },
  brokerHeap: { title: 'Node 1: heap of the broker, MiB', rule: 'flat' },
  applicationHeap: { title: 'Application: heap, MiB', rule: 'flat' },
  serviceHeaps: { title: 'Node 1: heaps of the services, MiB', rule: 'flat' },
  p99: { title: 'p99 from producer to consumer, ms', rule: 'flat' },
  nodeDescriptors: { title: 'Node 1: descriptors', rule: 'flat' },
  applicationDescriptors: { title: 'Application: descriptors', rule: 'flat' },
  nodeDisk: { title: 'Node 1: disk, MiB', rule: 'flat' },
  otherDisks: { title: 'Nodes 2 and 3, and the application: disk, MiB', rule: 'flat' },
  entries: { title: 'Entries of the ledger a minute', rule: 'load' },
  sessions: { title: 'Successful sessions a minute', rule: 'load' },
  p50: { title: 'Median from producer to consumer, ms', rule: 'none' },
  othersResident: { title: 'Nodes 2 and 3, which restart: resident memory, MiB', rule: 'none' },
  nodeThreads: { title: 'Node 1: threads', rule: 'none' },
  ownCpu: { title: 'CPU of this run, cores', rule: 'none' },
  otherCpu: { title: 'CPU of other work on the machine, cores', rule: 'none' },
  stolenCpu: { title: 'CPU that the hypervisor withholds, cores', rule: 'none' },
  fixedWork: { title: 'A fixed computation without Samsa, ms', rule: 'none' },
} as const
export type Gauge = keyof typeof GAUGES

/** A gauge is the sum of its parts, such as threads or topics. Without parts it has no value. */
export type Parts = Readonly<Record<string, number>>

export interface Sample {
  readonly atS: number
  readonly gauges: Readonly<Partial<Record<Gauge, Parts>>>
}

export interface Finding {
  readonly gauge: Gauge
  /** NaN for a quarter in which fewer than half of the samples have a value and had their CPU. */
  readonly medians: readonly number[]
  /** The last median divided by the second. */
  readonly ratio: number
  /** Undefined for a gauge that is only shown. */
  readonly holds: boolean | undefined
  /** The parts that have changed most between the two quarters. */
  readonly changes: readonly (readonly [part: string, change: number])[]
}

export const SAMPLE_EVERY_S = 20

export function valueOf({ gauges }: Sample, gauge: Gauge): number | undefined {
  const values = Object.values(gauges[gauge] ?? {})
  return values.length === 0 ? undefined : sum(values)
}

export function judge(samples: readonly Sample[], lengthS: number): Finding[] {
  const quarterS = lengthS / 4
  const comparable = withoutSteal(samples, lengthS)
  return (Object.keys(GAUGES) as Gauge[]).map((gauge) => {
    const quarters = byQuarter(comparable, lengthS).map((own) =>
      own.filter((sample) => valueOf(sample, gauge) !== undefined),
    )
    const medians = quarters.map((own) =>
      own.length < quarterS / SAMPLE_EVERY_S / 2
        ? NaN
        : median(own.map((sample) => valueOf(sample, gauge) ?? NaN)),
    )
    const [, second = [], , last = []] = quarters.map((own) =>
      own.map((s) => s.gauges[gauge] ?? {}),
    )
    const [ratio, { rule }] = [(medians[3] ?? NaN) / (medians[1] ?? NaN), GAUGES[gauge]]
    const holds = rule === 'none' ? undefined : RULES[rule](ratio)
    return { gauge, medians, ratio, holds, changes: largestChanges(second, last) }
  })
}

/** Counts the samples with high steal time, and those that remain for the comparison. */
export function describeSteal(samples: readonly Sample[], lengthS: number): string {
  const [, second, , last] = byQuarter(samples, lengthS).map(
    (own) => `${own.filter(lacksCpu).length} of ${own.length}`,
  )
  const compared = byQuarter(withoutSteal(samples, lengthS), lengthS)[3]?.length
  return `The hypervisor withheld over a quarter of a core in ${second} samples of the second quarter, and in ${last} of the last. That leaves ${compared} of each to compare.`
}

/**
 * A lack of CPU in the second quarter would hide a slowdown, and one in the last would fake one. The
 * sample at the same time of the other half goes too, so that both quarters keep the same faults.
 */
function withoutSteal(samples: readonly Sample[], lengthS: number): Sample[] {
  const turnOf = ({ atS }: Sample): number => Math.floor((atS % (lengthS / 2)) / SAMPLE_EVERY_S)
  const starved = new Set(samples.filter(lacksCpu).map(turnOf))
  return samples.filter((sample) => !starved.has(turnOf(sample)))
}

function lacksCpu(sample: Sample): boolean {
  return (valueOf(sample, 'stolenCpu') ?? 0) > 0.25
}

function byQuarter(samples: readonly Sample[], lengthS: number): Sample[][] {
  return [0, 1, 2, 3].map((quarter) =>
    samples.filter(({ atS }) => Math.floor((4 * atS) / lengthS) === quarter),
  )
}

function largestChanges(before: readonly Parts[], after: readonly Parts[]): Finding['changes'] {
  const medianOf = (samples: readonly Parts[], part: string): number =>
    median(samples.map((parts) => parts[part] ?? 0))
  return [...new Set([...before, ...after].flatMap(Object.keys))]
    .map((part) => [part, medianOf(after, part) - medianOf(before, part)] as const)
    .sort(([, a], [, b]) => Math.abs(b) - Math.abs(a))
    .slice(0, 5)
}
