// One process of trial.ts: runs the test files that its standard input names, one after another.
import { writeSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { json } from 'node:stream/consumers'
import { afterEach, test } from 'node:test'
import { pathToFileURL } from 'node:url'

import * as fc from 'fast-check'

import { root } from '../command.ts'
import { isCrash, mentionsCrash } from './crashes.ts'
import type { TrialInput } from './trial.ts'

/** Each takes milliseconds, and a test of malformed input throws ten thousand. */
const WATCHED_EXCEPTIONS = 200

const { tests, places = [], watchedTest } = (await json(process.stdin)) as TrialInput
let passedTests = 0

/** See `REPORT_FD` in trial.ts. It writes at once, because the process may exit next. */
const report = (line: string): void => void writeSync(3, `${line}\n`)

// Each trial sees the same examples, and the first that fails is enough.
fc.configureGlobal({ seed: 1, endOnFailure: true })

// The reporter prints nothing while synchronous tests follow each other, so waiting for its report
// would run all files.
afterEach((context) => {
  if (!('passed' in context)) return
  if (!context.passed) {
    if (isCrash(Reflect.get(context, 'error'))) report('crash')
    process.exit(1)
  }
  report('passed')
  if (++passedTests === watchedTest) watchExceptions()
})

const inspector = new Session()
inspector.connect()
if (watchedTest === 0) watchExceptions()
if (places.length > 0) {
  await inspector.post('Profiler.enable')
  await inspector.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
}

for (const path of tests) {
  report(`file ${path}`)
  await import(pathToFileURL(root + path).href).catch(() => {
    report('crash')
    process.exit(1)
  })
  // Tests run in the order in which they are registered, so this one is the file's last.
  await test('the end of the file', async () => {
    if (places.length > 0) report(`reached ${JSON.stringify(await reachedPlaces())}`)
  })
}

function watchExceptions(): void {
  let exceptions = 0
  inspector.on('Debugger.paused', ({ params }) => {
    if (mentionsCrash(String(Reflect.get(params.data ?? {}, 'description')))) report('crash')
    if (++exceptions === WATCHED_EXCEPTIONS)
      void inspector.post('Debugger.setPauseOnExceptions', { state: 'none' })
  })
  void inspector.post('Debugger.enable')
  void inspector.post('Debugger.setPauseOnExceptions', { state: 'all' })
}

/**
 * The indexes of the places that were executed since the last call. V8 lists a range before those
 * within it.
 */
async function reachedPlaces(): Promise<number[]> {
  const { result } = await inspector.post('Profiler.takePreciseCoverage')
  const rangesOf = new Map(
    result.map(({ url, functions }) => [url, functions.flatMap(({ ranges }) => ranges)]),
  )
  return places.flatMap(({ path, start }, index) => {
    const innermost = rangesOf
      .get(pathToFileURL(root + path).href)
      ?.findLast((range) => range.startOffset <= start && start < range.endOffset)
    return (innermost?.count ?? 0) > 0 ? [index] : []
  })
}
