// Reads rows of ACLs and questions, a JSON object a line, and prints them with the decisions of our
// authorizer.
import { readFileSync } from 'node:fs'
import {
  AclCode,
  Authorizer,
  longHost,
  operationCodes,
  parseAclName,
  Requester,
  resourceCodes,
} from '@samsa/auth'

interface Row {
  /** The resource type of all ACLs and names: `TRANSACTIONAL_ID`. */
  readonly type: string
  /** `allow.everyone.if.no.acl.found` and `super.users`. */
  readonly everyone: boolean
  readonly super: string
  readonly acls: readonly [
    permission: 'ALLOW' | 'DENY',
    principal: string,
    host: string,
    operation: string,
    pattern: 'LITERAL' | 'PREFIXED',
    name: string,
  ][]
  readonly users: readonly string[]
  readonly hosts: readonly string[]
  readonly names: readonly string[]
  readonly operations: readonly string[]
}

function parsed<Name extends string>(codes: Readonly<Record<Name, number>>, text: string): Name {
  const name = parseAclName(codes, text)
  if (name === undefined) throw new Error(`${text} is none of ${Object.keys(codes).join(', ')}`)
  return name
}

/**
 * `responses` has a digit for each user, host, name and operation; `any` for each user, host and
 * operation.
 */
function response(row: Row): { answers: string; any: string } {
  const type = parsed(resourceCodes, row.type)
  const acls = row.acls.map(([permission, principal, host, operation, pattern, resourceName]) => ({
    resourceType: resourceCodes[type],
    resourceName,
    patternType: AclCode[pattern],
    principal,
    // In the recordings a DENY entry needs the long form of its address. Here it does not, so the
    // others get a host that matches no client.
    host: permission === 'DENY' && longHost(host) !== host ? 'localhost' : host,
    operation:
      operation === 'ALL' ? AclCode.ALL : operationCodes[parsed(operationCodes, operation)],
    permissionType: AclCode[permission],
  }))
  const authorizer = new Authorizer(
    { superUsers: new Set(row.super.split(';')), allowsIfNoAcl: row.everyone },
    acls,
  )
  const operations = row.operations.map((operation) => parsed(operationCodes, operation))
  let responses = ''
  let any = ''
  for (const requester of row.users.flatMap((user) =>
    row.hosts.map((host) => new Requester(user, host)),
  )) {
    for (const name of row.names) {
      for (const operation of operations)
        responses += Number(authorizer.decide(requester, operation, type, name).isAllowed)
    }
    for (const operation of operations)
      any += Number(authorizer.allowsAny(requester, operation, type))
  }
  return { answers: responses, any }
}

for (const line of readFileSync(process.argv[2] ?? 0, 'utf8').split('\n')) {
  if (line === '') continue
  const row: Row = JSON.parse(line)
  console.log(JSON.stringify({ ...row, ...response(row) }))
}
