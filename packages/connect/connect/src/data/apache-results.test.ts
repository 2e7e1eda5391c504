import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { runCase } from '../../test/data-cases.ts'
import { explainDifference } from '../../test/known-differences.ts'
import { computeDigest, randomCase, recordedResults } from '../../test/random-cases.ts'

test("transforms, predicates and converters give Apache Kafka's results for random cases", async () => {
  const differences: Record<string, number> = {}
  for (const [seed, expected] of readFileSync(recordedResults, 'utf8')
    .trim()
    .split(/\s/)
    .entries()) {
    const given = randomCase(seed)
    const result = await runCase(given)
    if (computeDigest(result) !== expected) {
      const reason = explainDifference(given, result)
      if (reason === undefined) assert.fail(`seed ${seed}: ${JSON.stringify({ ...given, ...result })}`)
      differences[reason] = (differences[reason] ?? 0) + 1
    }
    if ('error' in result)
      assert.match(JSON.stringify(result.error), /^{"type":"(DataError|ConfigException)"/)
  }
  // The counts keep a reason from covering more cases than it was written for.
  assert.deepEqual(differences, {})
})
