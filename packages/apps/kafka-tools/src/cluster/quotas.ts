import type { QuotaEntityType } from '@samsa/client'
import { javaHashCode } from '@samsa/stdx'
import { hashOrder } from '../java/hash-order.ts'
import type { Access } from './cluster-access.ts'
import { java } from './kafka-error.ts'

export interface EntityFilter {
  readonly type: QuotaEntityType
  /** A name, '' for the default entity, undefined for any. */
  readonly name: string | undefined
}

export interface DescribedQuota {
  /** By type; null is the default entity. */
  readonly entity: ReadonlyMap<string, string | null>
  readonly values: readonly (readonly [key: string, value: number])[]
}

/** The quotas of entities that have exactly these components, in the order of Java's maps. */
export async function describeQuotas(
  { admin }: Access,
  filters: readonly EntityFilter[],
): Promise<DescribedQuota[]> {
  const components = filters.map(({ type, name }) => ({
    entityType: type,
    match: name === undefined ? ('any' as const) : name === '' ? ('default' as const) : { name },
  }))
  const found = await java(
    admin.describeClientQuotas({ components, strict: true }),
    'describeClientQuotas',
  )
  const described = found.map(({ entity, quotas }) => ({
    entity: new Map(Object.entries(entity)),
    values: hashOrder(quotas, ([key]) => javaHashCode(key), quotas.size),
  }))
  return hashOrder(described, (quota) => entityHash(quota.entity), found.length)
}

/** A quota of null is removed. */
export async function alterQuotas(
  { admin }: Access,
  entity: readonly (readonly [type: QuotaEntityType, name: string])[],
  ops: readonly (readonly [key: string, value: number | null])[],
): Promise<void> {
  const alteration = {
    entity: Object.fromEntries(entity.map(([type, name]) => [type, name === '' ? null : name])),
    ops: Object.fromEntries(ops),
  }
  await java(
    admin.alterClientQuotas([alteration]).then((outcomes) => outcomes.all()),
    'alterClientQuotas',
  )
}

function entityHash(entity: ReadonlyMap<string, string | null>): number {
  let sum = 0
  for (const [key, value] of entity)
    sum = (sum + (javaHashCode(key) ^ (value === null ? 0 : javaHashCode(value)))) | 0
  return (31 + sum) | 0
}

/** By the value of `--entity-type`. */
export const QUOTA_TYPES: Readonly<Record<string, QuotaEntityType>> = {
  users: 'user',
  clients: 'client-id',
  ips: 'ip',
}
