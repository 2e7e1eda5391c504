// The sources of `tests/harness/programs/nestjs` as projects of their own, before and after
// docs/develop/nestjs-migration.md, with the packed archive and TypeScript's compiler.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { programsDir, repositoryDir } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'

export interface Variant {
  readonly nest: 11 | 12
  readonly type: 'module' | 'commonjs'
}

export interface Projects {
  /** The folders with the compiled programs. */
  readonly before: string
  readonly after: string
  /** The sources that the page has changed. */
  readonly changed: readonly string[]
}

const NEST = {
  11: ['@nestjs/common@11.2.14', '@nestjs/core@11.2.14', '@nestjs/microservices@11.2.12'],
  12: ['@nestjs/common@12.7.2', '@nestjs/core@12.7.0', '@nestjs/microservices@12.6.3'],
}
const OTHERS = [
  'kafkajs@2.2.4',
  'reflect-metadata@0.2.2',
  'rxjs@7.8.2',
  'typescript@5.9.3',
  '@types/node@26.6.13',
]
const compilerOptions = {
  target: 'es2023',
  module: 'nodenext',
  strict: true,
  skipLibCheck: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  outDir: 'built',
}
/** This file needs our package, so it is added after the migration. */
const WORKER = 'worker.ts'
const sources = join(programsDir, 'nestjs')

let root: string | undefined
let packed: Promise<void> | undefined
const built = new Map<string, Promise<Projects>>()

/** They are built once for both targets. */
export function prepareProjects(variant: Variant): Promise<Projects> {
  const name = `${variant.nest}-${variant.type}`
  const projects = built.get(name) ?? build(name, variant)
  built.set(name, projects)
  return projects
}

function createRoot(): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-nestjs-'))
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }))
  return folder
}

async function build(name: string, variant: Variant): Promise<Projects> {
  const folder = (root ??= createRoot())
  const [before, after] = [join(folder, `${name}-before`), join(folder, `${name}-after`)]
  await create(folder, before, after, variant)
  const textOf = (project: string, file: string): string =>
    readFileSync(join(project, file), 'utf8')
  const changed = readdirSync(before).filter(
    (file) => file.endsWith('.ts') && textOf(before, file) !== textOf(after, file),
  )
  return { before: join(before, 'built'), after: join(after, 'built'), changed }
}

async function create(
  folder: string,
  before: string,
  after: string,
  { nest, type }: Variant,
): Promise<void> {
  packed ??= shell(
    repositoryDir,
    `'${process.execPath}' scripts/pack.ts --out '${folder}/archives' nestjs`,
  )
  cpSync(sources, before, { recursive: true, filter: (path) => !path.endsWith(WORKER) })
  writeFileSync(join(before, 'package.json'), JSON.stringify({ private: true, type }))
  writeFileSync(join(before, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
  await Promise.all([
    packed,
    shell(before, `npm install --save-exact ${[...NEST[nest], ...OTHERS].join(' ')} && npx tsc`),
  ])
  await shell(folder, `cp -a '${before}' '${after}' && cp archives/*.tgz '${after}'`)
  await migrate(after, nest)
  cpSync(join(sources, WORKER), join(after, WORKER))
  await shell(after, 'npx tsc --noEmitOnError')
}

/**
 * Runs the commands of the page's numbered steps and applies their diffs, each of which begins with
 * the name of its file.
 */
async function migrate(project: string, nest: number): Promise<void> {
  for (const step of readFileSync(
    join(repositoryDir, 'docs/develop/nestjs-migration.md'),
    'utf8',
  ).split(/^## /m)) {
    if (!/^\d/.test(step) || Number(/^\d\. On NestJS (\d+)/.exec(step)?.[1] ?? nest) !== nest)
      continue
    for (const [, language, block = ''] of step.matchAll(/^```(sh|diff)\n([\s\S]*?)^```/gm)) {
      if (language === 'sh') {
        await shell(project, block)
        continue
      }
      const [title = '', ...lines] = block.split('\n')
      const without = (mark: string): string =>
        lines.flatMap((line) => (line.startsWith(mark) ? [] : [line.slice(1)])).join('\n')
      const path = join(project, title.replace(' // ', ''))
      const text = readFileSync(path, 'utf8')
      if (!text.includes(without('+')))
        throw new Error(`the diff of the page does not apply to ${path}`)
      writeFileSync(path, text.replace(without('+'), without('-')))
    }
  }
}

async function shell(cwd: string, command: string): Promise<void> {
  const env = {
    ...process.env,
    npm_config_audit: 'false',
    npm_config_fund: 'false',
    npm_config_prefer_offline: 'true',
    npm_config_min_release_age: undefined,
  }
  await mustRun('sh', ['-ec', command], { cwd, env, timeoutMs: 900_000 })
}
