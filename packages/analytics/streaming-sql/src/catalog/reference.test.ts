import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { RESERVED_WORDS } from '../syntax/keywords.ts'
import { WITH_PROPERTIES } from './with-clause.ts'

const path = new URL('../../../../../docs/reference/sql-statements.md', import.meta.url)

test('the reference has all properties, and exactly the reserved words', () => {
  const page = readFileSync(path, 'utf8')
  const words = new Set(page.match(/\w+/g))
  const properties = Object.values(WITH_PROPERTIES).flat()
  assert.deepEqual(
    properties.filter((name) => !words.has(name)),
    [],
  )
  assert.deepEqual(page.match(/^> .*/gm)?.join('').match(/\w+/g), [...RESERVED_WORDS])
})
