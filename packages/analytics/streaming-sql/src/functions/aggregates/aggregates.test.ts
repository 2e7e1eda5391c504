import assert from 'node:assert/strict'
import { test } from 'node:test'

import { compileAggregate, evaluateAs } from '../../expressions/compile.ts'
import type { CompiledAggregate } from '../../expressions/compile.ts'
import { columnsOf, printTyped } from '../../expressions/test/evaluate.ts'
import { internalSerde } from '../../formats/internal-serde.ts'
import type { Call } from '../../syntax/expression.ts'
import { parseExpression } from '../../syntax/parse.ts'
import { readType } from '../../types/type-pattern.ts'
import type { Row, Value } from '../../types/value.ts'
import { BUILT_IN_FUNCTIONS } from '../built-in.ts'

function compile(call: string, type: string, properties = {}): CompiledAggregate {
  const columns = columnsOf(`x ${type}`)
  return compileAggregate(parseExpression(call) as Call, columns, BUILT_IN_FUNCTIONS, {
    properties,
  })
}

/** Stores the state after each row, as a query does. */
function addAll({ add, initial, stateType }: CompiledAggregate, values: Row): Value {
  const serde = internalSerde([stateType])
  const context = { topic: 'state', isKey: false, headers: [] }
  const store = (state: Value) =>
    serde.deserialize(serde.serialize([state], context)!, context)![0]!
  return values.reduce<Value>((state, value) => store(add(state, [value])), initial)
}

const CASES: [call: string, type: string, values: string, expected: string][] = [
  ['COUNT(*)', 'INT', '1, NULL, 1', 'BIGINT 3'],
  ['COUNT(x)', 'INT', '1, NULL, 1', 'BIGINT 2'],
  ['COUNT_DISTINCT(x)', 'ARRAY<INT>', 'ARRAY[1], NULL, ARRAY[2], ARRAY[1]', 'BIGINT 2'],
  ['SUM(x)', 'INT', 'NULL', 'INTEGER 0'],
  ['SUM(x)', 'BIGINT', '9007199254740991, NULL, 2', 'BIGINT 9007199254740993'],
  ['SUM(x)', 'DECIMAL(3, 1)', '0.1, 0.2', 'DECIMAL(3, 1) 0.3'],
  ['SUM_LIST(x)', 'ARRAY<DOUBLE>', 'ARRAY[1, NULL], ARRAY[2.5]', 'DOUBLE 3.5'],
  ['AVG(x)', 'INT', '2147483647, NULL, 2147483646', 'DOUBLE 2.1474836465E9'],
  ['AVG(x)', 'BIGINT', '9223372036854775807, 3, -9223372036854775807', 'DOUBLE 1.0'],
  ['AVG(x)', 'DECIMAL(2, 1)', '9.5, 9.0', 'DOUBLE 9.25'],
  ['MIN(x)', 'STRING', "'b', NULL, 'a', 'c'", 'STRING a'],
  ['MAX(x)', 'DECIMAL(3, 1)', '9.5, 10.0, NULL', 'DECIMAL(3, 1) 10.0'],
  ['STDDEV_SAMP(x)', 'BIGINT', '1000000000001, 1000000000003, 1000000000005', 'DOUBLE 4.0'],
  ['STDDEV_SAMPLE(x)', 'INT', '1, NULL, 3, 5', 'DOUBLE 2.0'],
  ['CORRELATION(x, 1 - 2 * x)', 'INT', '1, NULL, 3, 5', 'DOUBLE -1.0'],
  ['CORRELATION(x, 1)', 'INT', '1, 3', 'DOUBLE NaN'],
  ['COLLECT_LIST(x)', 'INT', '2, NULL, 2', 'ARRAY<INTEGER> [2, null, 2]'],
  ['COLLECT_SET(x)', 'DECIMAL(2, 1)', '2, NULL, 1, 2', 'ARRAY<DECIMAL(2, 1)> [2.0, null, 1.0]'],
  ['TOPK(x, 3)', 'INT', '1, 5, NULL, 2, 5, 0', 'ARRAY<INTEGER> [5, 5, 2]'],
  ['TOPKDISTINCT(x, 2)', 'INT', '1, 5, NULL, 2, 5', 'ARRAY<INTEGER> [5, 2]'],
  [
    'TOPK(LEN(x), x, 1)',
    'STRING',
    "'a', 'bb', 'cc'",
    'ARRAY<STRUCT<`sort_col` INTEGER, `col0` STRING>> [Struct{sort_col=2,col0=bb}]',
  ],
  ['HISTOGRAM(x)', 'STRING', "'a', 'b', NULL, 'a'", 'MAP<STRING, BIGINT> {a=2, b=1}'],
  ['ATTR(x)', 'INT', '4, 4', 'INTEGER 4'],
  ['ATTR(x)', 'INT', '4, 5', 'INTEGER null'],
  ['EARLIEST_BY_OFFSET(x)', 'INT', 'NULL, 1, 2', 'INTEGER 1'],
  ['EARLIEST_BY_OFFSET(x, 2, false)', 'INT', 'NULL, 1, 2', 'ARRAY<INTEGER> [null, 1]'],
  ['LATEST_BY_OFFSET(x, false)', 'INT', '1, 2, NULL', 'INTEGER null'],
  ['LATEST_BY_OFFSET(x, 2)', 'INT', '1, 2, 3, NULL', 'ARRAY<INTEGER> [2, 3]'],
]

for (const [call, type, list, expected] of CASES)
  test(`${call} of ${list}`, () => {
    const aggregate = compile(call, type)
    const { add, subtract, merge, result } = aggregate
    const array = parseExpression(`ARRAY[${list}]`)
    const values = evaluateAs(array, readType(`ARRAY<${type}>`), BUILT_IN_FUNCTIONS) as Row
    const check = (state: Value) =>
      assert.equal(printTyped(aggregate.type, result(state)), expected)
    const whole = addAll(aggregate, values)
    check(whole)
    for (let at = 0; at <= values.length; at++)
      check(merge(addAll(aggregate, values.slice(0, at)), addAll(aggregate, values.slice(at))))
    for (const value of subtract ? values : []) check(subtract!(add(whole, [value]), [value]))
    check(whole)
  })

test('sessions that merge order their values by arrival, not by time', () => {
  const aggregate = compile('LATEST_BY_OFFSET(x)', 'INT')
  const [first, second] = [addAll(aggregate, [1]), addAll(aggregate, [2])]
  assert.equal(aggregate.result(aggregate.merge(second, first)), 2)
})

test('COUNT_DISTINCT is exact for few values, and close for many in a bounded state', () => {
  const { add, initial, merge, result } = compile('COUNT_DISTINCT(x)', 'INT')
  const range = (from: number, to: number) => {
    let state = initial
    for (let value = from; value < to; value++) state = add(state, [value])
    return state
  }
  assert.equal(result(merge(range(0, 2000), range(1000, 2499))), 2499)
  const large = range(0, 100_000)
  assert.ok(Math.abs((result(large) as number) / 100_000 - 1) < 0.05)
  assert.equal((large as Buffer).length, 15_000)
  assert.deepEqual(merge(range(0, 3000), range(2000, 6000)), range(0, 6000))
})

test('collections keep to their limits', () => {
  const list = compile('COLLECT_LIST(x)', 'INT', { 'ksql.functions.collect_list.limit': '2' })
  assert.deepEqual(list.result(addAll(list, [1, 2, 3])), [1, 2])
  const { add, initial } = compile('HISTOGRAM(x)', 'STRING')
  let counts = initial
  for (let key = 0; key <= 1000; key++) counts = add(counts, [String(key)])
  const kept = add(counts, ['0']) as Map<string, number>
  assert.deepEqual([kept.size, kept.get('0')], [1000, 2])
})

test('a sum fails only while it is too large for its decimal type', () => {
  const sum = compile('SUM(CAST(x AS DECIMAL(2, 1)))', 'INT')
  assert.throws(() => sum.result(addAll(sum, [5, 5])), /10.0 does not fit into DECIMAL\(2, 1\)/)
  assert.equal(String(sum.result(addAll(sum, [5, 5, -3]))), '7.0')
})

test('settings have to be constants', () => {
  assert.throws(() => compile('TOPK(x, x)', 'INT'), /line 1:1: The argument k has to be a constant/)
  assert.throws(() => compile('LATEST_BY_OFFSET(x, 0)', 'INT'), /at least 1/)
  assert.throws(() => compile('MAX(x)', 'MAP<STRING, INT>'), /has no order/)
})
