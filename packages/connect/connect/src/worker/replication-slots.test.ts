import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { setting, sourceConnector, testConnect } from '../index.ts'
import type { ReplicationSlot } from '../index.ts'

test('the worker knows a slot from the end of its connector until it is gone', async () => {
  const slots = new Set(['a@db', 'b@db', 'c@db'])
  let needsPassword = false
  const authenticate = (password: string): void => {
    if (needsPassword && password !== 'hunter2') throw new Error('denied')
  }
  const plugin = sourceConnector({
    className: 'SlotConnector',
    settings: {
      slot: setting.string({ doc: 'The slot.' }),
      hosts: setting.string({ default: 'db', doc: 'The servers.' }),
      password: setting.password({ default: '', doc: 'The password.' }),
    },
    task: (_config, { sleep }) => ({ poll: () => sleep(1000).then(() => []) }),
    slots: {
      keys: ['slot', 'hosts', 'password'],
      passwordKey: 'password',
      id: ({ slot, hosts }) => `${slot}@${hosts}`,
      async list({ password }) {
        authenticate(password)
        return [...slots].map((id) => ({ id, isActive: false, retainedBytes: 7 }))
      },
      async drop({ slot, password }) {
        authenticate(password)
        slots.delete(`${slot}@db`)
      },
    },
  })
  await using kafka = await startKafka()
  await using connect = await testConnect(kafka, { plugins: [plugin], mode: 'distributed' })
  const config = { 'connector.class': 'SlotConnector', password: 'hunter2', token: 'hunter2' }
  const put = (slot: string) =>
    connect.request('PUT', '/connectors/one/config', { ...config, slot })
  const drop = async (id: string, body?: object): Promise<number> =>
    (await connect.request('DELETE', `/replication-slots/${id}`, body)).status
  const states = async (): Promise<string> => {
    const listed = await (await connect.request('GET', '/replication-slots')).json()
    const lines = (listed as ReplicationSlot[]).map(
      ({ id, state, retainedBytes, measuredAtMs }) =>
        `${id} ${state}${measuredAtMs ? ` with ${retainedBytes}` : ''}`,
    )
    return lines.sort().join()
  }

  await put('a')
  await put('b')
  assert.equal(await states(), 'a@db abandoned,b@db idle,c@db foreign')
  assert.deepEqual([await drop('b@db'), await drop('c@db'), await drop('a@db')], [409, 404, 204])
  await connect.delete('one')
  assert.equal(await states(), 'b@db abandoned,c@db foreign')
  await put('b')
  await put('c')
  slots.delete('b@db')
  assert.equal(await states(), 'c@db idle')
  await connect.request('PUT', '/connectors/one/config', { ...config, slot: 'c', hosts: 'db,two' })
  assert.equal(await drop('c@db'), 409)
  await put('c')

  needsPassword = true
  slots.add('d@db')
  await put('d')
  assert.equal(await states(), 'c@db abandoned,d@db idle')
  await connect.delete('one')
  assert.equal(await states(), 'c@db abandoned,d@db abandoned with 7')
  const records = await kafka.records('connect-configs')
  const compacted = new Map(records.map(({ key, value }) => [String(key), String(value)]))
  assert.match(String(records.map(({ value }) => value)), /hunter2/)
  assert.doesNotMatch([...compacted.values()].join(), /hunter2/)
  assert.deepEqual([await drop('d@db'), await drop('d@db', { password: 'hunter2' })], [500, 204])
  await drop('c@db?forget=true')
  assert.deepEqual([await states(), [...slots]], ['', ['c@db']])
})
