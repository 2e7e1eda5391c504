import assert from 'node:assert/strict'
import { matchesGlob } from 'node:path'
import { test } from 'node:test'
import { EXCUSED_AT_NIGHT, namesIn, NOT_ON_KAFKA, NOT_ON_THREE } from './exclusions.ts'
import { suites } from './suites.ts'

test('each exclusion names a suite', () => {
  const names = [
    ...Object.values(NOT_ON_KAFKA),
    ...Object.values(NOT_ON_THREE),
    ...EXCUSED_AT_NIGHT,
  ].flatMap(namesIn)
  assert.deepEqual(
    names.filter((name) => !suites.some((suite) => matchesGlob(suite.name, name))),
    [],
  )
})
