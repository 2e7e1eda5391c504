import assert from 'node:assert/strict'
import { DatabaseSync } from 'node:sqlite'
import { test } from 'node:test'

import { tableWith } from '../../test/memory-database.ts'
import { textType } from '../types/scalars.ts'
import { selectStatement } from './sql.ts'
import type { Dialect } from './sql.ts'

test('a chunk has exactly the rows between two compound keys that pass its filter', () => {
  using database = new DatabaseSync(':memory:')
  database.exec(`ATTACH ':memory:' AS db; CREATE TABLE db.t AS WITH d(n) AS (VALUES ('1'), ('0'))
    SELECT x.n AS a, y.n AS b, z.n AS c FROM d x, d y, d z`)
  const table = tableWith('t', { a: textType(), b: textType(), c: textType() })
  const selection = { table, columns: [0], orderBy: [0, 1, 2], filter: "b = '1' OR c = '1'" }
  const keys = ['001', '010', '011', '101', '110', '111']
  for (const comparesRows of [true, false]) {
    const dialect: Dialect = {
      comparesRows,
      quote: String,
      literal: (text) => `'${text}'`,
      output: ({ name }) => name,
    }
    const select = (more: object): string[] =>
      database
        .prepare(selectStatement(dialect, { ...selection, ...more }))
        .all()
        .map((row) => Object.values(row).join(''))
    assert.deepEqual(select({ descending: true, limit: 1 }), ['111'])
    for (const after of keys)
      for (const upTo of keys)
        assert.deepEqual(
          select({ after: after.split(''), upTo: upTo.split('') }),
          keys.filter((key) => key > after && key <= upTo),
        )
  }
})
