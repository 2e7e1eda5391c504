// Runs ksqlDB's tests in `.sql` files with the runner of `samsa sql test`:
//
//   KSQLDB_SOURCE=checkout node tests/conformance/streaming-sql/main.ts --scripts
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { SchemaRegistryClient } from '@samsa/serde'
import { runSqlTests } from '@samsa/streaming-sql'
import { startKafka } from '@samsa/testing'
import { splitStatements } from '../../../packages/analytics/streaming-sql/src/syntax/split.ts'
import type { Result } from './results.ts'

const RESOURCES = 'ksqldb-functional-tests/src/test/resources'
const EXPECTATION = /^--@expected\..*/gm

/** Our errors have other words. So a test that expects one must get it, but not too early. */
export async function runScripts(checkout: string): Promise<Result[]> {
  const folder = join(checkout, RESOURCES)
  const broker = await startKafka({ registry: true })
  const results: Result[] = []
  let contexts = 0
  const options = {
    readScript: (path: string) => readFileSync(join(folder, path), 'utf8'),
    createRegistry: () =>
      new SchemaRegistryClient({ url: `${broker.registryUrl}/contexts/test${contexts++}` }),
  }
  try {
    for (const path of globSync(join(folder, 'sql-tests/**/*.sql')).sort()) {
      const [, ...tests] = readFileSync(path, 'utf8').split(/^(?=--@test:)/m)
      for (const written of tests) {
        const text = written.replaceAll(EXPECTATION, '')
        const [outcome] = await runSqlTests(text, options)
        if (outcome === undefined) continue
        const isRefusal = text !== written
        const failure = judge(text, isRefusal, outcome.error)
        const about = {
          file: basename(path),
          name: outcome.name,
          isEnabled: true,
          runs: [{ name: '', statements: [text] }],
        }
        results.push({ ...about, isRefusal, failure })
      }
    }
  } finally {
    await broker.close()
  }
  return results
}

function judge(text: string, isRefusal: boolean, error: string | undefined): Result['failure'] {
  if (error === undefined) {
    return isRefusal ? { kind: 'accepted', detail: 'ksqlDB refuses it', run: '' } : undefined
  }
  // The wrong statement is the last one, or else one of the assertions at the end.
  const pieces = splitStatements(text)
  const lastRun = pieces.findLastIndex((piece) => !/^ASSERT/i.test(piece.text))
  const isOfLast =
    Number(/\d+/.exec(error)) >= ((pieces[lastRun + 1] ?? pieces[lastRun])?.at.line ?? 0)
  return isRefusal && isOfLast ? undefined : { kind: 'statement', detail: error, run: '' }
}
