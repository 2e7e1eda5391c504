import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readRecorded, runCase } from './java-cases.ts'

for (const [operation, rows] of Map.groupBy(readRecorded(), ([first]) => first))
  test(`${operation} gives the recorded results of Java`, () => {
    for (const row of rows) assert.equal(runCase(row.slice(0, -1)), row.at(-1), JSON.stringify(row))
  })
