import { existsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createNodeWorld } from '@samsa/node-runtime'
import { deriveBindings, patternText } from '@samsa/operations'
import { SOURCE_FOLDER } from '@samsa/platform/setup'
import { importResources, readableText } from '@samsa/resources'
import type {
  AclResource,
  ConfigKeyResource,
  QuotaResource,
  Resources,
  SchemaResource,
} from '@samsa/resources'
import { counted, messageOf } from '@samsa/stdx'
import { stringify } from 'yaml'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import type { Result } from '../json-result.ts'
import { DEFAULT_ENTITY, ENTITY_TYPES, RESOURCE_TYPES } from './access-sections.ts'
import { withTarget } from './target.ts'
import type { TargetOptions } from './target.ts'

const EXTENSIONS = { AVRO: '.avsc', JSON: '.json', PROTOBUF: '.proto' }

/**
 * `samsa resources export`. It changes nothing in the cluster, overwrites no file, and writes no
 * secret.
 */
export async function importCommand(
  terminal: Terminal,
  file: string,
  options: TargetOptions & { readonly owner: string; readonly prefix?: string },
): Promise<Result> {
  // A cluster need not have a registry or Connect, so a service whose address was not given may be
  // absent.
  const ifThere = async <T>(
    service: T,
    probe: Promise<unknown> | undefined,
    url: string | undefined,
    what: string,
  ) =>
    await probe?.then(
      () => service,
      (error: unknown) =>
        url === undefined
          ? void terminal.err(`Skipping ${what}: ${messageOf(error)}\n`)
          : Promise.reject(error),
    )
  const resources = await withTarget(options, async (target) => {
    const registry = await ifThere(
      target.registry,
      target.registry?.subjects(),
      options.registry,
      'schemas',
    )
    const connect = await ifThere(
      target.connect,
      target.connect?.names(),
      options.connect,
      'connectors',
    )
    return await importResources(
      { ...target, registry, connect },
      options.owner,
      options.prefix,
      (message) => terminal.err(`${message}\n`),
    )
  })
  const variables: string[] = []
  const secret = (name: string): { env: string } => {
    const stem = name
      .toUpperCase()
      .replace(/[^A-Z\d]+/g, '_')
      .replace(/^\d/, '_$&')
    let env = stem
    // Names such as a-b and a.b have the same stem, and must not get the same secret.
    for (let number = 2; variables.includes(env); number++) env = `${stem}_${number}`
    variables.push(env)
    return { env }
  }
  const files = new Map(
    resources.schemas.map((schema) => [
      join(dirname(file), schemaPath(schema, resources.schemas)),
      schemaText(schema),
    ]),
  )
  files.set(
    file,
    stringify(buildDocument(resources, secret), { aliasDuplicateObjects: false, lineWidth: 0 }),
  )
  const taken = [...files.keys()].findLast((path) => existsSync(path))
  if (taken !== undefined) throw new CommandError(`${taken} exists, and is not overwritten`)
  for (const [path, text] of files) {
    createNodeWorld().disk.makeDirectory(dirname(path), SOURCE_FOLDER)
    writeFileSync(path, text, { flag: 'wx' })
  }
  await terminal.out(
    `Wrote ${file} and ${counted(resources.schemas.length, 'schema file')}. samsa resources apply marks the resources as ${options.owner}'s.\n`,
  )
  if (variables.length > 0)
    await terminal.out(`The file takes its secrets from these variables: ${variables.join(', ')}\n`)
  return { files: [...files.keys()], variables }
}

type Secret = (name: string) => { env: string }

function buildDocument(
  { owner, topics, schemas, configs, users, acls, quotas, connectors }: Required<Resources>,
  secret: Secret,
): object {
  const sections = {
    topics: named(topics, ({ name, partitions, replicationFactor, configs: own = {} }) => [
      name,
      {
        partitions,
        replicationFactor,
        configs: named(Object.entries(own), ([key, value]) => [key, scalar(value)]),
      },
    ]),
    schemas: named(schemas, (version) => [
      version.subject,
      { file: schemaPath(version, schemas), compatibility: version.compatibility },
    ]),
    configs: configs.length === 0 ? undefined : exportConfigs(configs, secret),
    users: named([...Map.groupBy(users, ({ name }) => name)], ([name, same]) => [
      name,
      { mechanisms: same.map((credential) => credential.mechanism) },
    ]),
    acls: acls.length === 0 ? undefined : aclEntries(acls),
    quotas: quotas.length === 0 ? undefined : quotaEntries(quotas),
    connectors: named(connectors, ({ name, state, config, secretKeys = [] }) => [
      name,
      {
        state,
        config: named(Object.entries(config), ([key, value]) => [
          key,
          secretKeys.includes(key) ? secret(`${name} ${key}`) : scalar(value),
        ]),
      },
    ]),
  }
  return { owner, ...sections }
}

/** A map that is sorted by name; undefined if it is empty. */
function named<T>(
  items: readonly T[],
  entryOf: (item: T) => readonly [string, unknown],
): Map<string, unknown> | undefined {
  return items.length === 0
    ? undefined
    : new Map(items.map(entryOf).sort(([a], [b]) => (a < b ? -1 : 1)))
}

/** Numbers and booleans are written without quotes. */
function scalar(value: string | null): unknown {
  if (value === 'true' || value === 'false') return value === 'true'
  return value !== null && /^-?\d/.test(value) && String(Number(value)) === value
    ? Number(value)
    : value
}

function exportConfigs(configs: readonly ConfigKeyResource[], secret: Secret): object {
  const keys = (same: readonly ConfigKeyResource[]) =>
    named(same, ({ entity, key, value, isSecret }) => [
      key,
      isSecret === true ? secret(`${key} ${entity}`.trim()) : scalar(value),
    ])
  const entities = (type: string) => {
    const ofType = configs.filter((config) => config.type === type && config.entity !== '')
    return named([...Map.groupBy(ofType, ({ entity }) => entity)], ([entity, same]) => [
      entity,
      keys(same),
    ])
  }
  const cluster = keys(configs.filter(({ entity }) => entity === ''))
  return {
    cluster,
    brokers: entities('BROKER'),
    groups: entities('GROUP'),
    clientMetrics: entities('CLIENT_METRICS'),
  }
}

function aclEntries(acls: readonly AclResource[]): object[] {
  // A name that contains `*` cannot be written as a pattern.
  const isOdd = ({
    resourceName,
    patternType,
  }: Pick<AclResource, 'resourceName'> & { patternType: string }): boolean =>
    resourceName.includes('*') && (resourceName !== '*' || patternType !== 'LITERAL')
  const { bindings, rest } = deriveBindings(acls.filter((acl) => !isOdd(acl)))
  const hostOf = (host: string): string | undefined => (host === '*' ? undefined : host)
  const similar = Map.groupBy([...rest, ...acls.filter(isOdd)], (acl) =>
    JSON.stringify({ ...acl, operation: '' }),
  )
  const single = [...similar.values()].flatMap((same) =>
    same.slice(0, 1).map((acl) => ({
      principal: acl.principal,
      [acl.permissionType.toLowerCase()]: same.map(({ operation }) => operation).sort(),
      [keyOf(RESOURCE_TYPES, acl.resourceType)]:
        acl.resourceType === 'CLUSTER' ? true : isOdd(acl) ? acl.resourceName : patternText(acl),
      patternType: isOdd(acl) ? acl.patternType : undefined,
      host: hostOf(acl.host),
    })),
  )
  const roles = bindings.map(({ principal, role, topics, host }) => ({
    principal,
    role,
    topic: topics,
    host: hostOf(host),
  }))
  return [...roles, ...single].sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
}

function quotaEntries(quotas: readonly QuotaResource[]): object[] {
  return [...Map.groupBy(quotas, ({ entity }) => entity)].map(([entity, same]) => ({
    ...Object.fromEntries(
      Object.entries(entity)
        .sort(([a], [b]) => (a < b ? 1 : -1))
        .map(([type, name]) => [keyOf(ENTITY_TYPES, type), name ?? DEFAULT_ENTITY]),
    ),
    ...Object.fromEntries(same.map(({ key, value }) => [key, value])),
  }))
}

function keyOf(names: Readonly<Record<string, string>>, value: string): string {
  return Object.keys(names).find((key) => names[key] === value) ?? value
}

/** A file that others import by its path gets that path, if it stays inside the folder. */
function schemaPath({ subject, schema }: SchemaResource, all: readonly SchemaResource[]): string {
  const extension = EXTENSIONS[schema.type]
  const importName =
    all
      .flatMap((version) => version.schema.references)
      .find((reference) => reference.schema === schema)?.name ?? ''
  const isPath = /^(\w[\w.-]*\/)*\w[\w.-]*$/.test(importName) && importName.endsWith(extension)
  return `schemas/${isPath ? importName : encodeURIComponent(subject) + extension}`
}

function schemaText({ schema }: SchemaResource): string {
  return `${readableText(schema.type, schema.text)}\n`
}
