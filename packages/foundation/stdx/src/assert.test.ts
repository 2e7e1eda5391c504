import nodeAssert from 'node:assert/strict'
import { test } from 'node:test'
import { AssertionFailure, assert, present } from './assert.ts'

test('a true condition passes, and a false one throws its message', () => {
  assert(true, 'never seen')
  nodeAssert.throws(() => assert(false, 'broken'), { name: 'AssertionFailure', message: 'broken' })
})

test('a lazy message is computed only on failure', () => {
  let made = 0
  const message = (): string => `made ${++made}`
  assert(true, message)
  nodeAssert.equal(made, 0)
  nodeAssert.throws(() => assert(false, message), { message: 'made 1' })
})

test('a required value is returned, also if it is falsy', () => {
  nodeAssert.equal(present(0, 'gone'), 0)
  nodeAssert.equal(present('', 'gone'), '')
  nodeAssert.throws(() => present(undefined, 'gone'), AssertionFailure)
  nodeAssert.throws(() => present(null, () => 'gone'), { message: 'gone' })
})
