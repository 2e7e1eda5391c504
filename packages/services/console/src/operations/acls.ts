import { aclHost } from '@samsa/auth'
import { KafkaClientError } from '@samsa/client'
import type { AclBindingFilter } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { expandToAcls, principalOf } from '@samsa/operations'
import { compareText, messageOf } from '@samsa/stdx'
import * as v from 'valibot'
import type { Acl } from '../api/api.ts'
import { untilVisible } from './lookups.ts'
import { fields, name, optional } from './operation.ts'
import type { Call, Operations } from './operation.ts'

/** The columns of kafbat UI's export. */
const COLUMNS = [
  'principal',
  'resourceType',
  'patternType',
  'resourceName',
  'operation',
  'permissionType',
  'host',
] as const
const HEADER = 'Principal,ResourceType,PatternType,ResourceName,Operation,PermissionType,Host'

const resource = {
  resourceType: v.picklist([
    'TOPIC',
    'GROUP',
    'CLUSTER',
    'TRANSACTIONAL_ID',
    'DELEGATION_TOKEN',
    'USER',
  ]),
  resourceName: name,
}
/** Has no wildcards, so as a filter it deletes only itself. */
const ACL = fields({
  ...resource,
  principal: name,
  patternType: v.picklist(['LITERAL', 'PREFIXED']),
  operation: v.picklist([
    'ALL',
    'READ',
    'WRITE',
    'CREATE',
    'DELETE',
    'ALTER',
    'DESCRIBE',
    'CLUSTER_ACTION',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'IDEMPOTENT_WRITE',
    'CREATE_TOKENS',
    'DESCRIBE_TOKENS',
    'TWO_PHASE_COMMIT',
  ]),
  permissionType: v.picklist(['ALLOW', 'DENY']),
  host: name,
})
const isAcl = (binding: unknown): binding is Acl => v.is(ACL, binding)

export const aclOperations: Operations<'acls' | 'roleAcls' | 'planAclImport' | 'alterAcls'> = {
  acls: {
    summary: 'Lists ACLs',
    kind: 'read',
    input: fields({ matching: optional(fields(resource)) }),
    async run(call, { matching }) {
      try {
        const acls = await aclsByLine(call, matching && { ...matching, patternType: 'MATCH' })
        return {
          hasAuthorizer: true,
          acls: [...acls.values()],
          csv: `${[HEADER, ...acls.keys()].join('\n')}\n`,
        }
      } catch (error) {
        if (KafkaClientError.is(error, 'SECURITY_DISABLED'))
          return { hasAuthorizer: false, acls: [], csv: `${HEADER}\n` }
        throw error
      }
    },
  },
  roleAcls: {
    summary: 'Returns the ACLs that a role consists of',
    kind: 'read',
    input: fields({
      principal: name,
      role: v.picklist(['viewer', 'reader', 'writer', 'owner', 'monitor', 'admin']),
      host: optional(name),
      topics: optional(name),
      group: optional(name),
      transactionalId: optional(name),
    }),
    run: (_call, binding) =>
      expandToAcls({
        host: '*',
        topics: undefined,
        ...binding,
        principal: principalOf(binding.principal),
      }).filter(isAcl),
  },
  planAclImport: {
    summary: 'Plans the changes that give the cluster the ACLs of a CSV file',
    kind: 'read',
    input: fields({ csv: v.string() }),
    async run(call, { csv }) {
      const rows = await parseCsv(csv).catch((error: unknown) =>
        rejectWith(400, `The CSV is invalid: ${messageOf(error)}`),
      )
      const present = await aclsByLine(call)
      // A new ACL is stored with the long form of its host, which the cluster may have already.
      const wanted = byLine(
        rows.map((acl) =>
          present.has(lineOf(acl)) ? acl : { ...acl, host: aclHost(acl.host) ?? acl.host },
        ),
      )
      const missing = (from: Map<string, Acl>, other: Map<string, Acl>): Acl[] =>
        [...from].flatMap(([line, acl]) => (other.has(line) ? [] : [acl]))
      return { create: missing(wanted, present), delete: missing(present, wanted) }
    },
  },
  alterAcls: {
    summary: 'Creates and deletes ACLs',
    kind: 'change',
    input: fields({ create: optional(v.array(ACL)), delete: optional(v.array(ACL)) }),
    async run(call, { create: given = [], delete: remove = [] }) {
      const create = given.map((acl) => ({
        ...acl,
        host:
          aclHost(acl.host) ??
          rejectWith(
            400,
            `The host ${acl.host} would match no client: use *, an IP address, or a range such as 10.0.0.0/8`,
          ),
      }))
      // New ACLs come first, because the deleted ones may be the user's own permission.
      for (const error of create.length > 0 ? await call.admin.createAcls(create) : [])
        if (error) throw error
      for (const outcome of remove.length > 0 ? await call.admin.deleteAcls(remove) : []) {
        const error = outcome instanceof Error ? outcome : outcome.matching[0]?.error
        if (error) throw error
      }
      await untilVisible(call, async () => {
        const present = await aclsByLine(call)
        return (
          create.every((acl) => present.has(lineOf(acl))) &&
          !remove.some((acl) => present.has(lineOf(acl)))
        )
      })
    },
  },
}

async function aclsByLine({ admin }: Call, filter?: AclBindingFilter): Promise<Map<string, Acl>> {
  return byLine((await admin.describeAcls(filter)).filter(isAcl))
}

function byLine(acls: readonly Acl[]): Map<string, Acl> {
  return new Map(
    acls.map((acl) => [lineOf(acl), acl] as const).sort(([a], [b]) => compareText(a, b)),
  )
}

function lineOf(acl: Acl): string {
  return COLUMNS.map((column) =>
    /[",\s]/.test(acl[column]) ? `"${acl[column].replaceAll('"', '""')}"` : acl[column],
  ).join()
}

async function parseCsv(csv: string): Promise<Acl[]> {
  const { parse } = await import('csv-parse/sync')
  const [header, ...rows] = parse(csv, { bom: true, trim: true, skip_empty_lines: true })
  if (header?.join() !== HEADER) throw new Error(`its first line must be ${HEADER}`)
  return rows.map((row, index) => {
    const result = v.safeParse(
      ACL,
      Object.fromEntries(COLUMNS.map((column, at) => [column, row[at]])),
    )
    if (!result.success)
      throw new Error(
        `row ${index + 1}, ${v.getDotPath(result.issues[0])}: ${result.issues[0].message}`,
      )
    return result.output
  })
}
