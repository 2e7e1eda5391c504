// The files that follow from the results: their page, the charts, and the pages that quote figures.
import { execFileSync, spawnSync } from 'node:child_process'
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryDir } from '../../tests/harness/artifacts.ts'
import { drawCharts } from './charts.ts'
import { readQuotingPages, withFigures } from './quotes.ts'
import { formatResults, isDue, parseResults, RESULTS_PAGE } from './results.ts'
import type { Section } from './results.ts'
import { RUNS } from './runs.ts'

/** What the figures describe, without its docs and tests. */
const PRODUCT = [
  ...['packages', 'scripts/pack', 'package-lock.json'],
  ...[':!*.md', ':!*.svg', ':!*.test.ts', ':!*.sim.ts'],
]
/** What is needed to repeat a run. */
const MEASURED = ['bench', 'tests/harness', ...PRODUCT]

function git(...args: string[]): string {
  const options = { cwd: repositoryDir, encoding: 'utf8' } as const
  return execFileSync('git', [...args, '--', ...MEASURED], options).trim()
}

/** The last commit that has changed the measured code. */
export const measuredCommit = (): string => git('log', '-1', '--format=%H').slice(0, 9)

export const hasChanges = (): boolean => git('status', '--porcelain') !== ''

/** Whether the product is the same as at that commit. It is not if the clone lacks the commit. */
export function isCurrent(commit: string): boolean {
  const args = ['diff', '--quiet', commit, 'HEAD', '--', ...PRODUCT]
  return spawnSync('git', args, { cwd: repositoryDir }).status === 0
}

export function readResults(): Section[] {
  return parseResults(readFileSync(join(repositoryDir, RESULTS_PAGE), 'utf8'))
}

/** Writes the page first, so that a quote without a figure, which throws, loses no measurement. */
export function publish(sections: readonly Section[]): void {
  const write = (path: string, text: string): void => writeFileSync(join(repositoryDir, path), text)
  write(RESULTS_PAGE, formatResults(sections, RUNS, isCurrent))
  const charts = drawCharts(readResults())
  for (const path of globSync('bench/charts/*.svg', { cwd: repositoryDir }))
    rmSync(join(repositoryDir, path))
  for (const [path, svg] of charts) write(path, svg)
  for (const [path, page] of readQuotingPages()) write(path, withFigures(page, sections))
}

/** Names the sections that are from an earlier product, with their runs and the time for those. */
export function describeStatus(): string {
  const sections = readResults()
  const due = RUNS.filter((run) => isDue(run, sections, isCurrent))
  const lines = due.map(({ name, command, minutes }) => {
    const own = sections.filter((section) => section.command === command)
    const titles = own.map(({ title }) => title).join(', ')
    const state = own[0] === undefined ? 'no section yet' : `at ${own[0].commit}: ${titles}`
    return `${name.padEnd(20)} ${String(minutes).padStart(3)} min  ${state}`
  })
  const minutes = due.reduce((sum, run) => sum + run.minutes, 0)
  const total = `${due.length} of ${RUNS.length} runs of ${RESULTS_PAGE} are older than the product.`
  const advice = due.length === 0 ? '' : ` npm run bench repeats them in about ${minutes} minutes.`
  return [...lines, total + advice].join('\n')
}
