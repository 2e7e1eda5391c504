// The sections `acls` and `quotas` of a resource file.
import { aclHost } from '@samsa/auth'
import { OPERATIONS } from '@samsa/kafka-tools/acl-rules'
import { expandToAcls, parsePattern, principalOf } from '@samsa/operations'
import type { AclResource, QuotaResource } from '@samsa/resources'
import type { YamlValue } from './yaml-value.ts'

export const RESOURCE_TYPES = {
  topic: 'TOPIC',
  group: 'GROUP',
  transactionalId: 'TRANSACTIONAL_ID',
  delegationToken: 'DELEGATION_TOKEN',
  user: 'USER',
  cluster: 'CLUSTER',
} as const
export const ENTITY_TYPES = { user: 'user', clientId: 'client-id', ip: 'ip' } as const
export const DEFAULT_ENTITY = '<default>'

const RESOURCE_KEYS = [
  'topic',
  'group',
  'transactionalId',
  'delegationToken',
  'user',
  'cluster',
] as const
const ACL_OPERATIONS = OPERATIONS.filter((operation) => operation !== 'ANY')

/** An entry has a role of `samsa access`, or operations that are allowed or denied. */
export function readAcls(entry: YamlValue): AclResource[] {
  const { source } = entry
  const hasRole = entry.entries().some(({ name }) => name === 'role')
  if (hasRole) {
    const fields = entry.fields(['principal', 'role', 'topic', 'group', 'transactionalId', 'host'])
    const patterns = {
      group: fields.group?.text(),
      transactionalId: fields.transactionalId?.text(),
    }
    const binding = { ...parseWho(entry, fields), ...patterns, role: fields.role?.text() ?? '' }
    const topics = fields.topic?.items().map((item) => item.text()) ?? [undefined]
    if (topics.length === 0) entry.fail('the list of topics is empty')
    return topics
      .flatMap((topic) => expandToAcls({ ...binding, topics: topic }))
      .map((acl) => ({ ...acl, source }))
  }
  const fields = entry.fields([
    'principal',
    'role',
    'allow',
    'deny',
    ...RESOURCE_KEYS,
    'host',
    'patternType',
  ])
  const permissions = (['ALLOW', 'DENY'] as const).flatMap((permissionType) => {
    const operations = (permissionType === 'ALLOW' ? fields.allow : fields.deny)?.givenItems() ?? []
    return operations.map((operation) => ({
      permissionType,
      operation: operation.oneOf(ACL_OPERATIONS),
    }))
  })
  const patternType = fields.patternType?.oneOf(['LITERAL', 'PREFIXED'])
  const patternOf = (name: YamlValue) => {
    if (name.name === 'cluster') return parsePattern(name.oneOf(['true']) && 'kafka-cluster')
    return patternType === undefined
      ? parsePattern(name.text())
      : { resourceName: name.text(), patternType }
  }
  const patterns = RESOURCE_KEYS.flatMap((key) =>
    (fields[key]?.givenItems() ?? []).map((name) => ({
      resourceType: RESOURCE_TYPES[key],
      ...patternOf(name),
    })),
  )
  if (permissions.length === 0) entry.fail('an ACL needs role, allow or deny')
  if (patterns.length === 0) entry.fail(`an ACL needs one of ${RESOURCE_KEYS.join(', ')}`)
  return patterns.flatMap((pattern) =>
    permissions.map((permission) => ({
      ...parseWho(entry, fields),
      ...pattern,
      ...permission,
      source,
    })),
  )
}

function parseWho(
  entry: YamlValue,
  { principal, host }: { principal?: YamlValue; host?: YamlValue },
): { principal: string; host: string } {
  return {
    principal: principalOf(principal?.text() ?? entry.fail('an ACL needs a principal')),
    host:
      host === undefined
        ? '*'
        : (aclHost(host.text()) ??
          host.fail('a host must be an IP address, or a range such as 10.0.0.0/8')),
  }
}

export function readQuotas(entry: YamlValue): QuotaResource[] {
  const rates = [
    'producer_byte_rate',
    'consumer_byte_rate',
    'request_percentage',
    'controller_mutation_rate',
    'connection_creation_rate',
  ] as const
  const fields = entry.fields(['user', 'clientId', 'ip', ...rates])
  const entity = Object.fromEntries(
    (['user', 'clientId', 'ip'] as const).flatMap((key) => {
      const name = fields[key]?.text()
      return name === undefined
        ? []
        : [[ENTITY_TYPES[key], name === DEFAULT_ENTITY ? null : name] as const]
    }),
  )
  if (Object.keys(entity).length === 0) entry.fail('a quota needs user, clientId or ip')
  const quotas = rates.flatMap((key) =>
    fields[key] === undefined
      ? []
      : { entity, key, value: fields[key].number(), source: fields[key].source },
  )
  return quotas.length > 0 ? quotas : entry.fail(`a quota needs one of ${rates.join(', ')}`)
}
