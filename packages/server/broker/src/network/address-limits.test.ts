import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AddressLimits } from './address-limits.ts'

test('overrides apply to the address of a host name, and to every form of an address', () => {
  const asked = new Map<string, (addresses: readonly string[]) => void>()
  const warned: unknown[] = []
  const limits = new AddressLimits(
    { lookUp: (host, found) => void asked.set(host, found) },
    { warn: (_message, fields) => void warned.push(fields) },
  )
  const overrides = { app: 1, unknown: 2, localhost: 3, '0:0:0:0:0:0:0:1': 4 }
  const set = (byHost: Record<string, number>): void => limits.set(new Map(Object.entries(byHost)))
  set(overrides)
  assert.deepEqual([...asked.keys()], ['app', 'unknown'])
  asked.get('app')?.(['fd00::7', '10.0.0.7'])
  asked.get('unknown')?.([])
  assert.deepEqual(
    ['10.0.0.7', '127.0.0.1', '::1', '10.0.0.8'].map((address) => limits.get(address)),
    [1, 3, 4, undefined],
  )
  assert.deepEqual(warned, [{ host: 'unknown' }])

  asked.clear()
  set(overrides)
  assert.equal(asked.size, 0)
  set({ app: 5 })
  assert.equal(limits.get('10.0.0.7'), 5)
  set({})
  asked.get('app')?.(['fd00::7', '10.0.0.7'])
  assert.equal(limits.get('10.0.0.7'), undefined)
})
