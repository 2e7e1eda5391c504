// npm run example -- NAME: starts what the example needs, runs its scenario and checks the result.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

import { exampleNames } from './runner/names.ts'
import { Stage } from './runner/stage.ts'
import type { Scenario } from './runner/stage.ts'

/** They run a job in a JVM, and have no scenario. */
const JOBS = ['flink', 'spark', 'hdfs']
/** They load an emulator, and have none either. */
const WAREHOUSES = ['snowflake', 'bigquery', 'redshift']

const USAGE = `npm run example -- NAME [options]

  --bootstrap-server HOST:PORT  use this cluster instead of an embedded broker
  --kill                        kill each program with SIGKILL once after each of its steps
  --kill-more                   also when it takes a step again
  --stay                        leave everything running until Enter is pressed
  --reset                       first delete the topics that an interrupted run has left

NAME is one of ${exampleNames.join(', ')}.
With only the first option, it can also be ${JOBS.join(', ')}, which need Java and Maven,
or ${WAREHOUSES.join(', ')}, which need micromamba.`

function readArguments() {
  const flag = { type: 'boolean', default: false } as const
  const options = {
    'bootstrap-server': { type: 'string' },
    kill: flag,
    'kill-more': flag,
    stay: flag,
    reset: flag,
  } as const
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true })
    const [name = ''] = positionals
    if (positionals.length === 1 && [...exampleNames, ...JOBS, ...WAREHOUSES].includes(name))
      return { name, ...values }
    if (positionals.length > 0) console.error(`There is no example "${positionals.join(' ')}".\n`)
  } catch (error) {
    console.error(`${String(error)}\n`)
  }
  console.error(USAGE)
  return process.exit(2)
}

async function playScenario(args: ReturnType<typeof readArguments>): Promise<void> {
  const folder = join(import.meta.dirname, args.name)
  const { scenario }: { scenario: Scenario } = await import(
    pathToFileURL(join(folder, 'scenario.ts')).href
  )
  await using stage = new Stage(folder, scenario, args['kill-more'] ? 2 : Number(args.kill))
  await stage.prepare(args['bootstrap-server'], args.reset)
  await scenario.play(stage)
  if (args.stay) await stage.stay()
  await stage.finish()
}

const args = readArguments()
try {
  // A job reads the command line itself.
  if (JOBS.includes(args.name)) await import(`./${args.name}/run.ts`)
  else if (WAREHOUSES.includes(args.name))
    await (await import('./runner/warehouse.ts')).runWarehouse(args.name)
  else await playScenario(args)
  console.log(`${args.name} ended right`)
} catch (error) {
  console.error(error instanceof SuppressedError ? error.suppressed : error)
  process.exit(1)
}
