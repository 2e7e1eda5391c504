// npm run mutate -- PACKAGE-OR-SOURCE… [--sample N] [--seed N] [--jobs N] [--limit SHARE] [--pin]
//                   [--part N/PARTS]
// npm run mutate -- --rules [PACKAGE-OR-SOURCE…]
// npm run mutate -- --smoke [--strict] [--sample N]
//
// Plants small faults in the sources, one at a time, and runs the tests of their package. A fault
// is caught, survives, or crashes: a test then fails only by a TypeError, a ReferenceError or a
// file that does not load. The files on the disk never change.
//
//   --sample  takes so many faults of each package, or of smoke.json; a seed takes the same ones
//             after other changes
//   --part    takes one part of them; with the same seed, all parts together have each fault once
//   --limit   fails if a larger share survives of the faults that do not crash
//   --pin     adds caught faults to mutate/smoke.json, and removes those whose code has changed
//   --rules   plants the faults that break the invariants of the READMEs; all must be caught
//   --smoke   plants those of smoke.json; none may survive, and with --strict none may be outdated
import { hash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { parseArgs } from 'node:util'

import { root } from './command.ts'
import { examine, reexamine } from './mutate/examine.ts'
import type { Examination } from './mutate/examine.ts'
import { keyOf, generateMutants } from './mutate/mutants.ts'
import type { Mutant } from './mutate/mutants.ts'
import { parsePart } from './mutate/part.ts'
import { ruleFaults, rulesOf } from './mutate/rule-faults.ts'
import { findPinned, readPins, updatePins, writePins } from './mutate/smoke.ts'
import type { Trial } from './mutate/trial.ts'
import { numberOption } from './number-option.ts'
import { loadSources } from './tidy/sources.ts'
import type { Source } from './tidy/sources.ts'
import { packageFolder } from './workspace.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: 'string', default: 'Infinity' },
    part: { type: 'string', default: '1/1' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
    limit: { type: 'string' },
    pin: { type: 'boolean', default: false },
    rules: { type: 'boolean', default: false },
    smoke: { type: 'boolean', default: false },
    strict: { type: 'boolean', default: false },
  },
})
const limit = numberOption('limit', values.limit ?? (values.rules || values.smoke ? '0' : '1'), 0)
const sample = numberOption('sample', values.sample, 1)
const isInPart = parsePart(values.part)
const jobs = numberOption('jobs', values.jobs, 1)

/** By key, why a fault changes nothing that can be observed. These are not planted. */
const explained: Readonly<Record<string, string>> = JSON.parse(
  readFileSync(`${root}scripts/mutate/explained.json`, 'utf8'),
)
const sources = loadSources()
const interrupted = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupted.abort())

type Tally = Record<'caught' | 'survived' | 'crashed', number>
const emptyTally = (): Tally => ({ caught: 0, survived: 0, crashed: 0 })
const total = emptyTally()
const tallies = new Map<string, Tally>()
const caughtBy: Record<string, string> = {}
const problems: string[] = []
const examination: Examination = { sources, jobs, signal: interrupted.signal, report }

if (values.smoke) await reexamine(pinnedFaults(), examination)
else await examinePackages()
if (values.pin) writePins(updatePins(readPins(), caughtBy, sources))

console.log(`\nseed ${values.seed}${interrupted.signal.aborted ? ', interrupted' : ''}`)
const rows = [...tallies, ['all', total] as const].map(([name, tally]) => [
  name,
  { ...tally, '% survived': Number((100 * survivalRate(tally)).toFixed(1)) },
])
console.table(Object.fromEntries(rows))
if (survivalRate(total) > limit) problems.push(`More than ${100 * limit} % have survived`)
if (values.smoke && total.caught === 0) problems.push('No pinned fault was caught: run --pin')
if (values.rules && total.crashed > 0)
  problems.push('A fault that crashes shows nothing: change it')
for (const problem of problems) console.log(problem)
if (interrupted.signal.aborted || problems.length > 0) process.exitCode = 1

async function examinePackages(): Promise<void> {
  for (const [name = '', members] of Map.groupBy(chosenSources(), (source) => source.package)) {
    if (interrupted.signal.aborted) return
    const all = values.rules
      ? brokenRules(name).filter((fault) => members.some(({ path }) => path === fault.path))
      : members.flatMap(({ path, text }) => generateMutants(path, text))
    const faults = sampled(all.filter((fault) => explained[keyOf(fault, sources)] === undefined))
    if (faults.length === 0) continue
    console.log(`${name}: ${faults.length} of ${all.length} faults`)
    await examine(faults, examination).catch((error: unknown) => problems.push(String(error)))
  }
}

function chosenSources(): Source[] {
  const asked = values.rules && positionals.length === 0 ? ['packages'] : positionals
  const isAsked = (path: string): boolean =>
    asked.some((wanted) => path === wanted || path.startsWith(`${wanted.replace(/\/$/, '')}/`))
  const chosen = [...sources.values()].filter(
    ({ path, isTest }) => !isTest && /^packages\/[^/]+\/[^/]+\/src\//.test(path) && isAsked(path),
  )
  if (chosen.length > 0) return chosen
  console.error('name a package or a source, such as packages/server/log')
  process.exit(2)
}

function brokenRules(name: string): readonly Mutant[] {
  const folder = packageFolder(name)
  const readmes = globSync(`${folder}/{,src/*/}README.md`, { cwd: root })
  const text = readmes.map((path) => readFileSync(root + path, 'utf8')).join('\n')
  const found = ruleFaults(folder, text, rulesOf(name), sources)
  problems.push(...found.problems)
  return found.faults
}

function pinnedFaults(): Map<Mutant, string> {
  const faults = new Map<Mutant, string>()
  for (const [key, test] of Object.entries(readPins())) {
    const fault = findPinned(key, sources)
    if (fault !== undefined) faults.set(fault, test)
    else if (values.strict) problems.push(`Outdated, so run --pin for its package: ${key}`)
    else console.log(`outdated  ${key}`)
  }
  const chosen = new Set(sampled([...faults.keys()]))
  return new Map(faults.entries().filter(([fault]) => chosen.has(fault)))
}

/** Some of them, in an order that depends on the seed and on the fault alone. */
function sampled(all: readonly Mutant[]): readonly Mutant[] {
  return all
    .map((fault) => ({ fault, rank: hash('sha1', `${values.seed} ${keyOf(fault, sources)}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, sample)
    .filter((_ranked, index) => isInPart(index))
    .map(({ fault }) => fault)
}

function report(fault: Mutant, { outcome, test }: Trial): void {
  const name = sources.get(fault.path)?.package ?? ''
  const tally = tallies.get(name) ?? emptyTally()
  tallies.set(name, tally)
  const verdicts = {
    failed: 'caught',
    'timed out': 'caught',
    passed: 'survived',
    crashed: 'crashed',
  } as const
  tally[verdicts[outcome]]++
  total[verdicts[outcome]]++
  const key = keyOf(fault, sources)
  if (outcome === 'failed') caughtBy[key] = test
  else {
    // The second line is the key for explained.json.
    const verdict = outcome === 'passed' ? 'survived' : `${outcome} in ${basename(test)}`
    console.log(`${verdict}  ${fault.path}:${fault.line}  ${fault.kind}\n  ${JSON.stringify(key)}`)
  }
}

function survivalRate({ caught, survived }: Tally): number {
  return survived / Math.max(caught + survived, 1)
}
