import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'

import { repositoryDir } from '../../tests/harness/artifacts.ts'
import { drawCharts } from './charts.ts'
import { readResults } from './publication.ts'
import { readQuotingPages, withFigures } from './quotes.ts'
import { formatResults, isDue, parseResults, withOutput } from './results.ts'
import { RUNS } from './runs.ts'

const REFRESH = 'Run npm run bench -- --refresh'
const runs = ['a.ts', 'b.ts --hot'].map((command) => ({ name: '', command, minutes: 1, smoke: '' }))
const stamp = (command: string, commit: string) => ({ command, commit, date: '2026-01-02' })
const isNew = (commit: string): boolean => commit === 'new'
const table = (title: string, cell: string): string =>
  `## ${title}\n\n| measure | Kafka 4 | Samsa |\n|---|---|---|\n| MB/s | 7 | ${cell} |\n\n`
const earlier = withOutput(
  withOutput([], table('Hot reads', '1,200 (900-1,300)'), stamp('b.ts --hot', 'old')),
  table('Writes', '2') + table('Gone', '3'),
  stamp('a.ts', 'old'),
)

test('a run replaces all its sections, and the others are marked and stay due', () => {
  const sections = withOutput(earlier, table('Writes', '5'), stamp('a.ts', 'new'))
  const page = formatResults(sections, runs, isNew)
  assert.deepEqual(page.match(/^## .*|.* at \w+, .*/gm), [
    '## Writes',
    '`node a.ts` at new, 2026-01-02.',
    '## Hot reads',
    '**From an earlier commit.** `node b.ts --hot` at old, 2026-01-02.',
  ])
  assert.deepEqual(parseResults(page), sections.toReversed())
  assert.deepEqual(
    runs.map((run) => isDue(run, sections, isNew)),
    [false, true],
  )
})

test('a run without a table, and a section without a stamp, are errors', () => {
  assert.throws(() => withOutput(earlier, '', stamp('a.ts', 'new')), /a.ts has printed no table/)
  assert.throws(() => parseResults(table('By hand', '1')), /"By hand" lacks its command/)
})

test('a quote gets the figure of its cell, and is an error if there is none', () => {
  const quote = (text: string, title: string): string =>
    `[${text}](../bench/results.md#hot-reads "${title}")`
  assert.equal(
    withFigures(`${quote('9', 'MB/s; Samsa')} and ${quote('9', 'MB/s; Kafka')}`, earlier),
    `${quote('1,200', 'MB/s; Samsa')} and ${quote('7', 'MB/s; Kafka')}`,
  )
  for (const title of ['GB/s; Samsa', 'MB/s; Java'])
    assert.throws(() => withFigures(quote('9', title), earlier), /no figure/)
})

test('each published section is from a run, and has a title of its own', () => {
  const sections = readResults()
  const commands = new Set(RUNS.map(({ command }) => command))
  for (const { command } of sections) assert.ok(commands.has(command), command)
  for (const command of commands)
    assert.ok(existsSync(join(repositoryDir, command.replace(/ .*/, ''))), command)
  assert.equal(new Set(sections.map(({ title }) => title)).size, sections.length)
})

test('the charts and the other pages show the published figures', () => {
  const [sections, pages] = [readResults(), readQuotingPages()]
  assert.ok(pages.size > 0)
  for (const [path, page] of pages)
    assert.equal(page, withFigures(page, sections), `${path} is outdated. ${REFRESH}`)
  const charts = drawCharts(sections)
  for (const [path, svg] of charts)
    assert.equal(readFileSync(join(repositoryDir, path), 'utf8'), svg, REFRESH)
  assert.equal(globSync('bench/charts/*', { cwd: repositoryDir }).length, charts.size, REFRESH)
})
