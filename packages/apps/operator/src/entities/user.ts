import { aclHost } from '@samsa/auth'
import type { AclResource } from '@samsa/resources'
import { readCa, trustedBy } from '../kafka/authority.ts'
import { renewed } from '../kafka/certificates.ts'
import { propertiesText, protocolOf, SCRAM_MODULE } from '../kafka/configuration.ts'
import { bootstrapServers } from '../kafka/services.ts'
import type { Config } from '../kafka/spec.ts'
import type { CustomResource, Strings } from '../kubernetes/objects.ts'
import { readSecret, updateSecret } from '../kubernetes/secrets.ts'
import { InvalidResource } from '../kubernetes/status.ts'
import { READY } from './entity.ts'
import type { Entity, EntityContext } from './entity.ts'

interface Rule {
  readonly resource: {
    readonly type: string
    readonly name?: string
    readonly patternType: 'literal' | 'prefix'
  }
  readonly operations: readonly string[]
  readonly host: string
  readonly type: 'allow' | 'deny'
}

interface UserSpec {
  readonly authentication?: {
    readonly type: 'tls' | 'tls-external' | 'scram-sha-512'
    readonly password?: {
      readonly valueFrom: { readonly secretKeyRef: { readonly name: string; readonly key: string } }
    }
  }
  readonly authorization?: { readonly acls: readonly Rule[] }
  readonly quotas?: Readonly<Record<string, number>>
}

type KafkaUser = CustomResource<UserSpec, object>

export const users: Entity<KafkaUser> = {
  async declare(context, user) {
    const { authentication, authorization, quotas = {} } = user.spec
    const name = usernameOf(user)
    // The Secret is written first: a password that only Kafka has would be lost.
    const secret = hasSecret(user)
      ? await updateSecret(context.api, user, user.metadata.name, (before) =>
          resolveSecret(context, user, before),
        )
      : {}
    const acls = (authorization?.acls ?? []).flatMap((rule) => buildAcls(`User:${name}`, rule))
    return {
      users:
        authentication?.type === 'scram-sha-512'
          ? [{ name, mechanism: 'SCRAM-SHA-512', password: secret['password'] }]
          : [],
      acls: [...new Map(acls.map((acl) => [JSON.stringify(acl), acl])).values()],
      quotas: Object.entries(quotas).map(([key, value]) => ({
        entity: { user: name },
        key: snakeCase(key),
        value,
      })),
    }
  },
  describe: (_context, user) => ({
    ...READY,
    status: { username: usernameOf(user), ...(hasSecret(user) && { secret: user.metadata.name }) },
  }),
}

function usernameOf({ metadata, spec }: KafkaUser): string {
  return spec.authentication?.type.startsWith('tls') === true
    ? `CN=${metadata.name}`
    : metadata.name
}

function hasSecret({ spec }: KafkaUser): boolean {
  return spec.authentication !== undefined && spec.authentication.type !== 'tls-external'
}

/**
 * The keys are Strimzi's, except that `ca.crt` is the CA of the brokers. `client.properties`
 * is for the first matching listener.
 */
async function resolveSecret(
  context: EntityContext,
  user: KafkaUser,
  before: Strings,
): Promise<Strings> {
  const { kafka, names } = context
  const type = user.spec.authentication?.type
  const authority = await readCa(context, names, 'cluster')
  const ca = authority === undefined ? '' : trustedBy(authority, 'cluster')
  const { values, settings } = await (
    type === 'tls' ? certificateCredentials : passwordCredentials
  )(context, user, before)
  const listener = kafka.spec.listeners.find(({ authentication }) => authentication?.type === type)
  const connection = listener && {
    'bootstrap.servers': bootstrapServers(names, listener),
    'security.protocol': protocolOf(listener),
    ...(listener.tls && { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': ca }),
  }
  return {
    ...values,
    'ca.crt': ca,
    'client.properties': propertiesText({ ...connection, ...settings }),
  }
}

interface Credentials {
  readonly values: Strings
  readonly settings: Config
}

async function certificateCredentials(
  context: EntityContext,
  user: KafkaUser,
  before: Strings,
): Promise<Credentials> {
  const { kafka, names, world } = context
  const ca = await readCa(context, names, 'clients')
  if (ca === undefined) throw new Error(`The Secret ${names.of('clients-ca')} does not exist`)
  const { 'user.crt': oldCertificate, 'user.key': oldKey } = before
  const present =
    oldCertificate === undefined || oldKey === undefined
      ? {}
      : { certificate: oldCertificate, key: oldKey }
  const request = {
    ca,
    subject: usernameOf(user),
    periods: kafka.spec.certificates,
    nowMs: world.clock.nowMs(),
  }
  const { certificate, key } = await renewed(present, request)
  return {
    values: { 'user.crt': certificate, 'user.key': key },
    settings: {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': certificate,
    },
  }
}

async function passwordCredentials(
  { api, world }: EntityContext,
  user: KafkaUser,
  before: Strings,
): Promise<Credentials> {
  const source = user.spec.authentication?.password?.valueFrom.secretKeyRef
  const password = source
    ? (await readSecret(api, source.name))?.[source.key]
    : (before['password'] ?? Buffer.from(world.random.bytes(24)).toString('base64url'))
  if (!password)
    throw new InvalidResource(
      `The Secret ${source?.name} has no password under the key ${source?.key}`,
    )
  const jaas = `${SCRAM_MODULE} required username="${user.metadata.name}" password=${JSON.stringify(password)};`
  return {
    values: { password, 'sasl.jaas.config': jaas },
    settings: { 'sasl.mechanism': 'SCRAM-SHA-512', 'sasl.jaas.config': jaas },
  }
}

function buildAcls(principal: string, { resource, operations, host, type }: Rule): AclResource[] {
  const constant = (name: string): string => snakeCase(name).toUpperCase()
  const rule = {
    principal,
    host: aclHost(host) ?? host,
    permissionType: constant(type),
    resourceType: constant(resource.type),
    resourceName: resource.name ?? 'kafka-cluster',
    patternType: resource.patternType === 'prefix' ? 'PREFIXED' : 'LITERAL',
  }
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the schema of the resource allows only Kafka's names
  return operations.map((operation) => ({ ...rule, operation: constant(operation) }) as AclResource)
}

function snakeCase(name: string): string {
  return name.replaceAll(/\B[A-Z]/g, '_$&').toLowerCase()
}
