// Adds the settings, ACLs and quotas of a backup to a cluster. What that has already stays as it is.
import { quotaEntityKey } from '@samsa/client'
import type { AclBinding, AclOperation, Admin } from '@samsa/client'
import { messageOf } from '@samsa/stdx'
import {
  readAcls,
  readGroupConfigs,
  readQuotas,
  readSettings,
  readUsers,
} from '../cluster-state.ts'
import type { ClusterPart, ClusterState } from '../cluster-state.ts'
import type { Configs } from '../topic-info.ts'
import type { RestoreReport } from './restore-api.ts'

export type WantedState = Omit<ClusterState, 'applications' | 'omissions'>

export interface ClusterContext {
  readonly admin: Admin
  /** Whether the user may do this on the cluster. */
  readonly may: (operation: AclOperation) => boolean
  readonly report: RestoreReport
}

type Change = () => Promise<unknown>
/** Returns undefined if nothing is missing. Throws the reason if it cannot be added. */
type Planner = (context: ClusterContext, wanted: WantedState) => Promise<Change | undefined>

/** In this order, since an ACL or a quota may hinder the restore itself. */
const STEPS: readonly (readonly [ClusterPart, field: keyof WantedState, what: string, Planner])[] =
  [
    ['settings', 'settings', 'Delays and schema validation', planSettings],
    ['settings', 'groupConfigs', 'The configs of groups', planGroupConfigs],
    ['users', 'users', 'Users', planUsers],
    ['quotas', 'quotas', 'Quotas', planQuotas],
    ['acls', 'acls', 'ACLs', planAcls],
  ]

/** Changes nothing, and adds to `losses` what it will not be able to. The result makes the changes. */
export async function planClusterRestore(
  context: ClusterContext,
  wanted: WantedState,
  without: readonly ClusterPart[],
  losses: string[],
): Promise<() => Promise<void>> {
  const changes = new Map<string, Change>()
  for (const [part, field, what, plan] of STEPS) {
    if (without.includes(part) || Object.keys(wanted[field]).length === 0) continue
    try {
      const change = await plan(context, wanted)
      if (change !== undefined) changes.set(what, change)
    } catch (error) {
      losses.push(`${what} cannot be restored (--without ${part}): ${messageOf(error)}`)
    }
  }
  return async () => {
    for (const [what, change] of changes)
      await change().catch((error: unknown) =>
        context.report.failures.push(`${what} are not restored: ${messageOf(error)}`),
      )
  }
}

async function planSettings(context: ClusterContext, { settings }: WantedState) {
  const { admin } = context
  const missing = findMissing(context, 'The cluster', settings, await readSettings(admin))
  if (missing.length === 0) return undefined
  demand(
    context,
    'ALTER_CONFIGS',
    missing.map(([key]) => key),
  )
  const alteration = { type: 'BROKER', name: '', configs: toOperations(missing) } as const
  return async () => (await admin.incrementalAlterConfigs([alteration])).all()
}

async function planGroupConfigs(context: ClusterContext, { groupConfigs }: WantedState) {
  const { admin } = context
  const present = new Map(
    Object.entries(await readGroupConfigs(admin, Object.keys(groupConfigs), false)),
  )
  const alterations = Object.entries(groupConfigs).flatMap(([name, configs]) => {
    const missing = findMissing(context, `The group ${name}`, configs, present.get(name))
    return missing.length === 0
      ? []
      : ({ type: 'GROUP', name, configs: toOperations(missing) } as const)
  })
  if (alterations.length === 0) return undefined
  return async () => (await admin.incrementalAlterConfigs(alterations)).all()
}

async function planUsers({ admin }: ClusterContext, { users }: WantedState): Promise<undefined> {
  const present = new Map(Object.entries(await readUsers(admin)))
  const missing = Object.entries(users).flatMap(([user, mechanisms]) => {
    const lacking = mechanisms.filter((mechanism) => !present.get(user)?.includes(mechanism))
    return lacking.length === 0 ? [] : `${user} (${lacking.join(', ')})`
  })
  if (missing.length > 0)
    throw new Error(`A backup has no passwords. Create these users first: ${missing.join(', ')}.`)
}

async function planQuotas(context: ClusterContext, { quotas }: WantedState) {
  const { admin } = context
  const present = new Map(
    (await readQuotas(admin)).map(({ entity, values }) => [quotaEntityKey(entity), values]),
  )
  const alterations = quotas.flatMap(({ entity, values }) => {
    const key = quotaEntityKey(entity)
    const missing = findMissing(context, `The quota of ${key}`, values, present.get(key))
    return missing.length === 0 ? [] : { entity, ops: Object.fromEntries(missing) }
  })
  if (alterations.length === 0) return undefined
  demand(
    context,
    'ALTER_CONFIGS',
    alterations.map(({ entity }) => quotaEntityKey(entity)),
  )
  return async () => (await admin.alterClientQuotas(alterations)).all()
}

async function planAcls(context: ClusterContext, { acls }: WantedState) {
  const { admin } = context
  const present = await readAcls(admin)
  const principalsOf = (some: readonly AclBinding[]): string[] => [
    ...new Set(some.map(({ principal }) => principal)),
  ]
  if (present === undefined)
    throw new Error(`This cluster has no authorizer for those of ${principalsOf(acls).join(', ')}.`)
  const keyOf = (acl: AclBinding): string => JSON.stringify(acl, Object.keys(acl).sort())
  const keys = new Set(present.map(keyOf))
  const missing = acls.filter((acl) => !keys.has(keyOf(acl)))
  if (missing.length === 0) return undefined
  demand(context, 'ALTER', principalsOf(missing))
  return async () => {
    // A denial must not come after the permission that it limits.
    for (const isDenial of [true, false]) {
      const some = missing.filter(({ permissionType }) => (permissionType === 'DENY') === isDenial)
      for (const error of some.length === 0 ? [] : await admin.createAcls(some))
        if (error) throw error
    }
  }
}

/** Warns of the keys that have another value. */
function findMissing<Value extends string | number>(
  { report }: ClusterContext,
  owner: string,
  saved: Readonly<Record<string, Value>>,
  present: Readonly<Record<string, Value>> = {},
): [string, Value][] {
  for (const [key, value] of Object.entries(saved))
    if ((present[key] ?? value) !== value)
      report.warnings.push(`${owner} keeps ${key}=${present[key]}. The backup has ${value}.`)
  return Object.entries(saved).filter(([key]) => present[key] === undefined)
}

function demand(
  { may }: ClusterContext,
  operation: 'ALTER' | 'ALTER_CONFIGS',
  names: string[],
): void {
  const permission = operation === 'ALTER' ? 'Alter' : 'AlterConfigs'
  if (!may(operation))
    throw new Error(`This user needs ${permission} on the cluster for ${names.join(', ')}.`)
}

function toOperations(configs: [string, Configs[string]][]) {
  return configs.map(([name, value]) => ({ name, operation: 'SET', value }) as const)
}
