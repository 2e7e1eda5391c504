// Compares a cluster with the inventory of the platform's state (docs/internals/adr/0090).
import assert from 'node:assert/strict'
import type { Admin } from '@samsa/client'
import { findState } from '@samsa/stdx/inventory'
import type { StateResource, StateType } from '@samsa/stdx/inventory'

/**
 * Returns the declarations of what the cluster has. Throws for a topic, group, transactional id or
 * dynamic setting that is neither declared nor one of the names that the test has chosen.
 */
export async function checkInventory(admin: Admin, ofUsers: RegExp): Promise<Set<StateResource>> {
  const [settings = []] = (await admin.describeConfigs([{ type: 'BROKER', name: '' }]))
    .all()
    .values()
  const names: Record<StateType, string[]> = {
    Topic: (await admin.listTopics({ includeInternal: true })).map(({ name }) => name),
    Group: (await admin.listGroups()).groups.map(({ groupId }) => groupId),
    TransactionalId: (await admin.listTransactions()).map(({ transactionalId }) => transactionalId),
    Setting: settings.map(({ name }) => name).filter((name) => name !== 'min.insync.replicas'),
  }
  const found = (['Topic', 'Group', 'TransactionalId', 'Setting'] as const).flatMap((type) =>
    names[type].map((name) => ({ type, name, state: findState(type, name) })),
  )
  assert.deepEqual(
    found.filter(({ name, state }) => state === undefined && !ofUsers.test(name)),
    [],
    'Declare them in packages/foundation/stdx/src/inventory.ts',
  )
  return new Set(found.flatMap(({ state }) => state ?? []))
}
