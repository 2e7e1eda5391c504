// Reads the cases in a checkout of ksqlDB, and the tutorials that have the same form of records.
// Nothing of them is in this repository, since ksqlDB's licence is not an open one.
import { existsSync, globSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** A number of a case, with all its digits. */
export class Digits {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/** A key or a value. It is JSON for every format. */
export type Spec = null | boolean | string | Digits | Spec[] | { [name: string]: Spec }

export interface CaseRecord {
  readonly topic: string
  readonly key?: Spec
  readonly value: Spec
  readonly timestamp?: number
  readonly window?: { readonly start: number; readonly end: number; readonly type: string }
  readonly headers?: readonly { readonly KEY: string; readonly VALUE: string | null }[]
}

type Part = 'key' | 'value'

export interface CaseReference {
  readonly name: string
  readonly format: string
  readonly schema: unknown
}

export type CaseTopic = {
  readonly name: string
  readonly partitions?: number
  readonly replicas?: number
} & Partial<
  Record<`${Part}Format`, string> &
    Record<`${Part}Schema`, unknown> &
    Record<`${Part}SchemaId`, number> &
    Record<`${Part}SchemaReferences`, readonly CaseReference[]>
>

export interface ExpectedFormat {
  readonly format?: string
  readonly features?: readonly string[]
  readonly properties?: Readonly<Record<string, string>>
  readonly windowType?: string
  readonly windowSize?: number | null
}

export interface ExpectedSource {
  readonly name: string
  readonly type: string
  readonly schema?: string
  readonly keyFormat?: ExpectedFormat
  readonly valueFormat?: string
  readonly keyFeatures?: readonly string[]
  readonly valueFeatures?: readonly string[]
  readonly isSource?: boolean
}

export type ExpectedTopic = { readonly name: string; readonly partitions?: number } & Partial<
  Record<`${Part}Format`, ExpectedFormat> & Record<`${Part}Schema`, unknown>
>

/** One run: a case with one of its formats and one of its configurations. */
export interface Run {
  readonly name: string
  readonly statements: readonly string[]
  readonly inputs?: readonly CaseRecord[]
  readonly outputs?: readonly CaseRecord[]
  readonly topics?: readonly CaseTopic[]
  readonly properties?: Readonly<Record<string, string | number | boolean | undefined>>
  readonly expectedException?: { readonly message?: string }
  readonly post?: {
    readonly sources?: readonly ExpectedSource[]
    readonly topics?: { readonly blacklist?: string; readonly topics?: readonly ExpectedTopic[] }
  }
}

/** It passes if all its runs do. */
export interface Case {
  readonly file: string
  readonly name: string
  readonly isEnabled: boolean
  readonly runs: readonly Run[]
}

export type WrittenCase = Run & { enabled?: boolean; format?: string[]; config?: string[] }

/** The numbers in the keys and values of records keep their digits. Comments are allowed. */
export function readJson(path: string): unknown {
  const text = readFileSync(path, 'utf8').replaceAll(
    /("[^"\\]*(?:\\.[^"\\]*)*")|\/\/.*|\/\*[^]*?\*\//g,
    '$1',
  )
  const keepDigits = (_name: string, value: unknown, { source = '' } = {}) =>
    typeof value === 'number' ? new Digits(source) : value
  return withPlainNumbers(JSON.parse(text, keepDigits))
}

function withPlainNumbers(node: unknown): unknown {
  if (node instanceof Digits) return Number(node.text)
  if (Array.isArray(node)) return node.map(withPlainNumbers)
  if (typeof node !== 'object' || node === null) return node
  const isPayload = (name: string) => 'topic' in node && (name === 'key' || name === 'value')
  return Object.fromEntries(
    Object.entries(node).map(([name, member]) => [
      name,
      isPayload(name) ? member : withPlainNumbers(member),
    ]),
  )
}

export function printSpec(spec: Spec): string {
  if (spec instanceof Digits) return spec.text
  if (Array.isArray(spec)) return `[${spec.map(printSpec).join()}]`
  if (typeof spec !== 'object' || spec === null) return JSON.stringify(spec)
  const members = Object.entries(spec).map(
    ([name, member]) => `${JSON.stringify(name)}:${printSpec(member)}`,
  )
  return `{${members.join()}}`
}

const CASES = 'ksqldb-functional-tests/src/test/resources/query-validation-tests'

export const hasCases = (checkout: string): boolean => existsSync(join(checkout, CASES))

export function readCases(checkout: string, isWanted = (_file: string) => true): Case[] {
  const paths = globSync(join(checkout, CASES, '**/*.json')).sort()
  return paths.flatMap((path) => {
    const file = basename(path, '.json')
    if (!isWanted(file)) return []
    return (readJson(path) as { tests: WrittenCase[] }).tests.map((test) => ({
      file,
      name: test.name,
      isEnabled: test.enabled !== false,
      runs: expand(test),
    }))
  })
}

export function expand(test: WrittenCase): Run[] {
  return (test.format ?? [undefined]).flatMap((format) =>
    (test.config ?? [undefined]).map((config) => ({
      ...test,
      name: [format, config].filter((part) => part !== undefined).join(', '),
      statements: test.statements.map((sql) => sql.replaceAll('{FORMAT}', format ?? '')),
      properties: Object.fromEntries(
        Object.entries(test.properties ?? {}).map(([name, value]) => [
          name,
          value === '{CONFIG}' ? config : value,
        ]),
      ),
    })),
  )
}

/** The names of the functions that ksqlDB ships, in upper case. Its tests have more. */
export function shippedFunctions(checkout: string): Set<string> {
  const paths = globSync(join(checkout, 'ksqldb-engine/src/main/**/function/**/*.java'))
  const declaration = /@Ud[at]?fDescription\s*\([^@]*?\bname\s*=\s*"(\w+)"/
  return new Set(
    paths.flatMap((path) => declaration.exec(readFileSync(path, 'utf8'))?.[1]?.toUpperCase() ?? []),
  )
}

/** The tutorials of confluentinc/kafka-tutorials that have an input and an expected output. */
export function readTutorials(checkout: string): Case[] {
  const outputs = globSync(join(checkout, '_includes/tutorials/*/*/code/test/output.json')).sort()
  return outputs.flatMap((output) => {
    const [input, sql] = ['input.json', '../src/statements.sql'].map((name) =>
      join(dirname(output), name),
    ) as [string, string]
    if (!existsSync(input) || !existsSync(sql)) return []
    const [file = '', name = ''] = output.split(/[\\/]/).slice(-5)
    const records = { ...(readJson(input) as object), ...(readJson(output) as object) }
    const run = { name: '', statements: [readFileSync(sql, 'utf8')], ...records }
    return { file, name, isEnabled: true, runs: [run] }
  })
}
