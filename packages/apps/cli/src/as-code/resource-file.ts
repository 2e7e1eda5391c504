import { readFileSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import type {
  ConfigKeyResource,
  ConnectorResource,
  Resources,
  SchemaResource,
  TopicResource,
  UserResource,
} from '@samsa/resources'
import { parseSchemaFiles } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { readAcls, readQuotas } from './access-sections.ts'
import { YamlValue } from './yaml-value.ts'

type Environment = Readonly<Record<string, string | undefined>>

interface FileContext {
  readonly environment: Environment
  /** A path of the file is relative to its folder. */
  pathOf(value: YamlValue): string
}

const LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const

/**
 * Reads the file of docs/operate/as-code.md with its schemas and secrets. Throws a CommandError
 * with the file and line of each error.
 */
export function readResourceFile(path: string, environment: Environment): Resources {
  const pathOf = (value: YamlValue): string =>
    isAbsolute(value.text()) ? value.text() : join(dirname(path), value.text())
  const context = { environment, pathOf }
  return YamlValue.read(path, readText(path), (root) => {
    const file = root.fields([
      'owner',
      'topics',
      'schemas',
      'configs',
      'users',
      'acls',
      'quotas',
      'connectors',
    ])
    return {
      owner: file.owner?.text() || root.fail('the file needs an owner, such as the name of a team'),
      topics: eachEntry(file.topics, (entry) => [readTopic(entry)]),
      schemas: file.schemas?.attempt((section) => readSchemas(section, context)).flat() ?? [],
      configs: file.configs?.attempt((section) => readConfigs(section, context)).flat() ?? [],
      users: eachEntry(file.users, (entry) => readUser(entry, context)),
      acls: file.acls?.items().flatMap((entry) => entry.attempt(readAcls).flat()) ?? [],
      quotas: file.quotas?.items().flatMap((entry) => entry.attempt(readQuotas).flat()) ?? [],
      connectors: eachEntry(file.connectors, (entry) => [readConnector(entry, context)]),
    }
  })
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    throw new CommandError(`Cannot read ${path}: ${messageOf(error).replace(/, \w+ '.*/, '')}`)
  }
}

function eachEntry<T>(section: YamlValue | undefined, read: (entry: YamlValue) => T[]): T[] {
  return (section?.attempt((node) => node.entries()).flat() ?? []).flatMap((entry) =>
    entry.attempt(read).flat(),
  )
}

/** A list is joined with commas, as Kafka writes it. */
function configValue(value: YamlValue): string {
  const items = value.items()
  return items.length === 0 && !value.isList
    ? value.text()
    : items.map((item) => item.text()).join(',')
}

/**
 * `{ env: NAME }` or `{ file: PATH }`. The line break at the end of a file is not part of the
 * secret.
 */
function resolveSecret(value: YamlValue, context: FileContext): string {
  const { env, file } = value.isMap ? value.fields(['env', 'file']) : {}
  if (env !== undefined && file === undefined)
    return context.environment[env.text()] || value.fail(`the variable ${env.text()} is not set`)
  if (file !== undefined && env === undefined)
    return readText(context.pathOf(file)).replace(/\r?\n$/, '') || value.fail('the file is empty')
  return value.fail(`${value.name} must be { env: NAME } or { file: PATH }`)
}

function readTopic(entry: YamlValue): TopicResource {
  const { partitions, replicationFactor, configs } = entry.fields([
    'partitions',
    'replicationFactor',
    'configs',
  ])
  return {
    name: entry.name,
    source: entry.source,
    partitions: partitions?.integer(),
    replicationFactor: replicationFactor?.integer(),
    configs: Object.fromEntries(
      configs?.entries().map((item) => [item.name, item.isNull ? null : configValue(item)]) ?? [],
    ),
  }
}

function readSchemas(section: YamlValue, context: FileContext): SchemaResource[] {
  const entries = eachEntry(section, (entry) => {
    const { file, compatibility } = entry.isMap
      ? entry.fields(['file', 'compatibility'])
      : { file: entry }
    const path = context.pathOf(file ?? entry.fail(`${entry.name} needs a file`))
    return [{ entry, path, text: readText(path), compatibility: compatibility?.oneOf(LEVELS) }]
  })
  let parsed: Map<string, Schema>
  try {
    parsed = parseSchemaFiles(new Map(entries.map(({ path, text }) => [path, text])))
  } catch (error) {
    return (entries.find(({ path }) => messageOf(error).startsWith(path))?.entry ?? section).fail(
      messageOf(error),
    )
  }
  // The map has each schema after its imports.
  return [...parsed].flatMap(([file, schema]) =>
    entries.flatMap(({ entry, path, compatibility }) =>
      path === file ? { subject: entry.name, source: entry.source, schema, compatibility } : [],
    ),
  )
}

function readConfigs(section: YamlValue, context: FileContext): ConfigKeyResource[] {
  const { cluster, brokers, groups, clientMetrics } = section.fields([
    'cluster',
    'brokers',
    'groups',
    'clientMetrics',
  ])
  const listKeys = (
    type: ConfigKeyResource['type'],
    entity: string,
    keys: YamlValue | undefined,
  ): ConfigKeyResource[] =>
    eachEntry(keys, (entry) => {
      const value = entry.isMap ? resolveSecret(entry, context) : configValue(entry)
      return [{ type, entity, key: entry.name, value, isSecret: entry.isMap, source: entry.source }]
    })
  return [
    ...listKeys('BROKER', '', cluster),
    ...eachEntry(brokers, (entry) =>
      listKeys(
        'BROKER',
        /^\d+$/.test(entry.name) ? entry.name : entry.fail('a broker is named by its id'),
        entry,
      ),
    ),
    ...eachEntry(groups, (entry) => listKeys('GROUP', entry.name, entry)),
    ...eachEntry(clientMetrics, (entry) => listKeys('CLIENT_METRICS', entry.name, entry)),
  ]
}

function readUser(entry: YamlValue, context: FileContext): UserResource[] {
  const { password, mechanisms, iterations } = entry.fields([
    'password',
    'mechanisms',
    'iterations',
  ])
  const user = {
    name: entry.name,
    source: entry.source,
    iterations: iterations?.integer(),
    password: password && resolveSecret(password, context),
  }
  const all = mechanisms
    ?.givenItems()
    .map((item) => item.oneOf(['SCRAM-SHA-256', 'SCRAM-SHA-512'])) ?? ['SCRAM-SHA-512' as const]
  if (all.length === 0) entry.fail('a user needs a mechanism')
  return all.map((mechanism) => ({ ...user, mechanism }))
}

function readConnector(entry: YamlValue, context: FileContext): ConnectorResource {
  const { config, state } = entry.fields(['config', 'state'])
  const values = config?.entries() ?? entry.fail(`${entry.name} needs a config`)
  const named = values.find(({ name }) => name === 'name')
  if (named !== undefined && named.text() !== entry.name)
    named.fail(`the connector already has the name ${entry.name}`)
  const valueOf = (node: YamlValue): string | null =>
    node.isMap ? resolveSecret(node, context) : node.isNull ? null : configValue(node)
  return {
    name: entry.name,
    source: entry.source,
    state: state?.oneOf(['RUNNING', 'PAUSED', 'STOPPED']),
    config: Object.fromEntries(values.map((part) => [part.name, valueOf(part)])),
    secretKeys: values.filter(({ isMap }) => isMap).map(({ name }) => name),
  }
}
