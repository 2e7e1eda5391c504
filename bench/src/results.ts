// bench/results.md. Each section has the table of one run, below a line that says where it is from.
// So the page is also the record of which runs are due.
import type { Run } from './runs.ts'

export const RESULTS_PAGE = 'bench/results.md'

export interface Stamp {
  /** As in `Run`. */
  readonly command: string
  /** The last one that had changed the measured code. */
  readonly commit: string
  readonly date: string
}

export interface Section extends Stamp {
  readonly title: string
  readonly body: string
}

const INTRODUCTION = `# Benchmark results

\`npm run bench\` writes this page. [The benchmarks](README.md) have the method. A figure is a
median, with its range in parentheses. The ratio is Samsa's figure divided by the other. In the
charts, a bar to the right means that Samsa is better by that factor. All have the same scale.

All settings have their defaults, except those below a table and those that place a program on one
machine: addresses, folders, credentials, and the replicas of internal topics.
`
const EARLIER = '**From an earlier commit.** '
const SECTION = /^(.*)\n\n(?:\*\*.*\*\* )?`node (.*)` at (\w+), ([\d-]+)\.\n\n(?:!.*\n\n)?([^]*)/

export function parseResults(page: string): Section[] {
  const [, ...texts] = page.split(/^## /m)
  return texts.map((text) => {
    const [, title, command = '', commit = '', date = '', body = ''] = SECTION.exec(text) ?? []
    if (title === undefined)
      throw new Error(`The section "${text.split('\n')[0]}" lacks its command, commit and date`)
    return { title, command, commit, date, body: body.trim() }
  })
}

/** Follows the order of the runs, and marks the sections whose commit is not current. */
export function formatResults(
  sections: readonly Section[],
  runs: readonly Run[],
  isCurrent: (commit: string) => boolean,
): string {
  const texts = runs
    .flatMap((run) => sections.filter(({ command }) => command === run.command))
    .map(({ title, command, commit, date, body }) => {
      const stamp = `${isCurrent(commit) ? '' : EARLIER}\`node ${command}\` at ${commit}, ${date}.`
      const chart = hasChart({ body }) ? `![${title}](charts/${toSlug(title)}.svg)\n\n` : ''
      return `## ${title}\n\n${stamp}\n\n${chart}${body}\n`
    })
  return [INTRODUCTION, ...texts].join('\n')
}

/** Replaces all sections of a command with those that `printTable` has written in its new run. */
export function withOutput(sections: readonly Section[], output: string, stamp: Stamp): Section[] {
  const [, ...texts] = output.split(/^## /m)
  if (texts.length === 0) throw new Error(`${stamp.command} has printed no table`)
  const measured = texts.map((text) => {
    const [title = '', ...lines] = text.split('\n')
    return { ...stamp, title, body: lines.join('\n').trim() }
  })
  return [...sections.filter(({ command }) => command !== stamp.command), ...measured]
}

export function isDue(
  run: Run,
  sections: readonly Section[],
  isCurrent: (commit: string) => boolean,
): boolean {
  return !sections.some(({ command, commit }) => command === run.command && isCurrent(commit))
}

/** The cells of a section's table, beginning with its head. */
export function parseTable({ body }: Pick<Section, 'body'>): string[][] {
  const lines = body.split('\n').filter((line) => line.startsWith('| '))
  return lines.map((line) => line.slice(1, -1).split('|')).map((row) => row.map((s) => s.trim()))
}

export function hasChart(section: Pick<Section, 'body'>): boolean {
  return parseTable(section)[0]?.at(-1) === 'better'
}

/** The anchor of a section, and the name of its chart. */
export function toSlug(title: string): string {
  return title.toLowerCase().replaceAll(' ', '-')
}
