// Writes the figures of a run into bench/results.md. That page decides which measures are
// published, in which table, and whether more is better.
import { readFileSync, writeFileSync } from 'node:fs'
import { RESULTS_PAGE, writeCharts } from './charts.ts'
import { compare } from './table.ts'
import type { Round } from './table.ts'

/**
 * The page with new figures in those rows of the sections that the rounds have measured on both
 * brokers. The rows omit a prefix such as `cluster: `. Throws if the page lacks a section.
 */
export function withFigures(
  page: string,
  sections: readonly string[],
  rounds: readonly Round[],
): string {
  const lines = page.split('\n')
  const missing = sections.find((section) => !lines.includes(`## ${section}`))
  if (missing !== undefined) throw new Error(`results.md has no section "${missing}"`)
  const figures = new Map(
    compare(rounds).map((row) => [row.name.replace(/^(cluster|all cores): /, ''), row]),
  )
  let section = ''
  const updated = lines.map((line) => {
    if (line.startsWith('## ')) section = line.slice(3)
    const [, label = '', better] = /^\| (.*?) \|.*\|([^|]*)\|$/.exec(line) ?? []
    const row = sections.includes(section) ? figures.get(label) : undefined
    if (row === undefined || [row.kafka, row.samsa].includes('-')) return line
    return `| ${label} | ${row.kafka} | ${row.samsa} | ${row.ratio} |${better}|`
  })
  return updated.join('\n')
}

/** Updates these sections of results.md and draws the charts, unless `KAFKA_LIBS` is set. */
export function publish(sections: readonly string[], rounds: readonly Round[]): void {
  // The page is about the default release of Apache Kafka.
  if (process.env['KAFKA_LIBS']) return
  writeFileSync(RESULTS_PAGE, withFigures(readFileSync(RESULTS_PAGE, 'utf8'), sections, rounds))
  writeCharts()
  console.error(`Updated bench/results.md and the charts: ${sections.join(', ')}`)
}
