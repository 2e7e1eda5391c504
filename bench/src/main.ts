// npm run bench                          runs every benchmark, and draws the charts
// npm run bench -- --list                lists them
// npm run bench -- NAME [ARGUMENTS]      runs one
// npm run bench -- --rows … | --quick    short for `npm run bench -- brokers …`
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { repositoryDir } from '../../tests/harness/artifacts.ts'
import { listBenchmarks } from './benchmarks.ts'
import type { Benchmark } from './benchmarks.ts'
import { writeCharts } from './charts.ts'

const benchmarks = listBenchmarks()

function find(name: string): Benchmark {
  const benchmark = benchmarks.find((candidate) => candidate.name === name)
  if (benchmark) return benchmark
  console.error(`There is no benchmark "${name}". npm run bench -- --list shows them.`)
  process.exit(2)
}

/** Returns the exit code. */
async function run({ file }: Benchmark, args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [file, ...args], { cwd: repositoryDir, stdio: 'inherit' })
  const stop = (): never => {
    child.kill()
    process.exit(130)
  }
  process.once('SIGTERM', stop)
  await once(child, 'exit')
  process.off('SIGTERM', stop)
  return child.exitCode ?? 1
}

/** A benchmark that fails does not stop the others. */
async function runAll(selected: readonly Benchmark[]): Promise<number> {
  const failed: string[] = []
  for (const benchmark of selected) {
    for (const args of benchmark.runs) {
      const title = [benchmark.name, ...args].join(' ')
      console.log(`\n## ${title}\n`)
      if ((await run(benchmark, args)) !== 0) failed.push(title)
    }
  }
  writeCharts()
  if (failed.length > 0) console.error(`These benchmarks failed: ${failed.join(', ')}`)
  return failed.length > 0 ? 1 : 0
}

async function dispatch([first, ...rest]: readonly string[]): Promise<number> {
  if (first === undefined) return await runAll(benchmarks)
  if (first === '--list') {
    for (const { name, file } of benchmarks) console.log(`${name.padEnd(22)} ${file}`)
    console.log('\nEach file begins with its arguments. The groups and rows of brokers are:\n')
  }
  if (first.startsWith('--')) return await run(find('brokers'), [first, ...rest])
  return rest.length === 0 ? await runAll([find(first)]) : await run(find(first), rest)
}

process.exitCode = await dispatch(process.argv.slice(2))
