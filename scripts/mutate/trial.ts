import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'

import { compileCache, root } from '../command.ts'
import { hasHooksAtTop, needsOwnProcess } from '../test-isolation.ts'
import type { Source } from '../tidy/sources.ts'
import { isPortableTest } from '../workspace.ts'
import type { Mutant } from './mutants.ts'

const SAMPLE_MS = 200
/**
 * The process writes lines there: `file PATH`, `reached JSON`, `crash`, and `passed` after a test.
 */
const REPORT_FD = 3

export type Fault = Pick<Mutant, 'path' | 'start' | 'end' | 'after'>

/** The input of a trial's process. */
export interface TrialInput {
  readonly tests: readonly string[]
  readonly fault?: Fault | undefined
  /** Places in the sources whose coverage is reported. */
  readonly places?: readonly Pick<Mutant, 'path' | 'start'>[]
  /** After so many tests have passed, the debugger looks at each exception. */
  readonly watchedTest?: number
}

export interface Trial {
  /**
   * `crashed`: a test file could not be loaded, or the test that failed met a TypeError or a
   * ReferenceError.
   */
  readonly outcome: 'passed' | 'failed' | 'timed out' | 'crashed'
  /** The test file that ran last. */
  readonly test: string
  /** How many of its tests have passed. */
  readonly passedTests: number
  /** How long each test file took. */
  readonly tookMs: ReadonlyMap<string, number>
  /** By test file: the indexes of the `places` that it has executed. */
  readonly reached: ReadonlyMap<string, ReadonlySet<number>>
}

const NO_TRIAL: Trial = {
  outcome: 'passed',
  test: '',
  passedTests: 0,
  tookMs: new Map(),
  reached: new Map(),
}

/**
 * The test files of a source's package that import it, nearest first: directly, or through other
 * files or packages, such as the client that `@samsa/testing` hands out.
 */
export function findTests(path: string, sources: ReadonlyMap<string, Source>): string[] {
  const importers = new Map<string, string[]>()
  for (const source of sources.values()) {
    if (source.package === undefined) continue
    for (const { from, file = entryOf(from), typeOnly } of source.imports) {
      if (file !== undefined && !typeOnly)
        importers.set(file, [...(importers.get(file) ?? []), source.path])
    }
  }
  const home = sources.get(path)?.package
  const reached = new Set([path])
  // Iteration over a set includes items added meanwhile, so the nearest importers come first.
  for (const file of reached)
    for (const importer of importers.get(file) ?? []) reached.add(importer)
  return [...reached].filter((file) => isPortableTest(file) && sources.get(file)?.package === home)
}

/** The file behind a name such as `@samsa/client/toolkit`, from the root. */
function entryOf(specifier: string): string | undefined {
  if (!specifier.startsWith('@samsa/')) return undefined
  return relative(root, fileURLToPath(import.meta.resolve(specifier)))
}

/** Runs test files in their order, until one fails or takes longer than `limitMs` allows. */
export async function runTests(
  input: TrialInput,
  limitMs: (test: string) => number,
  signal?: AbortSignal,
): Promise<Trial> {
  let trial = NO_TRIAL
  for (const tests of splitIntoProcesses(input.tests)) {
    if (trial.outcome !== 'passed' || signal?.aborted) break
    const last = await runProcess({ ...input, tests }, limitMs, signal)
    const tookMs = new Map([...trial.tookMs, ...last.tookMs])
    trial = { ...last, tookMs, reached: new Map([...trial.reached, ...last.reached]) }
  }
  if (trial.outcome === 'passed' || trial.outcome === 'crashed' || signal?.aborted) return trial
  // The code under test can catch a TypeError, and respond with the status 500 or never. Only the
  // debugger sees that. It makes tests several times slower, so it watches only the one that failed.
  const watched = { ...input, tests: [trial.test], watchedTest: trial.passedTests }
  const { outcome } = await runProcess(watched, limitMs, signal)
  return outcome === 'crashed' ? { ...trial, outcome } : trial
}

/** Neighbours share a process if both may. */
function splitIntoProcesses(tests: readonly string[]): string[][] {
  const processes: string[][] = []
  const runsAlone = (test: string): boolean => needsOwnProcess(test) || hasHooksAtTop(test)
  for (const test of tests) {
    const last = processes.at(-1)
    if (last === undefined || [...last, test].some(runsAlone)) processes.push([test])
    else last.push(test)
  }
  return processes
}

function runProcess(
  input: TrialInput,
  limitMs: (test: string) => number,
  signal?: AbortSignal,
): Promise<Trial> {
  const env: NodeJS.ProcessEnv = { ...process.env, NODE_COMPILE_CACHE: compileCache }
  // Set where we ourselves run under Node's test runner; the child would then report in the
  // runner's own format.
  delete env['NODE_TEST_CONTEXT']
  const program = new URL('./trial-process.ts', import.meta.url).pathname
  // A fault may fill the memory. With one collector thread, the process does not sleep while others
  // wait for a core.
  const args = ['--max-old-space-size=2048', '--single-threaded-gc', '--test-reporter=tap']
  // Code that Maglev has compiled no longer counts its calls.
  if (input.places !== undefined) args.push('--no-maglev')
  if (input.fault !== undefined) args.push('--import', preloadUrl(input.fault))
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [...args, program], {
      cwd: root,
      env,
      stdio: ['pipe', 'pipe', 'ignore', 'pipe'],
    })
    // A process that is killed early does not read its input.
    child.stdin?.on('error', () => {}).end(JSON.stringify(input))
    const tookMs = new Map<string, number>()
    let outcome: Trial['outcome'] | undefined
    let running = ''
    let passedTests = 0
    const reached = new Map<string, ReadonlySet<number>>()
    const clock = new ProcessClock(child.pid)
    let since = clock.nowMs()
    const end = (how: Trial['outcome']): void => {
      outcome ??= how
      child.kill('SIGKILL')
    }
    const next = (test: string): void => {
      const now = clock.nowMs()
      if (running !== '') tookMs.set(running, now - since)
      since = now
      running = test
    }
    const watch = setInterval(() => {
      clock.sample()
      if (running !== '' && clock.nowMs() - since > limitMs(running)) end('timed out')
    }, SAMPLE_MS)
    let hasCrashed = false
    const linesOf = (fd: number) => createInterface(child.stdio[fd] as Readable)
    linesOf(REPORT_FD).on('line', (line) => {
      if (line === 'passed' && outcome === undefined) passedTests++
      if (line.startsWith('file ')) {
        next(line.slice(5))
        passedTests = 0
      } else if (line.startsWith('reached '))
        reached.set(running, new Set(JSON.parse(line.slice(8))))
      else if (outcome === undefined || line === 'crash') hasCrashed = line === 'crash'
    })
    // Only the runner's report has a hook that failed.
    linesOf(1).on('line', (line) => {
      if (/^\s*not ok /.test(line)) end('failed')
    })
    const abort = (): void => end('failed')
    signal?.addEventListener('abort', abort, { once: true })
    child.on('close', (code) => {
      signal?.removeEventListener('abort', abort)
      clearInterval(watch)
      const test = running
      next('')
      outcome ??= code === 0 ? 'passed' : 'failed'
      if (outcome !== 'passed' && hasCrashed) outcome = 'crashed'
      resolve({ outcome, test, passedTests, tookMs, reached })
    })
  })
}

/** For `node --import`. */
function preloadUrl({ path, start, end, after }: Fault): string {
  const url = new URL('./preload.ts', import.meta.url)
  url.searchParams.set('fault', JSON.stringify({ path, start, end, after }))
  return url.href
}

/**
 * The time that a process has run or slept, without its waits for a core. Otherwise a busy machine
 * would count survivors as timeouts. Sleep is sampled, because Linux reports a wait for a core only
 * after it has ended.
 */
class ProcessClock {
  readonly #pid: number | undefined
  #ranMs = 0
  #sleptMs = 0

  constructor(pid: number | undefined) {
    this.#pid = pid
  }

  /** Call it every `SAMPLE_MS`. Without `/proc` all time counts as sleep. */
  sample(): void {
    if (!/\) [RD] /.test(this.#read('stat'))) this.#sleptMs += SAMPLE_MS
  }

  nowMs(): number {
    this.#ranMs = Math.max(this.#ranMs, Number(this.#read('schedstat').split(' ')[0]) / 1e6)
    return this.#ranMs + this.#sleptMs
  }

  #read(name: string): string {
    try {
      return readFileSync(`/proc/${this.#pid}/${name}`, 'utf8')
    } catch {
      // The process has ended, or this is not Linux.
      return ''
    }
  }
}
