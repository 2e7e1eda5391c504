import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { messageOf } from '@samsa/stdx'

import { compileTableFunction } from '../../expressions/compile.ts'
import { evaluateText } from '../../expressions/test/evaluate.ts'
import { SqlError } from '../../sql-error.ts'
import { parseExpression } from '../../syntax/parse.ts'
import { BUILT_IN_FUNCTIONS, builtInFunctions } from '../built-in.ts'

const cases = readFileSync(new URL('../../../testdata/functions.txt', import.meta.url), 'utf8')

function outcomeOf(expression: string, expected: string): string {
  try {
    return evaluateText(expression)
  } catch (error) {
    const part = expected.replace(/^\w+ /, '')
    const message = messageOf(error).includes(part) ? part : messageOf(error)
    return `${error instanceof SqlError ? 'rejects' : 'fails'} ${message}`
  }
}

for (const section of cases.split(/^# /m).slice(1)) {
  const [title = '', ...lines] = section.trim().split('\n')
  test(title, () => {
    const outcomes = lines.map((line) => {
      const [expression = '', expected = ''] = line.split(' --> ')
      return `${expression} --> ${outcomeOf(expression, expected)}`
    })
    assert.deepEqual(outcomes, lines)
  })
}

test('the time and random values come from the ports', () => {
  const functions = builtInFunctions({
    clock: { nowMs: () => 3 * 86_400_000 - 1 },
    random: { bytes: (length) => new Uint8Array(length), below: (bound) => bound - 1 },
  })
  assert.deepEqual(
    ['UNIX_TIMESTAMP()', 'UNIX_DATE()', 'RANDOM()', 'UUID()'].map((call) =>
      evaluateText(call, functions),
    ),
    [
      'BIGINT 259199999',
      'INTEGER 2',
      'DOUBLE 0.9999999999999999',
      'STRING 00000000-0000-4000-8000-000000000000',
    ],
  )
})

test('table functions make rows, but not too many', () => {
  function rowsOf(text: string) {
    const call = parseExpression(text) as Parameters<typeof compileTableFunction>[0]
    return compileTableFunction(call, [], BUILT_IN_FUNCTIONS).evaluate([])
  }
  assert.deepEqual(rowsOf('EXPLODE(ARRAY[1, NULL])'), [1, null])
  assert.deepEqual(rowsOf('EXPLODE(CAST(NULL AS ARRAY<INT>))'), [])
  assert.equal(
    JSON.stringify(rowsOf('CUBE_EXPLODE(ARRAY[1, NULL, 2])')),
    '[[null,null,null],[null,null,2],[1,null,null],[1,null,2]]',
  )
  assert.throws(() => rowsOf('CUBE_EXPLODE(GENERATE_SERIES(1, 17))'), /at most 16 items/)
})
