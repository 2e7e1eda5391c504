// The list of benchmarks. A program of this folder is on it if its first comment has its command,
// and a `*.bench.ts` of a package always is.
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { repositoryDir } from '../../tests/harness/artifacts.ts'

export interface Benchmark {
  readonly name: string
  /** The path from the root of the repository. */
  readonly file: string
  /** The arguments of each run that belongs to a run of all benchmarks. */
  readonly runs: readonly (readonly string[])[]
}

/** The benchmarks that need arguments, or have more than one workload. */
const RUNS: Record<string, string[][]> = {
  analytics: [['sql'], ['export']],
  // A build against itself shows the noise of the machine.
  builds: [['.']],
  'tiered-storage': [[], ['--hot']],
}

function statesItsCommand(file: string): boolean {
  const source = readFileSync(join(repositoryDir, file), 'utf8')
  const comment = /^(\/\/.*\n)*/.exec(source)?.[0].replaceAll('\n//', '') ?? ''
  const commands = [`node ${file}`, `npm run bench:${basename(file, '.ts')}`]
  return commands.some((command) => comment.includes(command))
}

export function listBenchmarks(): Benchmark[] {
  const find = (pattern: string): string[] =>
    globSync(pattern, { cwd: repositoryDir })
      .map((file) => file.replaceAll('\\', '/'))
      .sort()
  const programs = find('bench/src/*.ts').filter(statesItsCommand)
  const files = new Set([...programs, ...find('{packages/*/*,bench}/src/**/*.bench.ts')])
  return Array.from(files, (file) => {
    const name = basename(file).replace(/(\.bench)?\.ts$/, '')
    return { name, file, runs: RUNS[name] ?? [[]] }
  })
}
