import assert from 'node:assert/strict'
import { test } from 'node:test'
import { verdict } from './report.ts'

test('a suite that cannot run fails unless it is excused, and an excuse hides no failure', () => {
  const passed = { steps: [], problems: [], notes: [], seconds: 0 }
  const skipped = { ...passed, skipped: 'set SOURCE' }
  assert.equal(verdict(skipped, false), 'FAIL (cannot run)')
  assert.equal(verdict(skipped, true), 'excused')
  assert.equal(verdict(passed, true), 'pass')
  assert.match(verdict({ ...skipped, problems: ['wrong'] }, true), /^FAIL/)
})
