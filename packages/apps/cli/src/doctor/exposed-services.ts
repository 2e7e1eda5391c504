import {
  AclCode,
  aclText,
  ALWAYS_RESERVED,
  Authorizer,
  Requester,
  reservedAmong,
} from '@samsa/auth'
import type { Acl, Operation, ReservedResource } from '@samsa/auth'
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { critical } from '@samsa/health'
import type { Finding } from '@samsa/health'
import {
  connectState,
  findConnectTopics,
  registryState,
  SCHEMAS_TOPIC,
} from '@samsa/stdx/inventory'
import { toAcl, authorizerState } from '../access/cluster-rules.ts'

/** Each of these reads or changes a service's state. */
const DANGEROUS: readonly Operation[] = ['Read', 'Write', 'Delete', 'Alter', 'AlterConfigs']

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
  const reserved = (await authorizerState(admin))?.reserved ?? []
  const resources = (await serviceResources(admin)).filter(
    ({ type, name }) => !reserved.some((other) => other.type === type && other.name === name),
  )
  const denying = acls.filter((acl) => acl.permissionType === AclCode.DENY)
  return acls.flatMap((acl) => {
    const exposed = new Set(
      resources.filter((resource) => exposes(acl, denying, resource)).map(({ name }) => name),
    )
    if (exposed.size === 0) return []
    return critical(
      `The ACL ${aclText(acl)} exposes the state of the platform's services: ${[...exposed].join(', ')}.`,
      'If the principal runs that service, grant it these names one by one instead. Otherwise narrow the ACL, or add DENY entries with kafka-acls.',
    )
  })
}

function exposes(acl: Acl, denying: readonly Acl[], { type, name }: ReservedResource): boolean {
  const isWider =
    acl.resourceName !== name && (acl.resourceName === '*' || name.startsWith(acl.resourceName))
  if (!isWider) return false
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
  const candidates = [
    ...Map.groupBy(ALWAYS_RESERVED, ({ owner }) => owner)
      .values()
      .filter((resources) => resources.some(({ name }) => topics.has(name))),
    ...groupsOf('connect').map((group) => reservedAmong(connectState(group))),
    ...groupsOf('sr').map((group) => reservedAmong(registryState(group))),
    topics.has(SCHEMAS_TOPIC) ? reservedAmong(registryState()) : [],
    ...findConnectTopics([...topics]).map(reservedAmong),
  ]
  return candidates.flat().filter(({ type, name }) => type !== 'Topic' || topics.has(name))
}
