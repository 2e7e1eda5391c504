// npm run sim -- [filter …] [--seed N] [--seeds COUNT] [--seconds LIMIT] [--jobs N] [--trace]: runs
// the scenarios of packages/*/*/{src,test,scenarios}/**/*.sim.ts and tests/simulation from seeds, N
// at a time. A failing seed is printed with the command that runs it again, and kept as a test
// (sim/kept-seeds.txt) if it is short. `--bail` stops at the first failure. `--bug NAME` plants one
// of sim/known-bugs.ts first. `--windows` gives the disks the rules of Windows.
// `--except NAME` leaves a scenario out.
import { globSync } from 'node:fs'
import { parseArgs } from 'node:util'

import type { Scenario } from '@samsa/sim'

import { root, run } from './command.ts'
import { numberOption } from './number-option.ts'
import { keepSeed, MAX_KEPT_SEED_MS } from './sim/kept-seeds.ts'
import { plantBug } from './sim/known-bugs.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string' },
    seconds: { type: 'string', default: '3600' },
    jobs: { type: 'string', default: '1' },
    stride: { type: 'string', default: '1' },
    trace: { type: 'boolean', default: false },
    bail: { type: 'boolean', default: false },
    windows: { type: 'boolean', default: false },
    bug: { type: 'string' },
    except: { type: 'string', multiple: true, default: [] },
  },
})
const firstSeed = numberOption('seed', values.seed ?? '1', 0)
const stride = numberOption('stride', values.stride, 1)
// `--seed` without a count runs only that seed.
const count = numberOption('seeds', values.seeds ?? (values.seed === undefined ? '100' : '1'), 1)
const limitMs = numberOption('seconds', values.seconds, 1) * 1000
const jobs = numberOption('jobs', values.jobs, 1)
const modeArguments = values.bug === undefined ? [] : ['--bug', values.bug]
if (values.windows) modeArguments.push('--windows')
let failures = 0
/** Of the seeds that have passed, in the scenarios that report it. */
const simulatedMs = new Map<string, number>()
if (values.bug !== undefined) plantBug(values.bug)
if (values.windows) (await import('@samsa/sim')).simulateWindows()

if (jobs > 1) await inProcesses()
else await here()

/** With N processes, each takes every Nth seed. */
async function inProcesses(): Promise<void> {
  const passed = [
    ...positionals,
    ...values.except.map((name) => `--except=${name}`),
    '--seconds',
    values.seconds,
    '--stride',
    `${jobs}`,
    ...modeArguments,
  ]
  // A signal alone would leave the workers running.
  process.once('SIGTERM', () => process.exit(143))
  if (values.trace) passed.push('--trace')
  if (values.bail) passed.push('--bail')
  const codes = await Promise.all(
    Array.from({ length: jobs }, (_, job) => {
      const seeds = Math.ceil((count - job) / jobs)
      return seeds <= 0
        ? Promise.resolve(0)
        : run(process.execPath, [
            'scripts/sim.ts',
            ...passed,
            '--seed',
            `${firstSeed + job}`,
            '--seeds',
            `${seeds}`,
          ])
    }),
  )
  if (codes.some((code) => code !== 0)) process.exitCode = 1
}

/** Seed by seed, so that a limit of time is shared by all scenarios. */
async function here(): Promise<void> {
  const files = globSync(
    ['packages/*/*/{src,test,scenarios}/**/*.sim.ts', 'tests/simulation/*.sim.ts'],
    { cwd: root },
  )
  const scenarios: (Scenario & { readonly file: string })[] = []
  for (const file of files.sort()) {
    const scenario = await load(file)
    if (scenario !== undefined && wanted(scenario, file)) scenarios.push({ ...scenario, file })
  }
  if (scenarios.length === 0)
    throw new Error(`No scenario that could be loaded matches: ${positionals.join(' ')}`)
  const spentMs = new Map(scenarios.map((scenario) => [scenario, 0]))
  const deadline = performance.now() + limitMs
  let seeds = 0
  for (; seeds < count && performance.now() < deadline; seeds += 1) {
    if (values.bail && failures > 0) break
    for (const scenario of scenarios) {
      const start = performance.now()
      await runSeed(scenario, scenario.file, firstSeed + seeds * stride)
      spentMs.set(scenario, (spentMs.get(scenario) ?? 0) + performance.now() - start)
    }
    // Long runs report their progress.
    if ((seeds + 1) % 100 === 0 && seeds + 1 < count)
      console.log(`… ${seeds + 1} seeds from ${firstSeed}, ${failures} failures`)
  }
  const times = [...spentMs]
    .map(([{ name }, ms]) => `${name} ${(ms / 1000).toFixed(1)} s${simulated(name)}`)
    .join(', ')
  console.log(`simulations: ${seeds} seeds from ${firstSeed}, ${failures} failures (${times})`)
  if (failures > 0) process.exitCode = 1
}

function simulated(name: string): string {
  const ms = simulatedMs.get(name)
  return ms === undefined ? '' : ` for ${(ms / 60_000).toFixed(1)} simulated minutes`
}

async function load(file: string): Promise<Scenario | undefined> {
  try {
    const loaded: { readonly scenario?: Scenario } = await import(root + file)
    if (loaded.scenario === undefined) throw new Error('it exports no scenario')
    return loaded.scenario
  } catch (cause) {
    failures += 1
    console.error(`${file} cannot be loaded`)
    console.error(cause)
    return undefined
  }
}

function wanted(scenario: { readonly name: string }, file: string): boolean {
  if (values.except.includes(scenario.name)) return false
  return (
    positionals.length === 0 ||
    positionals.some((filter) => scenario.name.includes(filter) || file.includes(filter))
  )
}

async function runSeed(scenario: Scenario, file: string, seed: number): Promise<void> {
  const startMs = performance.now()
  const failed = (cause: unknown): void => {
    failures += 1
    const again = [scenario.name, '--seed', seed, ...modeArguments].join(' ')
    console.error(`${scenario.name}: seed ${seed} FAILED; again: npm run sim -- ${again}`)
    console.error(cause)
    if (modeArguments.length > 0) return
    if (performance.now() - startMs > MAX_KEPT_SEED_MS)
      console.error('The seed is too slow for CI, so it is not kept.')
    else keepSeed({ file, seed, failure: String(cause).split('\n')[0] ?? '' })
  }
  // A promise of a simulated node may be rejected without a handler, which would end a real
  // process.
  process.on('unhandledRejection', failed)
  const ms = await scenario
    .run(seed, values.trace ? (line) => console.log(line) : undefined)
    .catch(failed)
  if (typeof ms === 'number')
    simulatedMs.set(scenario.name, (simulatedMs.get(scenario.name) ?? 0) + ms)
  process.off('unhandledRejection', failed)
}
