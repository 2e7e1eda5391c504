import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { test } from 'node:test'
import type { Reading } from '@samsa/connect'
import { openDatabaseSide } from '@samsa/connect-jdbc'
import { createNodeWorld } from '@samsa/node-runtime'
import { comparePairs } from './comparison.ts'
import { Planner } from './plan.ts'
import type { VerifyRequest } from './request.ts'
import { canonical } from './values.ts'

interface Scene extends Partial<Pick<VerifyRequest, 'keys' | 'maxDifferences'>> {
  readonly source: string
  readonly copy: string
  /** Changes the databases during each pause. */
  readonly meanwhile?: (nowMs: number) => { readonly source?: string; readonly copy?: string }
}

/** Returns the differences of the only table. */
async function compare({ source, copy, meanwhile, ...more }: Scene): Promise<string[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-verify-'))
  const execute = (statements: object): void => {
    for (const [name, sql] of Object.entries(statements)) {
      using database = new DatabaseSync(join(folder.path, name))
      database.exec(`PRAGMA synchronous = off; ${sql}`)
    }
  }
  execute({ source, copy })
  const access = { user: null, password: null, isOwn: true, world: createNodeWorld() }
  const open = (name: string) =>
    openDatabaseSide({ ...access, url: `jdbc:sqlite:${join(folder.path, name)}` })
  await using original = await open('source')
  await using copied = await open('copy')
  let nowMs = 0
  const request: VerifyRequest = {
    source: original,
    copy: copied,
    pipeline: undefined,
    tables: [],
    keys: [],
    ignoredColumns: [],
    rangeRows: 2,
    waitMs: 1000,
    maxDifferences: 100,
    nowMs: () => nowMs,
    async sleep(ms) {
      nowMs += ms
      execute(meanwhile?.(nowMs) ?? {})
    },
    progress() {},
    ...more,
  }
  const pairs = await new Planner(request).plan()
  await comparePairs(request, pairs)
  const { differences, isComplete } = pairs[0]!.result
  const lines = differences.map(({ key, kind, columns }) =>
    [...Object.values(key ?? {}), kind, ...columns].join(' '),
  )
  return isComplete ? lines : [...lines, 'more']
}

const rows = (values: string, columns = 'id INT PRIMARY KEY, a, b'): string =>
  `CREATE TABLE t (${columns}); INSERT INTO t VALUES ${values}`

test('a difference is found at each position in the ranges, whatever the collations', async () => {
  const keys = ['a', 'B', 'c', 'D', 'e']
  const table = (names: string[], collation: string): string =>
    rows(names.map((name) => `(1, '${name}')`).join(), `n, k ${collation}, PRIMARY KEY (n, k)`)
  for (const key of keys) {
    const others = keys.filter((other) => other !== key)
    const [whole, less] = [table(keys, 'COLLATE NOCASE'), table(others, '')]
    assert.deepEqual(await compare({ source: whole, copy: less }), [`1 ${key} missing`])
    assert.deepEqual(await compare({ source: less, copy: whole }), [`1 ${key} extra`])
  }
  const cased = { source: table(['a'], 'COLLATE NOCASE'), copy: table(['A'], 'COLLATE NOCASE') }
  assert.deepEqual(await compare(cased), ['1 a missing', '1 A extra'])
})

test('the key of a CHAR column is found in a column of text, with or without padding', async () => {
  const source = rows("('a  '), ('b  '), ('c  ')", 'k CHAR(3) PRIMARY KEY')
  const copy = rows("('a  '), ('b')", 'k TEXT PRIMARY KEY')
  const differences = await compare({ source, copy })
  assert.deepEqual(
    differences.filter((line) => line.endsWith('missing')),
    ['c   missing'],
  )
})

test('a row that arrives during the wait is no difference', async () => {
  const scene = {
    source: rows('(1, 1, 1), (2, 2, 2), (3, 3, 3)'),
    copy: rows('(1, 0, 0), (4, 4, 4)'),
  }
  const copy = 'REPLACE INTO t VALUES (1, 1, 1), (2, 2, 0); DELETE FROM t WHERE id = 4'
  const meanwhile = (nowMs: number) => (nowMs > 500 ? { copy } : {})
  assert.deepEqual(await compare({ ...scene, meanwhile }), ['2 different b', '3 missing'])
})

test('a row that keeps changing is undecided, unless a column stays wrong', async () => {
  const scene = { source: rows('(1, 1, 1), (2, 1, 1)'), copy: rows('(1, 0, 1), (2, 0, 0)') }
  const meanwhile = () => ({ source: 'UPDATE t SET a = a + 1' })
  assert.deepEqual(await compare({ ...scene, meanwhile }), ['2 different b', '1 changing'])
})

test('rows without a key, repeated keys, missing columns and missing tables count', async () => {
  const keyless = (values: string): string => rows(values, 'id, a')
  const source = keyless('(1, 1), (2, 2), (2, 2), (NULL, 3)')
  assert.deepEqual(
    await compare({ source, copy: keyless('(NULL, 3), (2, 2), (1, 1), (2, 2)') }),
    [],
  )
  const swapped = keyless('(1, 2), (2, 1), (2, 2), (NULL, 3)')
  assert.deepEqual(await compare({ source, copy: swapped }), ['different'])
  const copy = keyless('(1, 1), (2, 2), (NULL, 4)')
  assert.deepEqual(await compare({ source, copy, keys: ['t=id'] }), ['2 duplicate', 'different a'])
  const three = rows('(1, 1, NULL), (2, 2, 2), (3, 3, 3)')
  const narrow = rows('(1, 1), (2, 2), (3, 3)', 'id, a')
  assert.deepEqual(await compare({ source: three, copy: narrow }), [
    '2 different b',
    '3 different b',
  ])
  const none = { source: three, copy: 'CREATE TABLE u (x)', maxDifferences: 2 }
  assert.deepEqual(await compare(none), ['1 missing', '2 missing', 'more'])
})

test('spellings of one value are equal, and close values are not', () => {
  const examples: Record<string, [value: string, same: string, other: string]> = {
    'number with digits': ['9007199254740993.10', '9.0071992547409931e15', '9007199254740992.1'],
    number: ['100', '100.0', '10'],
    'number for a boolean': ['t', '1', 'f'],
    float32: ['1.1', '1.100000023841858', '1.1000001'],
    float64: ['9.999999999999999e+22', '1e+23', '9.999999999999997e+22'],
    'number that is none': ['NaN', 'NaN', '0'],
    bits: ['0101', '101', '1010'],
    char: ['a   ', 'a', ' a'],
    text: ['007', '007', '7'],
    'timestamp for a date': [
      '2024-01-10',
      '2024-01-10T00:00:00.000Z',
      '2024-01-10 00:00:00.000001',
    ],
    'timestamp with time zone': [
      '2024-01-10 01:00:10.5+00',
      '2024-01-10 01:00:10.500000',
      '2024-01-10 01:00:10.05',
    ],
    'time with time zone': ['01:00:00+02', '01:00:00.000+02:00', '01:00:00Z'],
    interval: ['1 year -2 days -03:04:05.6', 'P1Y0M-2DT-3H-4M-5.6S', '1 year -51:04:05.6'],
    'json with numbers': [
      '{"a": 1.0, "b": [12345678901234567890]}',
      '{"b":[12345678901234567890],"a":1}',
      '{"a":1,"b":[12345678901234567891]}',
    ],
    json: ['[1, null]', '[1,null]', '["1e0", "null"]'],
    shape: ['[(1e+20,2),(3,4)]', '[100000000000000000000,2,3,4]', '((1e+20,2),(3,4))'],
    'text[]': ['[["(1,2)", null]]', '{{"(1,2)",NULL}}', '{{"(1,2)","NULL"}}'],
    'bytes[]': ['["\\\\x00ff", null]', '["AP8=", null]', '["AP8=", ""]'],
  }
  for (const [type, values] of Object.entries(examples)) {
    const family = /\w+/.exec(type)![0]
    const reading = (
      type.endsWith('[]') ? { family: 'json', items: family } : { family }
    ) as Reading
    const [value, same, other] = values.map((text) => canonical(text, reading))
    assert.equal(value, same, type)
    assert.notEqual(value, other, type)
  }
})
