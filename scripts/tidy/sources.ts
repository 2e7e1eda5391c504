import { globSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'

import { root } from '../command.ts'

export interface Import {
  /** As written. */
  readonly from: string
  /** The imported file's path from the root, if it is one of ours by a relative path. */
  readonly file: string | undefined
  readonly typeOnly: boolean
  readonly line: number
}

export interface Source {
  /** From the root. */
  readonly path: string
  /** `log`, or undefined outside packages/. */
  readonly package: string | undefined
  readonly text: string
  readonly lines: readonly string[]
  /** Tests, scenarios and benchmarks: not part of what a package gives to others. */
  readonly isTest: boolean
  readonly imports: readonly Import[]
}

export interface Finding {
  readonly path: string
  readonly line: number
  readonly what: string
}

/** Installed packages, and programs that are built in projects of their own. */
const NOT_OURS = /node_modules|^tests\/harness\/programs\//

export function loadSources(): Map<string, Source> {
  const patterns = [
    'packages/*/*/{src,test,scenarios}/**/*.ts',
    'packages/*/*/web/**/*.{ts,tsx}',
    'examples/**/*.ts',
    'scripts/**/*.ts',
    'tests/**/*.ts',
    'bench/src/**/*.ts',
  ]
  const paths = patterns
    .flatMap((pattern) => globSync(pattern, { cwd: root }))
    .filter((path) => !NOT_OURS.test(path))
  return new Map(
    paths.sort().map((path) => [path, parseSource(path, readFileSync(root + path, 'utf8'))]),
  )
}

const fromClause =
  /^(?:import|export)\s+(type\s+)?(\*(?:\s+as\s+\w+)?|[\w$]+\s*(?:,\s*(?:\{[^}]*\}|\*\s+as\s+\w+))?|\{[^}]*\})\s+from\s+'([^']+)'/gm
const bareImport = /^import\s+'([^']+)'/gm
const dynamicImport = /(?:\bimport|\bimport\.meta\.resolve|\bnew URL)\(\s*'([^']+)'/g

/** Reads what a formatted source imports; the formatter makes regular expressions enough. */
export function parseSource(path: string, text: string): Source {
  const lineOf = (index: number): number => text.slice(0, index).split('\n').length
  const imports: Import[] = []
  const add = (from: string, index: number, typeOnly = false): void => {
    const file = from.startsWith('.')
      ? posix.normalize(posix.join(posix.dirname(path), from))
      : undefined
    imports.push({ from, file, typeOnly, line: lineOf(index) })
  }
  for (const match of text.matchAll(fromClause)) {
    const [, type, clause = '', from = ''] = match
    const listed = /\{([^}]*)\}/.exec(clause)?.[1]
    const items = listed?.split(',').flatMap((item) => item.trim() || []) ?? []
    const listsOnlyTypes =
      clause.startsWith('{') && items.length > 0 && items.every((item) => item.startsWith('type '))
    const typeOnly = type !== undefined || listsOnlyTypes
    add(from, match.index, typeOnly)
  }
  for (const match of text.matchAll(bareImport)) add(match[1] ?? '', match.index)
  for (const match of text.matchAll(dynamicImport)) add(match[1] ?? '', match.index)
  const isTest =
    /\.(test|sim|bench)\.ts$/.test(path) ||
    /(?<!^packages(\/[^/]+)?)\/(test|testing|testdata|scenarios|simulation)\//.test(path)
  return {
    path,
    package: /^packages\/[^/]+\/([^/]+)\//.exec(path)?.[1],
    text,
    lines: text.split('\n'),
    isTest,
    imports,
  }
}

/** The code of a line, without what is commented or quoted. */
export function codeOf(line: string): string {
  if (/^\s*(\/\/|\/\*|\*)/.test(line)) return ''
  return line
    .replace(/'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`(?:[^`\\$]|\\.)*`/g, "''")
    .replace(/\s\/\/.*$/, '')
}
