import { aclHost } from '@samsa/auth'
import { Admin, isRetriable, KafkaTimeoutError } from '@samsa/client'
import { isAccessKey, LINK_PREFIX } from '@samsa/config'
import type { ConnectClient } from '@samsa/connect-client'
import type { RoleAcl } from '@samsa/operations'
import type { Schema } from '@samsa/schema'
import { parseStored } from '@samsa/serde'
import type { SchemaRegistryClient } from '@samsa/serde'
import { isSecret } from '@samsa/stdx'
import type { Kind } from './kind.ts'
import { acls, readAcls } from './kinds/acls.ts'
import { configs, readConfigs } from './kinds/configs.ts'
import { connectors, CREATOR_KEY, readConnectors, validateConnector } from './kinds/connectors.ts'
import { quotas } from './kinds/quotas.ts'
import { ownLevel, schemas } from './kinds/schemas.ts'
import { isThrottle, readTopics, topics } from './kinds/topics.ts'
import { users } from './kinds/users.ts'
import { markKey, parseMarks, marksTopicOf } from './marks.ts'
import type {
  ConfigKeyResource,
  ConnectorResource,
  Declared,
  Resources,
  SchemaResource,
  Target,
  TopicResource,
} from './resources.ts'

/**
 * Reads the resources that exist and belong to no other owner. With a prefix, only those whose name
 * begins with it; for an ACL that may be the resource or the user. Topics that begin with `_` are
 * left out, and so are schemas and connectors if the target has no address for them. Users have no
 * password, and a config that cannot be read has the value '' and `isSecret`.
 */
export async function importResources(
  target: Target,
  owner: string,
  prefix = '',
  onSkipped: (message: string) => void = () => {},
): Promise<Required<Resources>> {
  const admin = new Admin(target.cluster)
  const marks = marksTopicOf(target)
  await marks.read()
  const free = <Ref, Resource extends Ref & Declared>(
    kind: Kind<Ref, Resource>,
    all: readonly Resource[],
  ): Resource[] => {
    const marked = parseMarks<Ref>(marks, kind)
    return all.filter(
      (resource) =>
        (marked.get(markKey(kind.name, kind.refOf(resource)))?.mark.owner ?? owner) === owner,
    )
  }
  const isWanted = (...names: readonly (string | null | undefined)[]): boolean =>
    names.some((name) => (name ?? '').startsWith(prefix))
  const allAcls = ((await readAcls(admin)) ?? []).filter(
    (acl): acl is RoleAcl => !Object.values(acl).includes('UNKNOWN'),
  )
  const allUsers = [...(await admin.describeUserScramCredentials()).all()].flatMap(
    ([name, credentials]) =>
      credentials.flatMap(({ mechanism, iterations }) =>
        mechanism === 'UNKNOWN' || !isWanted(name) ? [] : { name, mechanism, iterations },
      ),
  )
  const allQuotas = (await admin.describeClientQuotas()).flatMap(({ entity, quotas: values }) =>
    isWanted(...Object.values(entity))
      ? [...values].map(([key, value]) => ({ entity, key, value }))
      : [],
  )
  const wantedAcls = allAcls.filter((acl) =>
    isWanted(acl.resourceName, acl.principal.replace(/^User:/, '')),
  )
  const wantedConfigs = (await existingConfigs(admin)).filter(({ entity }) => isWanted(entity))
  return {
    owner,
    topics: free(topics, await existingTopics(admin, isWanted)),
    schemas: withImports(
      withNewestImports(
        free(
          schemas,
          target.registry === undefined ? [] : await existingSchemas(target.registry, isWanted),
        ),
        onSkipped,
      ),
    ),
    configs: free(configs, wantedConfigs),
    users: free(users, allUsers),
    acls: free(acls, effectiveAcls(wantedAcls, onSkipped)),
    quotas: free(quotas, allQuotas),
    connectors: free(
      connectors,
      target.connect === undefined ? [] : await existingConnectors(target.connect, isWanted),
    ),
  }
}

type Filter = (name: string) => boolean

/** A DENY entry has effect with its address in any form. A file has only the long one. */
function effectiveAcls(
  stored: readonly RoleAcl[],
  onSkipped: (message: string) => void,
): RoleAcl[] {
  const effective = new Map<string, RoleAcl>()
  for (const acl of stored) {
    const host = aclHost(acl.host)
    if (host === undefined || (host !== acl.host && acl.permissionType !== 'DENY'))
      onSkipped(`Skipping an ACL of ${acl.principal}: its host ${acl.host} matches no client`)
    else effective.set(JSON.stringify({ ...acl, host }), { ...acl, host })
  }
  return [...effective.values()]
}

async function existingTopics(admin: Admin, isWanted: Filter): Promise<TopicResource[]> {
  const names = (await admin.listTopics())
    .map(({ name }) => name)
    .filter((name) => !name.startsWith('_') && isWanted(name))
  return [...(await readTopics(admin, names)).values()].map(
    ({ name, partitions, replicationFactor, configs: entries }) => ({
      name,
      partitions: partitions.length,
      replicationFactor,
      configs: Object.fromEntries(
        [...entries].filter(([key]) => !isThrottle(key)).map(([key, { value }]) => [key, value]),
      ),
    }),
  )
}

async function existingConfigs(admin: Admin): Promise<ConfigKeyResource[]> {
  const brokers = ['', ...(await admin.describeCluster()).nodes.map(({ id }) => `${id}`)]
  // Kafka lists these since 4.1 (KIP-1142).
  const listed = await admin
    .listConfigResources(['GROUP', 'CLIENT_METRICS'])
    .catch((error: unknown) => {
      if (error instanceof KafkaTimeoutError || isRetriable(error)) throw error
      return []
    })
  const entities = [
    ...brokers.map((entity) => ({ type: 'BROKER' as const, entity })),
    ...listed.flatMap(({ type, name }) =>
      type === 'GROUP' || type === 'CLIENT_METRICS' ? { type, entity: name } : [],
    ),
  ]
  const entriesOf = await readConfigs(admin, entities)
  return entities.flatMap((entity) =>
    entriesOf(entity)
      .filter(({ name }) => !name.endsWith('.replication.throttled.rate'))
      // Links, services and the controller own these. A file would set them back at each run.
      .filter(({ name }) => !name.startsWith(LINK_PREFIX) && !isAccessKey(name))
      .map(({ name: key, value }) => ({
        ...entity,
        key,
        value: value ?? '',
        isSecret: value === null || isSecret(key, value),
      })),
  )
}

type Import = SchemaResource & { readonly version: number }
type StoredSchema = SchemaResource & { readonly imports: readonly Import[] }

async function existingSchemas(
  registry: SchemaRegistryClient,
  isWanted: Filter,
): Promise<StoredSchema[]> {
  const found: StoredSchema[] = []
  for (const subject of (await registry.subjects()).filter((name) => isWanted(name))) {
    const imports: Import[] = []
    const onImport = (schema: Schema, reference: { subject: string; version: number }): void =>
      void imports.push({ subject: reference.subject, version: reference.version, schema })
    const schema = await parseStored(registry, await registry.version(subject), onImport)
    found.push({ subject, schema, compatibility: await ownLevel(registry, subject), imports })
  }
  return found
}

/** A file has one version of each subject. With it, the users of another would get a new one. */
function withNewestImports<Stored extends SchemaResource & Partial<StoredSchema>>(
  stored: readonly Stored[],
  onSkipped: (message: string) => void,
): Stored[] {
  const newest = new Map<string, number>()
  for (const { subject, version } of stored.flatMap(({ imports = [] }) => imports))
    newest.set(subject, Math.max(version, newest.get(subject) ?? 0))
  return stored.filter(({ subject, imports = [] }) => {
    const older = imports.find((one) => one.version !== newest.get(one.subject))
    if (older !== undefined)
      onSkipped(
        `Skipping the schema ${subject}: it imports version ${older.version} of ${older.subject}, and others import a later one`,
      )
    return older === undefined
  })
}

/** Each subject once, after its imports. An imported subject has the version that is imported. */
function withImports(
  stored: readonly (SchemaResource & Partial<StoredSchema>)[],
): SchemaResource[] {
  const bySubject = new Map<string, SchemaResource>()
  const levels = new Map(stored.map(({ subject, compatibility }) => [subject, compatibility]))
  for (const { subject, schema } of [...stored.flatMap(({ imports = [] }) => imports), ...stored]) {
    if (bySubject.has(subject)) continue
    const subjectOf = (imported: Schema) =>
      stored
        .flatMap(({ imports = [] }) => imports)
        .find((reference) => reference.schema === imported)?.subject
    const references = schema.references.map((reference) => ({
      ...reference,
      schema: bySubject.get(subjectOf(reference.schema) ?? '')?.schema ?? reference.schema,
    }))
    bySubject.set(subject, {
      subject,
      schema: { ...schema, references },
      compatibility: levels.get(subject),
    })
  }
  return [...bySubject.values()]
}

async function existingConnectors(
  client: ConnectClient,
  isWanted: Filter,
): Promise<ConnectorResource[]> {
  const found: ConnectorResource[] = []
  for (const [name, { info, status }] of await readConnectors(client)) {
    if (!isWanted(name)) continue
    const { secrets } = await validateConnector(client, info.config)
    const entries = Object.entries(info.config).filter(
      ([key]) => key !== 'name' && key !== CREATOR_KEY,
    )
    const secret = entries.filter(([key, value]) => isSecret(key, value, secrets))
    const state = status?.connector.state
    found.push({
      name,
      config: Object.fromEntries(entries),
      secretKeys: secret.map(([key]) => key),
      state: state === 'PAUSED' || state === 'STOPPED' ? state : undefined,
    })
  }
  return found
}
