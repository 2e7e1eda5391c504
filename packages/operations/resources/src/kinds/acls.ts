import { aclHost } from '@samsa/auth'
import { Admin, KafkaClientError } from '@samsa/client'
import type { AclBinding } from '@samsa/client'
import { patternText } from '@samsa/operations'
import type { RoleAcl } from '@samsa/operations'
import type { Kind } from '../kind.ts'
import type { AclResource } from '../resources.ts'

const DENIES_NOTHING =
  'It denies nothing, because no topic has a * or a comma in its name. A prefix has no * if the pattern type is given'

export const acls: Kind<RoleAcl, AclResource> = {
  name: 'acl',
  declared: (resources) => resources.acls,
  refOf: fieldsOf,
  nameOf: (acl) =>
    `${acl.permissionType} ${acl.principal} ${acl.operation} on ${acl.resourceType} ${patternText(acl)}${acl.host === '*' ? '' : ` from ${acl.host}`}`,
  async read({ cluster }) {
    const admin = new Admin(cluster)
    const all = await readAcls(admin)
    const stored = new Set(all?.map((acl) => JSON.stringify(fieldsOf(acl))))
    const exists = (acl: RoleAcl): boolean => stored.has(JSON.stringify(fieldsOf(acl)))
    return {
      compare: async (acl) => ({
        exists: exists(acl),
        details: [],
        problems:
          all === undefined ? ['The cluster has no authorizer'] : findProblems(acl, exists(acl)),
        warnings: exists(acl) && deniesNothing(acl) ? [DENIES_NOTHING] : [],
        async write() {
          const [error] = await admin.createAcls([acl])
          if (error !== undefined) throw error
          return {}
        },
      }),
      find: async (acl) => (exists(acl) ? { delete: () => deleteAcl(admin, acl) } : undefined),
    }
  },
}

/** Undefined if the cluster has no authorizer. */
export async function readAcls(admin: Admin): Promise<AclBinding[] | undefined> {
  return await admin
    .describeAcls()
    .catch((error: unknown) =>
      KafkaClientError.is(error, 'SECURITY_DISABLED') ? undefined : Promise.reject(error),
    )
}

function fieldsOf<Acl extends AclBinding>(acl: Acl): Pick<Acl, keyof AclBinding> {
  const { principal, permissionType, operation, resourceType, patternType, resourceName, host } =
    acl
  return { principal, permissionType, operation, resourceType, patternType, resourceName, host }
}

/**
 * CreateAcls has no `validateOnly`. An ACL is also the filter that deletes it, so it must not match
 * others.
 */
function findProblems(acl: RoleAcl, exists: boolean): string[] {
  const { principal, permissionType, operation, resourceType, patternType, resourceName, host } =
    acl
  if (
    [permissionType, operation, resourceType, patternType].includes('ANY') ||
    patternType === 'MATCH'
  )
    return ['ANY and MATCH are only for filters']
  if (resourceType === 'CLUSTER' && resourceName !== 'kafka-cluster')
    return ['The name of the cluster in ACLs is kafka-cluster']
  if (resourceName === '') return ['The resource needs a name']
  if (aclHost(host) !== host)
    return ['The host matches no client: it must be an IP address, or a range such as 10.0.0.0/8']
  if (!exists && deniesNothing(acl)) return [DENIES_NOTHING]
  return /^[^:]+:./.test(principal) ? [] : ['A principal has the form User:name']
}

/** Clients soon report an ALLOW without effect, but nobody reports such a DENY. */
function deniesNothing({
  permissionType,
  resourceType,
  patternType,
  resourceName,
}: RoleAcl): boolean {
  if (permissionType !== 'DENY' || resourceType !== 'TOPIC') return false
  const isWildcard = resourceName === '*' && patternType === 'LITERAL'
  return !isWildcard && /[*,]/.test(resourceName)
}

async function deleteAcl(admin: Admin, acl: RoleAcl): Promise<void> {
  const [outcome] = await admin.deleteAcls([acl])
  const error = outcome instanceof Error ? outcome : outcome?.matching[0]?.error
  if (error !== undefined) throw error
}
