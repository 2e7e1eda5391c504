// Medians, spreads and ratios as a markdown table.
import type { Target } from '../../tests/harness/nodes.ts'
import { kafkaVersion } from '../../tests/harness/release.ts'
import type { Measures } from './session.ts'

export const median = (values: readonly number[]): number => {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1
    ? (sorted[middle] ?? Number.NaN)
    : ((sorted[middle - 1] ?? Number.NaN) + (sorted[middle] ?? Number.NaN)) / 2
}

export const figure = (value: number): string =>
  Number.isNaN(value)
    ? '-'
    : value >= 100
      ? value.toFixed(0)
      : value >= 10
        ? value.toFixed(1)
        : value.toFixed(2)

const cell = (values: readonly number[]): string => {
  if (values.length === 0) return '-'
  const [low, high] = [Math.min(...values), Math.max(...values)]
  return values.length === 1
    ? figure(low)
    : `${figure(median(values))} (${figure(low)}-${figure(high)})`
}

/**
 * What Samsa is to reach as a ratio to Apache Kafka, or as its own figure where a unit is given.
 */
const goals: readonly [RegExp, string][] = [
  [/^replay .* zstd MB/, '≥ 1.0'],
  [/^replay .* zstd CPU/, '≤ 1.0'],
  [/^replay .* MB/, '≥ 1.3'],
  [/^replay .* CPU/, '≤ 0.7'],
  [/^produce .* none MB\/s/, '≥ 1.3'],
  [/^produce .* none CPU/, '≤ 0.7'],
  [/^produce .* (lz4|zstd) MB\/s/, '≥ 1.0'],
  [/^produce .* lz4 CPU/, '≤ 1.0'],
  [/^consume .* MB\/s/, '≥ 1.0'],
  [/^consume (1|10) KiB CPU/, '≤ 0.6'],
  [/^consume .* CPU/, '≤ 1.2'],
  [/^tail .* CPU/, '≤ 1.0'],
  [/^end to end mean/, '≤ 0.7'],
  [/^end to end p99 /, '≤ 0.5'],
  [/^end to end p99\.9 /, '≤ 1.0'],
  [/^compaction CPU/, '≤ 0.7'],
  [/^compaction .*MB/, '≥ 1.0'],
  [/^start (to|with)/, '≤ 0.15'],
  [/^memory with 10,000/, '≤ 0.4'],
  [/^idle memory/, '≤ 0.25'],
  [/^idle CPU/, '≤ 0.5'],
  [/^memory at the end/, '≤ 0.4'],
  [/^list 1,000/, '≤ 0.7'],
  [/^(create|write to) 1,000/, '≤ 1.0'],
  [/group of 5[01] /, '≤ 0.77'],
  [/^\d+ groups of 5 form/, '≤ 0.77'],
  [/^rebalances .*\/s/, '≥ 1.3'],
  [/heartbeats \/s/, '≥ 1.0'],
  [/^offset commits \/s/, '≥ 1.0'],
  [/tuned/, ''],
  // No broker can do more than ten of these in a second.
  [/^transactions of 100 ms \/s/, ''],
  [/^transactions .*\/s/, '≥ 1.3'],
  [/^load of/, '≤ 1.0'],
  [/^cluster: .* MB\/s/, '≥ 1.5'],
  [/^cluster: (produce .* CPU|end to end p99 )/, '≤ 0.5'],
  [/^cluster: memory/, '≤ 0.4'],
  [/^cluster: .*,000 partitions/, '≤ 1.0'],
  [/^stall, .* killed/, '≤ 1 s'],
  [/^stall, .* stopped/, '≤ 0.3 s'],
  [/^rolling restart: failed/, '0 records'],
  [/^TLS .* MB\/s/, '≥ 1.5'],
  [/^TLS .* CPU/, '≤ 0.6'],
  [/^10,000 ACLs/, '≤ 102 %'],
  [/^SCRAM: .* p99 ms during/, '≤ 5 ms more'],
  [/^quota: rate/, '95 to 105 %'],
  [/^quota: neighbour/, '100 %'],
]

/** What one broker measured in one round. */
export interface Round {
  target: Target
  measures: Measures
}

/** The cells of each measure. A cell without a figure is `-`. */
export function compare(
  rounds: readonly Round[],
): { name: string; kafka: string; samsa: string; ratio: string }[] {
  const names = new Set(rounds.flatMap((round) => Object.keys(round.measures)))
  return Array.from(names, (name) => {
    const of = (target: Target): number[] =>
      rounds
        .filter((round) => round.target === target)
        .flatMap((round) => round.measures[name] ?? [])
    const [kafka, samsa] = [of('kafka'), of('samsa')]
    const ratio = median(samsa) / median(kafka)
    // The charts need the digits of a small ratio.
    const text = ratio > 0 && ratio < 0.1 ? ratio.toPrecision(2) : figure(ratio)
    return { name, kafka: cell(kafka), samsa: cell(samsa), ratio: text }
  })
}

export const table = (rounds: readonly Round[]): string => {
  const lines = compare(rounds).map(({ name, kafka, samsa, ratio }) => {
    const goal = goals.find(([pattern]) => pattern.test(name))?.[1] ?? ''
    return `| ${name} | ${kafka} | ${samsa} | ${ratio} | ${goal} |`
  })
  return [
    `| measure | Apache Kafka ${kafkaVersion()} | Samsa | ratio | goal |`,
    '|---|---|---|---|---|',
    ...lines,
  ].join('\n')
}
