import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Transcript } from './suite.ts'

const reject = (): Promise<string> => Promise.reject(new Error('rejected'))

test('a step that throws is a problem, unless its error is the result', async () => {
  const log = new Transcript(() => undefined, false)
  await log.step('broken', reject)
  await log.stepOrError('invalid', reject)
  assert.deepEqual(log.problems, ['broken: Error: rejected'])
  assert.deepEqual(
    log.steps.map(({ output }) => output),
    ['threw Error: rejected', 'threw Error: rejected'],
  )
})
