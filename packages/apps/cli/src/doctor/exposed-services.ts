import {
  AclCode,
  aclText,
  ALWAYS_RESERVED,
  Authorizer,
  findReservations,
  Requester,
  reservedAmong,
} from '@samsa/auth'
import type { Acl, Operation, ReservedResource } from '@samsa/auth'
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { critical } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { authorizerState } from '@samsa/service-kit/reservations'
import {
  connectState,
  findConnectTopics,
  findState,
  registryState,
  SCHEMAS_TOPIC,
} from '@samsa/stdx/inventory'
import { toAcl } from '../access/cluster-rules.ts'

/** Each of these reads or changes a service's state. */
const DANGEROUS: readonly Operation[] = ['Read', 'Write', 'Delete', 'Alter', 'AlterConfigs']
const ON_SAMSA = 'Reserve them for the user of that service: samsa access reserve USER topic:NAME …'
const ON_KAFKA =
  'If the principal runs that service, grant it these names one by one instead. Otherwise narrow the ACL, or add DENY entries with kafka-acls.'

/**
 * The ACLs that open the state of a service without naming it, where the brokers do not reserve it.
 */
export async function exposedServices(admin: Admin): Promise<Finding[]> {
  const bindings = await admin
    .describeAcls()
    .catch((error: unknown) =>
      KafkaClientError.is(error, 'SECURITY_DISABLED') ? [] : Promise.reject(error),
    )
  if (bindings.length === 0) return []
  const acls = bindings.map(toAcl)
  const state = await authorizerState(admin)
  const reserved = state?.reserved ?? []
  const resources = (await serviceResources(admin)).filter(
    ({ type, name }) => findReservations(reserved, type, name).length === 0,
  )
  const advice = state?.caller === undefined ? ON_KAFKA : ON_SAMSA
  const denying = acls.filter((acl) => acl.permissionType === AclCode.DENY)
  return acls.flatMap((acl) => {
    const exposed = new Set(
      resources.filter((resource) => exposes(acl, denying, resource)).map(({ name }) => name),
    )
    if (exposed.size === 0) return []
    return critical(
      `The ACL ${aclText(acl)} exposes the state of the platform's services: ${[...exposed].sort().join(', ')}.`,
      advice,
    )
  })
}

function exposes(acl: Acl, denying: readonly Acl[], { type, name }: ReservedResource): boolean {
  // A grant within the prefix of a family is meant for it.
  const isNamed = findReservations(ALWAYS_RESERVED, type, name).some(
    (family) => family.isPrefix === true && acl.resourceName.startsWith(family.name),
  )
  const isWider =
    acl.resourceName !== name && (acl.resourceName === '*' || name.startsWith(acl.resourceName))
  if (isNamed || !isWider) return false
  const authorizer = new Authorizer({ superUsers: new Set(), allowsIfNoAcl: false }, [
    { ...acl, host: '*' },
    ...denying,
  ])
  const requester = new Requester(acl.principal, acl.host)
  return DANGEROUS.some(
    (operation) => authorizer.decide(requester, operation, type, name).isAllowed,
  )
}

/**
 * The resources of the services that have run in this cluster, found by the protocols of groups and
 * the usual names of topics.
 */
async function serviceResources(admin: Admin): Promise<ReservedResource[]> {
  const topics = new Set((await admin.listTopics()).map(({ name }) => name))
  const { groups, errors } = await admin.listGroups()
  if (errors[0] !== undefined) throw errors[0]
  const groupsOf = (protocol: string): string[] =>
    groups.filter((group) => group.protocolType === protocol).map(({ groupId }) => groupId)
  const declared = (type: 'Topic' | 'Group', names: readonly string[]): ReservedResource[] =>
    names.flatMap((name) => (findState(type, name)?.reserved === undefined ? [] : { type, name }))
  const candidates = [
    declared('Topic', [...topics]),
    declared(
      'Group',
      groups.map(({ groupId }) => groupId),
    ),
    ...Map.groupBy(
      ALWAYS_RESERVED.filter(({ isPrefix }) => isPrefix !== true),
      ({ owner }) => owner,
    )
      .values()
      .filter((resources) => resources.some(({ name }) => topics.has(name))),
    ...groupsOf('connect').map((group) => reservedAmong(connectState(group))),
    ...groupsOf('sr').map((group) => reservedAmong(registryState(group))),
    topics.has(SCHEMAS_TOPIC) ? reservedAmong(registryState()) : [],
    ...findConnectTopics([...topics]).map(reservedAmong),
  ]
  return candidates.flat().filter(({ type, name }) => type !== 'Topic' || topics.has(name))
}
