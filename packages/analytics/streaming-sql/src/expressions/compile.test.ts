import assert from 'node:assert/strict'
import { test } from 'node:test'

import { messageOf } from '@samsa/stdx'

import { BUILT_IN_FUNCTIONS } from '../functions/built-in.ts'
import { SqlError } from '../sql-error.ts'
import { parseExpression } from '../syntax/parse.ts'
import { printExpression } from '../syntax/print.ts'
import { readType } from '../types/type-pattern.ts'
import { compileCondition, compileExpression, evaluateAs } from './compile.ts'
import type { CompileOptions } from './compile.ts'
import { columnsOf, printTyped } from './test/evaluate.ts'
import { convertTimeLiterals } from './time-literals.ts'

const COLUMNS = columnsOf(`i INT, big BIGINT, d DOUBLE, s STRING, items ARRAY<INT>,
  place STRUCT<city STRING, \`zip\` INT>, no_i INT, no_s STRING, no_b BOOLEAN`)
const ROW = [7, 2n ** 62n, 0.5, 'x', [1, null, 3], ['Oslo', 150], null, null, null]

function compileText(text: string, options?: CompileOptions) {
  return compileExpression(parseExpression(text), COLUMNS, BUILT_IN_FUNCTIONS, options)
}

function outcome(text: string): string {
  try {
    const { type, evaluate } = compileText(text)
    return printTyped(type, evaluate(ROW))
  } catch (error) {
    return `${error instanceof SqlError ? 'rejected' : 'fails'}: ${messageOf(error)}`
  }
}

/** Each line is an expression, `==>`, and its outcome. `…` stands for any text. */
function check(name: string, table: string): void {
  test(name, () => {
    for (const line of table.trim().split('\n')) {
      const [text = '', expected = ''] = line.trim().split(' ==> ')
      const actual = outcome(text)
      const isPartial = expected.includes('…')
      if (isPartial && expected.split('…').every((part) => actual.includes(part))) continue
      assert.equal(`${text} ==> ${actual}`, line.trim())
    }
  })
}

check(
  'integers divide towards zero and wrap',
  `i / 2 ==> INTEGER 3
  -i / 2 ==> INTEGER -3
  -i % 4 ==> INTEGER -3
  2147483647 + i ==> INTEGER -2147483642
  65536 * 65536 ==> INTEGER 0
  CAST(-1 / i AS DOUBLE) ==> DOUBLE 0.0
  big + i ==> BIGINT 4611686018427387911
  big * 2 ==> BIGINT -9223372036854775808
  9007199254740991 + 2 ==> BIGINT 9007199254740993
  3000000001 * 3000000001 ==> BIGINT 9000000006000000001
  big / 1024 = 4503599627370496 ==> BOOLEAN true
  big % 10 ==> BIGINT 4
  i / 0 ==> fails: Division by zero
  big % 0 ==> fails: Division by zero
  d / 0 ==> DOUBLE Infinity
  i + no_i ==> INTEGER null
  s + 'y' ==> STRING xy
  s + 1 ==> rejected: line 1:…+ needs two numbers, but has STRING and INTEGER.
  i + NULL ==> rejected: …needs two numbers
  -s ==> rejected: …needs a number`,
)

check(
  'decimals are exact, and their types have room for the result',
  `0.1 + 0.2 ==> DECIMAL(3, 1) 0.3
  i - 7.25 ==> DECIMAL(13, 2) -0.25
  1.5 * 0.25 ==> DECIMAL(6, 3) 0.375
  2.0 / 3.0 ==> DECIMAL(8, 6) 0.666667
  -7.5 % 2 ==> DECIMAL(2, 1) -1.5
  big + 0.5 ==> DECIMAL(21, 1) 4611686018427387904.5
  d + 0.25 ==> DOUBLE 0.75
  1.0 / 0 ==> fails: Division by zero`,
)

check(
  'comparisons with NULL are false, and logic has three values',
  `i > 6.99 AND i = 7.00 AND i <> d AND big > i ==> BOOLEAN true
  big + 1 > big ==> BOOLEAN true
  no_i = no_i OR no_i <> 1 OR no_i BETWEEN 1 AND 2 OR no_i IN (1, NULL) ==> BOOLEAN false
  NOT (no_i > 1) ==> BOOLEAN true
  no_i IS DISTINCT FROM i AND no_i IS NOT DISTINCT FROM NULL ==> BOOLEAN true
  i IS DISTINCT FROM 7.0 ==> BOOLEAN false
  no_b AND false ==> BOOLEAN false
  no_b AND true ==> BOOLEAN null
  no_b OR true ==> BOOLEAN true
  false OR NOT no_b ==> BOOLEAN null
  i = 0 AND 1 / 0 = 1 ==> BOOLEAN false
  i BETWEEN 7 AND 7.5 AND s BETWEEN 'a' AND 'x' ==> BOOLEAN true
  items = ARRAY[1.0, NULL, 3] AND MAP('a' := 1, 'b' := 2) = MAP('b' := 2, 'a' := 1) ==> BOOLEAN true
  CAST('2026-03-01' AS DATE) < CAST('2026-03-01T00:01' AS TIMESTAMP) ==> BOOLEAN true
  CAST('09:30' AS TIME) > '09' ==> BOOLEAN true
  CAST('2026' AS DATE) > '2026-02-30' ==> rejected: …'2026-02-30' is not a date
  i = NULL ==> rejected: …Write IS NULL
  i = '7' ==> rejected: …INTEGER cannot be compared with STRING
  items < items ==> rejected: …has no order
  i AND true ==> rejected: …Expected a condition, but this is INTEGER`,
)

check(
  'the first item of a list decides its type, and literals adapt',
  `ARRAY[1, '2', NULL, big] ==> ARRAY<BIGINT> [1, 2, null, 4611686018427387904]
  ARRAY[1, '2.5'] ==> ARRAY<DECIMAL(11, 1)> [1.0, 2.5]
  ARRAY[s, 1.50, true] ==> ARRAY<STRING> [x, 1.50, true]
  ARRAY[true, 'n'] ==> ARRAY<BOOLEAN> [true, false]
  ARRAY[STRUCT(a := 1), STRUCT(b := s, a := '2')] ==> …[Struct{A=1}, Struct{A=2,B=x}]
  i IN (1, '7') AND d IN (0.5) AND i IN (no_i, i) AND 7.0 IN (i) ==> BOOLEAN true
  items IN (ARRAY['1', NULL, '3']) ==> BOOLEAN true
  i NOT IN (1, 2) ==> BOOLEAN true
  i IN (1, 'one') ==> rejected: line 1:10: This is STRING, but those before are INTEGER…
  ARRAY[s, i] ==> rejected: …This is INTEGER
  ARRAY[NULL] ==> rejected: …not known in full
  CAST(ARRAY[] AS ARRAY<INT>) ==> ARRAY<INTEGER> []`,
)

check(
  'CASE takes the first branch that is true',
  `CASE WHEN no_b THEN 1 WHEN i > 1 THEN 2.5 ELSE 1 / 0 END ==> DECIMAL(11, 1) 2.5
  CASE WHEN i < 1 THEN s END ==> STRING null
  CASE i + 1 WHEN 7 THEN 'a' WHEN 8 THEN 'b' ELSE NULL END ==> STRING b
  CASE no_i WHEN no_i THEN 1 ELSE 2 END ==> INTEGER 2
  CASE WHEN true THEN 1 ELSE s END ==> rejected: line 1:28: …are INTEGER and STRING`,
)

check(
  'LIKE matches the whole text',
  `'a.c' LIKE 'a.c' AND 'abcbd' LIKE 'a%b_' AND '' LIKE '%%' AND '' LIKE '' ==> BOOLEAN true
  'abc' LIKE 'a.c' OR 'aba' LIKE 'ab%ba' OR 'ab' LIKE 'a' OR 'ba' LIKE 'a%' ==> BOOLEAN false
  '😀' LIKE '_' AND 'axb' LIKE '%' || s || '%' ==> BOOLEAN true
  '5%!' LIKE '5!%!!' ESCAPE '!' AND '55' NOT LIKE '5!%' ESCAPE '!' ==> BOOLEAN true
  no_s LIKE '%' ==> BOOLEAN null
  LPAD('', 50000, 'a') LIKE '%a%a%a%a%a%a%a%a%a%a%a%a%b' ==> BOOLEAN false
  s LIKE 'a!' ESCAPE '!' ==> rejected: …ends with its escape character
  i LIKE '7' ==> rejected: …Write CAST(`,
)

check(
  'arrays, maps and structs are read',
  `ARRAY[items[1], items[-1]] ==> ARRAY<INTEGER> [1, 3]
  COALESCE(items[0], items[4], items[-4], items[no_i]) ==> INTEGER null
  MAP(s := i, 'x' := 8)['x'] ==> INTEGER 8
  MAP(1.5 := 'a', 2.5 := 'b')[2.5] ==> STRING b
  place->city ==> STRING Oslo
  place->zip ==> rejected: …Did you mean \`zip\`?
  place->street ==> rejected: …Its fields are: CITY, zip.
  place['city'] ==> rejected: …Read a field with ->.
  itemz ==> rejected: line 1:1: There is no column ITEMZ. Did you mean ITEMS?`,
)

check(
  'CAST',
  `CAST(-2.9 AS INT) ==> INTEGER -2
  CAST(4294967297 AS INT) ==> INTEGER 1
  CAST(1E30 AS BIGINT) ==> BIGINT 9223372036854775807
  CAST(-1E30 AS INT) ==> INTEGER -2147483648
  CAST(-1.005 AS DECIMAL(3, 2)) ==> DECIMAL(3, 2) -1.01
  CAST(9.999 AS DECIMAL(3, 2)) ==> fails: 9.999 does not fit into DECIMAL(3, 2).
  CAST(' 9223372036854775807 ' AS BIGINT) ==> BIGINT 9223372036854775807
  CAST('2147483648' AS INT) ==> fails: '2147483648' is not an INTEGER.
  CAST('0x10' AS DOUBLE) ==> fails: '0x10' is not a DOUBLE.
  CAST('1e999999999' AS DECIMAL(3, 1)) ==> fails: …at most
  CAST(ARRAY[1E7, 1E0, 1E-4] AS STRING) ==> STRING [1.0E7, 1.0, 1.0E-4]
  CAST('2026-01-31T01:02-0130' AS TIMESTAMP) ==> TIMESTAMP 2026-01-31T02:32:00.000
  CAST(CAST('1969-12-31T23:59:58' AS TIMESTAMP) AS DATE) ==> DATE 1969-12-31
  CAST(CAST('1969-12-31T23:59:58' AS TIMESTAMP) AS TIME) ==> TIME 23:59:58
  CAST('24:00' AS TIME) ==> fails: …is not a time
  CAST(place AS STRUCT<\`zip\` STRING, more INT>) ==> …Struct{zip=150}
  CAST(s AS ARRAY<INT>) ==> rejected: …STRING cannot be converted to ARRAY<INTEGER>.`,
)

check(
  'a call takes the signature that needs the least conversion',
  `ABS(-i) ==> INTEGER 7
  ABS(-1.50) ==> DECIMAL(3, 2) 1.50
  SQRT(i + 2) ==> DOUBLE 3.0
  ABS(no_i) ==> INTEGER null
  COALESCE(no_i, NULL, big) ==> BIGINT 4611686018427387904
  TRANSFORM(items, i => COALESCE(i, 0) * d) ==> ARRAY<DOUBLE> [0.5, 0.0, 1.5]
  TRANSFORM(items, x => x + 1) ==> fails: A lambda has calculated with NULL…
  TRANSFORM(ARRAY[1, 2], x => TRANSFORM(ARRAY[10], y => x + y + i)) ==> …[[18], [19]]
  REDUCE(ARRAY[1, 2], big, (total, x) => x) ==> BIGINT 2
  REDUCE(items, 0, (total, x) => total + big) ==> rejected: …Expected INTEGER, but this is BIGINT
  FILTER(items, x => x) ==> rejected: …BOOLEAN
  FILTER(items, (x, y) => true) ==> rejected: …a lambda with 2 parameters
  COALESCE(i, s) ==> rejected: …does not take (INTEGER, STRING)
  1 + SQRT(s) ==> rejected: line 1:5: SQRT does not take (STRING). It takes (…
  SUBSTRNG(s, 1) ==> rejected: …Did you mean SUBSTRING?
  ABS(SUM(i)) ==> rejected: line 1:5: SUM is an aggregate…`,
)

test('constant parts are computed once, but not random ones', () => {
  assert.equal(compileText("LEN('ab' || 'c') * 2").constant, 6)
  assert.equal(compileText('RANDOM() * 2').constant, undefined)
  assert.equal(compileText('RANDOM() BETWEEN 0 AND 1').constant, undefined)
})

test('with a report, only the part that fails becomes NULL', () => {
  const reported: string[] = []
  const report = (error: unknown) => void reported.push(messageOf(error))
  const { evaluate } = compileText('ARRAY[i / 0, COALESCE(CAST(s AS INT), 5)]', { report })
  assert.deepEqual(evaluate(ROW), [null, 5])
  assert.deepEqual(reported, ['Division by zero', "'x' is not an INTEGER."])
})

test('the work of a lambda is limited for each row, not for all together', () => {
  const report = () => {}
  const padAll = (count: number) =>
    compileText(`TRANSFORM(GENERATE_SERIES(1, ${count}), x => LEN(LPAD(s, 100000, s)))`, { report })
  assert.throws(() => padAll(1000).evaluate(ROW), /A lambda has handled over/)
  const { evaluate } = padAll(60)
  assert.deepEqual(evaluate(ROW), evaluate(ROW))
})

test('a condition that is NULL is not met', () => {
  assert.equal(compileCondition(parseExpression('no_b'), COLUMNS, BUILT_IN_FUNCTIONS)(ROW), false)
})

test('an inserted value has to fit its column without rounding', () => {
  const insert = (text: string, typeText: string) => {
    const type = readType(typeText)
    return printTyped(type, evaluateAs(parseExpression(text), type, BUILT_IN_FUNCTIONS))
  }
  assert.equal(insert('1.500', 'DECIMAL(2, 1)'), 'DECIMAL(2, 1) 1.5')
  assert.match(insert('STRUCT(b := ARRAY[])', 'STRUCT<a INT, b ARRAY<INT>>'), /Struct\{B=\[]}/)
  assert.throws(() => insert('1.55', 'DECIMAL(2, 1)'), /line 1:1: 1.55 does not fit/)
  assert.throws(() => insert('3000000000', 'INT'), SqlError)
  assert.throws(() => insert('STRUCT(c := 1)', 'STRUCT<a INT>'), SqlError)
})

test('strings that are compared with the time of a row or window become milliseconds', () => {
  const convert = (text: string) => printExpression(convertTimeLiterals(parseExpression(text)))
  assert.equal(
    convert("'1970-01-02' < a.ROWTIME AND WINDOWEND BETWEEN '1970' AND 5 AND s = '1970'"),
    convert("86400000 < a.ROWTIME AND WINDOWEND BETWEEN 0 AND 5 AND s = '1970'"),
  )
  assert.throws(() => convert("ROWTIME > 'today'"), /line 1:11: 'today' is not a timestamp/)
})
