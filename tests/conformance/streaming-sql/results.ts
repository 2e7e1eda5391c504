// Runs cases with a real schema registry, and counts their results.
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { BUILT_IN_FUNCTIONS } from '../../../packages/analytics/streaming-sql/src/functions/built-in.ts'
import type { Case } from './cases.ts'
import { runCase } from './run.ts'
import type { Failure } from './run.ts'
import { parseStatements } from './topics.ts'

export interface Result extends Case {
  readonly isRefusal: boolean
  /** Of the first run that fails. */
  readonly failure: (Failure & { readonly run: string }) | undefined
}

/** Leaves out the cases that are switched off, or call a function that only ksqlDB's tests have. */
export function selectCases(cases: readonly Case[], shipped: ReadonlySet<string>): Case[] {
  const isKnown = (name: string) => shipped.has(name) || BUILT_IN_FUNCTIONS.has(name)
  return cases.filter(
    ({ isEnabled, runs: [run] }) => isEnabled && findCalls(parseStatements(run!)).every(isKnown),
  )
}

function findCalls(node: unknown): string[] {
  if (typeof node !== 'object' || node === null) return []
  const { kind, name } = node as { kind?: string; name: string }
  return [
    ...(kind === 'call' ? [name.toUpperCase()] : []),
    ...Object.values(node).flatMap(findCalls),
  ]
}

/** Each run has a context of the registry to itself, with its own subjects and ids. */
export async function runCases(cases: readonly Case[]): Promise<Result[]> {
  const broker = await startKafka({ registry: true })
  const results: Result[] = []
  let contexts = 0
  try {
    for (const one of cases) {
      let failure: Result['failure']
      for (const run of one.runs) {
        const url = `${broker.registryUrl}/contexts/run${contexts++}`
        const found = failure ?? (await runCase(run, new SchemaRegistryClient({ url })))
        failure ??= found && { ...found, run: run.name }
      }
      results.push({ ...one, isRefusal: one.runs[0]?.expectedException !== undefined, failure })
    }
  } finally {
    await broker.close()
  }
  return results
}

export function describeFailure({ file, name, failure }: Result): string {
  return `${file}: ${name}${failure?.run ? ` (${failure.run})` : ''}`
}

/** Such as `1570 of 1583 cases with results pass (99.2 %)`. */
export function describeCount(results: readonly Result[], what: string): string {
  const passed = results.filter(({ failure }) => failure === undefined).length
  const percent = ((100 * passed) / Math.max(1, results.length)).toFixed(1)
  return `${passed} of ${results.length} ${what} pass (${percent} %)`
}
