import type {
  ConfigDefinition,
  ConfigValidation,
  ConnectorStatus,
  StateInfo,
} from '@samsa/connect-client'
import { rejectWith } from '@samsa/http'
import * as v from 'valibot'
import { compareText, listSecrets, redactConfig, redactText, restoreSecrets } from '@samsa/stdx'
import { parseJson, printJson } from '@samsa/values'
import type {
  ConnectApi,
  Connector,
  ConnectorField,
  ConnectorSummary,
  Output,
  WorkState,
} from '../api/api.ts'
import { HIDDEN } from '../messages/masking.ts'
import { ifAvailable } from '../server/failure.ts'
import { connectCluster, find, fromAllClusters, locate } from './connect-clusters.ts'
import type { ConnectCluster } from './connect-clusters.ts'
import { untilVisible } from './lookups.ts'
import { fields, int32, name as nonEmpty, optional, texts } from './operation.ts'
import type { Call, Operations } from './operation.ts'

type Config = Record<string, string>

const MASKED_TEXT = "Hidden, because it could quote a masked record. See the worker's log."
const ofCluster = fields({ connect: optional(nonEmpty) })
const ofConnector = fields({ name: nonEmpty })

export const connectOperations: Operations<keyof ConnectApi> = {
  connectors: {
    summary: 'Lists the connectors',
    kind: 'read',
    input: ofCluster,
    run: (call, { connect }) =>
      connect === undefined
        ? fromAllClusters(call, listConnectors)
        : listConnectors(connectCluster(call, connect)),
  },
  connector: {
    summary: 'Describes a connector',
    kind: 'read',
    input: ofConnector,
    run: readConnector,
  },
  connectorLogs: {
    summary: 'Returns the warnings and latest log lines of a connector',
    kind: 'read',
    input: ofConnector,
    run: readLogs,
  },
  connectorPlugins: {
    summary: 'Lists the installed connector plugins',
    kind: 'read',
    input: ofCluster,
    run: (call, { connect }) => connectCluster(call, connect).client.plugins(),
  },
  validateConnector: {
    summary: 'Validates the configuration of a connector',
    kind: 'trial',
    input: fields({ ...ofCluster.entries, config: texts }),
    audited: ({ connect, config }) => ({
      connect,
      name: config['name'],
      class: config['connector.class'],
      keys: Object.keys(config),
    }),
    async run(call, { config, connect: clusterName }) {
      const connect = connectCluster(call, clusterName)
      // A validation connects to the addresses in the configuration, with the stored secrets.
      if (call.isReadOnly)
        return (await fetchDefinitions(connect, config)).map((definition) => toField(definition))
      const restored = await withStoredSecrets(connect, config)
      const { configs } = await quotingNoSecrets(
        restored,
        connect.client.validate(requireClass(config), restored),
      )
      const secrets = listSecrets(
        restored,
        Object.keys(config).filter((key) => config[key] === HIDDEN),
      )
      return configs.flatMap(({ definition, value }) =>
        definition ? [toField(definition, value, secrets)] : [],
      )
    },
  },
  saveConnector: {
    summary: 'Creates or changes a connector',
    kind: 'change',
    input: fields({ name: nonEmpty, config: texts, isNew: v.boolean() }),
    // Only the plugin knows which values are secret.
    audited: ({ name, isNew, config }) => ({
      name,
      isNew,
      class: config['connector.class'],
      keys: Object.keys(config),
    }),
    async run(call, { name: fullName, config: given, isNew }) {
      const { connect, name } = locate(call, fullName)
      const config = await withStoredSecrets(connect, { ...given, name })
      await quotingNoSecrets(
        config,
        isNew ? connect.client.create(name, config) : connect.client.configure(name, config),
      )
      await untilVisible(
        call,
        async () => (await ifAvailable(connect.client.status(name))) !== null,
      )
    },
  },
  operateConnector: {
    summary: 'Runs an action, such as a restart, on a connector',
    kind: 'change',
    input: fields({
      name: nonEmpty,
      action: v.picklist([
        'pause',
        'resume',
        'stop',
        'restart',
        'restart-failed',
        'reset-offsets',
        'delete',
      ]),
      task: optional(int32),
    }),
    async run(call, { name: fullName, action, task }) {
      const { connect, name } = locate(call, fullName)
      if (task !== undefined && action !== 'restart')
        rejectWith(400, 'A single task can only be restarted')
      if (action === 'restart') await connect.client.restart(name, task ?? 'all')
      else if (action === 'restart-failed') await connect.client.restart(name, 'failed')
      else if (action === 'reset-offsets') await connect.client.resetOffsets(name)
      else if (action === 'delete') await connect.client.delete(name)
      else await connect.client.change(name, action)
    },
  },
}

export async function listConnectors(connect: ConnectCluster): Promise<ConnectorSummary[]> {
  const { client } = connect
  const found = (await ifAvailable(client.list('status', 'info'))) ?? (await client.list('status'))
  return Object.entries(found)
    .map(([name, { status, info }]) => toSummary(connect, name, status, info?.config))
    .sort((a, b) => compareText(a.name, b.name))
}

export async function connectorsOfTopic(call: Call, topic: string): Promise<string[]> {
  return await fromAllClusters(call, async (connect) => {
    const names = await connect.client.names()
    const topics = await Array.fromAsync(names, (name) => fetchTopics(connect, name))
    return names
      .filter((_name, index) => topics[index]?.includes(topic))
      .map((name) => connect.prefix + name)
  })
}

async function readConnector(call: Call, input: { name: string }): Promise<Connector> {
  const { connect, name } = await find(call, input.name)
  const { config } = await connect.client.info(name)
  const [status, topics, stored, definitions] = await Promise.all([
    ifAvailable(connect.client.status(name)),
    fetchTopics(connect, name),
    connect.client.offsets(name).catch(() => '{}'),
    ifAvailable(fetchDefinitions(connect, config)),
  ])
  const secretKeys = definitions
    ?.filter(({ type }) => type === 'PASSWORD')
    .map((definition) => definition.name)
  return {
    ...toSummary(connect, name, status ?? undefined, config),
    config: redactConfig(config, secretKeys, HIDDEN),
    topics,
    offsets: parseOffsets(stored),
  }
}

function parseOffsets(json: string): Connector['offsets'] {
  const offsets: { partition: unknown; offset: unknown }[] = Object(parseJson(json)).offsets ?? []
  return offsets.map(({ partition, offset }) => ({
    partition: printJson(partition),
    offset: printJson(offset),
  }))
}

async function readLogs(call: Call, input: { name: string }): Promise<Output<'connectorLogs'>> {
  const { connect, name } = await find(call, input.name)
  const workers = await ifAvailable(connect.client.diagnostics(name))
  if (workers === null) return null
  const info = await ifAvailable(connect.client.info(name))
  if (connect.isMasked(info?.config)) return { warnings: [MASKED_TEXT], lines: [] }
  const lines = workers.flatMap(({ logs }) => logs).sort((a, b) => a.atMs - b.atMs)
  const pairs = (values: object): string[] =>
    Object.entries(values).map(([key, value]) => `${key}=${JSON.stringify(value)}`)
  return {
    warnings: workers.flatMap(({ worker_id, error, warnings }) =>
      error
        ? [`The worker ${worker_id} does not respond: ${error}`]
        : warnings.map(({ message }) => message),
    ),
    lines: lines.map((line) => ({
      atMs: line.atMs,
      level: line.level,
      text: [line.message, ...pairs(line.fields)].join(' '),
    })),
  }
}

async function fetchTopics(connect: ConnectCluster, name: string): Promise<string[]> {
  return (await ifAvailable(connect.client.topics(name))) ?? []
}

async function fetchDefinitions(
  connect: ConnectCluster,
  config: Config,
): Promise<ConfigDefinition[]> {
  return await connect.client.definitions(requireClass(config))
}

async function withStoredSecrets(connect: ConnectCluster, config: Config): Promise<Config> {
  if (!Object.values(config).includes(HIDDEN)) return config
  const stored = config['name'] ? await ifAvailable(connect.client.info(config['name'])) : null
  // A worker with authentication returns its own placeholder, and restores that itself.
  return restoreSecrets(config, stored?.config ?? {}, (message) => rejectWith(400, message), HIDDEN)
}

/** The rejection of a worker goes to the page and to the audit log. */
function quotingNoSecrets<T>(config: Config, response: Promise<T>): Promise<T> {
  return response.catch((error: Error) =>
    Promise.reject(
      Object.assign(error, { message: redactText(error.message, listSecrets(config)) }),
    ),
  )
}

function toSummary(
  connect: ConnectCluster,
  name: string,
  status: ConnectorStatus | undefined,
  config: Config | undefined,
): ConnectorSummary {
  const secrets = listSecrets(config ?? {})
  const toState = (work?: StateInfo): WorkState => ({
    state: work?.state ?? 'UNASSIGNED',
    workerId: work?.worker_id ?? '',
    trace: work?.trace
      ? connect.isMasked(config)
        ? MASKED_TEXT
        : redactText(work.trace, secrets)
      : null,
  })
  const tasks = status?.tasks.map((task) => ({ id: task.id, ...toState(task) })) ?? []
  return {
    name: connect.prefix + name,
    connect: connect.name,
    type: status?.type ?? 'unknown',
    class: config?.['connector.class'] ?? null,
    ...toState(status?.connector),
    tasks,
  }
}

function toField(
  definition: ConfigDefinition,
  value?: ConfigValidation['configs'][number]['value'],
  secrets: readonly string[] = [],
): ConnectorField {
  const { name, type, importance } = definition
  return {
    name,
    type,
    importance,
    label: definition.display_name ?? name,
    group: definition.group ?? '',
    isRequired: definition.required,
    isVisible: value?.visible ?? true,
    defaultValue: definition.default_value,
    documentation: definition.documentation ?? '',
    choices: value?.recommended_values ?? [],
    errors: value?.errors.map((message) => redactText(message, secrets)) ?? [],
  }
}

function requireClass(config: Config): string {
  return config['connector.class'] || rejectWith(400, 'The configuration needs connector.class')
}
