import assert from 'node:assert/strict'
import { test } from 'node:test'
import { connectors } from './connector.ts'
import type { EntityContext } from './entity.ts'

type Connector = Parameters<typeof connectors.describe>[1]

const MINUTE_MS = 60_000
const connectorOf = (spec: object, status = {}) =>
  ({
    metadata: { name: 'c' },
    spec: { class: 'Sink', tasksMax: 2, state: 'running', ...spec },
    status,
  }) as Connector

/** The reason of the outcome, and what was restarted. */
async function describe(
  connector: Connector,
  taskState: string | undefined,
  { nowMs = 0, storedTasks = [0], isChanged = false, state = 'RUNNING' } = {},
): Promise<string> {
  const sent: string[] = []
  const connect = {
    status: async () => ({
      connector: { state },
      tasks: taskState === undefined ? [] : [{ id: 0, state: taskState }],
    }),
    info: async () => ({ tasks: storedTasks.map((task) => ({ task })) }),
    restart: async (name: string, which: string) => sent.push(name, which),
  }
  const context = { target: { connect }, world: { clock: { nowMs: () => nowMs } } }
  const { reason } = await connectors.describe(
    context as unknown as EntityContext,
    connector,
    isChanged,
  )
  return [reason, ...sent].join(' ')
}

test('the fields of a connector override its config', () => {
  const declare = (connect: object | undefined) =>
    connectors.declare(
      { kafka: { metadata: {}, spec: { connect } } } as EntityContext,
      connectorOf({ state: 'paused', config: { 'connector.class': 'Other', 'batch.size': 5 } }),
    )
  const config = { 'connector.class': 'Sink', 'tasks.max': '2', 'batch.size': '5' }
  assert.deepEqual(declare({}), { connectors: [{ name: 'c', config, state: 'PAUSED' }] })
  assert.throws(() => declare(undefined), /has no spec.connect/)
})

test('a failed connector is restarted only on request, with pauses and up to its limit', async () => {
  assert.equal(await describe(connectorOf({}), 'RUNNING'), 'Ready')
  assert.equal(await describe(connectorOf({}), 'UNASSIGNED'), 'Starting')
  assert.equal(await describe(connectorOf({}), 'FAILED'), 'Failed')
  const afterRestarts = (count: number) =>
    connectorOf(
      { autoRestart: { enabled: true, maxRestarts: 2 } },
      { autoRestart: { count, lastRestartTimestamp: '1970-01-01' } },
    )
  assert.equal(await describe(afterRestarts(1), 'FAILED', { nowMs: 2 * MINUTE_MS - 1 }), 'Failed')
  assert.equal(
    await describe(afterRestarts(1), 'FAILED', { nowMs: 2 * MINUTE_MS }),
    'Failed c failed',
  )
  assert.equal(await describe(afterRestarts(2), 'FAILED', { nowMs: 99 * MINUTE_MS }), 'Failed')
})

test('a connector is ready only when each of its tasks has reported', async () => {
  const running = connectorOf({})
  assert.equal(await describe(running, undefined, { storedTasks: [] }), 'Starting')
  assert.equal(await describe(running, undefined), 'Starting')
  assert.equal(await describe(running, 'RUNNING', { storedTasks: [0, 1] }), 'Starting')
  assert.equal(await describe(running, 'RUNNING', { isChanged: true }), 'Starting')
  for (const state of ['paused', 'stopped']) {
    const idle = { storedTasks: [], state: state.toUpperCase() }
    assert.equal(await describe(connectorOf({ state }), undefined, idle), 'Ready')
  }
})
