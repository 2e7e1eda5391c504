// Takes the stored connectors through the steps of their start, up to the call of the plugin that
// would open the other system. It joins no group and writes nothing.
import { KafkaClientError } from '@samsa/client'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import type { LogLine } from '@samsa/node-runtime'
import type { LoggerLevels } from '@samsa/ports'
import { verdictFor } from '@samsa/service-kit'
import type { StartVerdict } from '@samsa/service-kit'
import { chunksOf, listSecrets, messageOf, present, redactText } from '@samsa/stdx'
import { parseSettings } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { connectorSettings } from '../config/connector-settings.ts'
import { validateConnector } from '../config/validation.ts'
import { connectionOf, javaGroupNames, matching, WorkerConfig } from '../config/worker-config.ts'
import { workId } from '../group/work.ts'
import { sinkPipeline } from '../pipeline/sink-pipeline.ts'
import { sourcePipeline } from '../pipeline/source-pipeline.ts'
import { loadTaskPlugins } from '../task/task-host.ts'
import { configureConnector, resolveConnector } from './connector-run.ts'
import { Services } from './services.ts'
import { buildTaskSpec } from './task-spec.ts'
import type { WorkerSetup } from './worker-options.ts'
import { loadPlugins, readConfig } from './worker.ts'

/** A plugin's `validate` may wait a minute for its server. */
const AT_ONCE = 8
const ON_JAVA = "It runs on Apache's worker, whose plugins this check does not load."

/**
 * What a distributed worker of this version would do with its settings and with each stored
 * connector. It reads the worker's topics with `client`, which has Kafka's keys of a client.
 */
export async function checkConnectors(
  options: WorkerSetup,
  client: Properties,
): Promise<StartVerdict[]> {
  const connection = connectionOf(client)
  const lines: LogLine[] = []
  const logging = createLogging({ level: 'WARN', sink: (line) => void lines.push(line) })
  const takeLogged = (): string[] =>
    lines.splice(0).flatMap((line) => (line.logger === 'samsa.connect' ? describeLine(line) : []))
  const ofWorker = (verdict: StartVerdict['verdict'], reasons: readonly unknown[]) => {
    const secrets = listSecrets(options.properties)
    const hidden = reasons.map((reason) => redactText(messageOf(reason), secrets))
    return verdictFor('Connect cluster', options.properties['group.id'] ?? '', verdict, hidden)
  }
  await using opened = new AsyncDisposableStack()
  let services: Services
  try {
    services = openServices(opened, readConfig(options), logging)
    await loadPlugins(services, options)
  } catch (error) {
    return [ofWorker('stops', [error])]
  }
  const ignored = takeLogged()
  const group = present(services.config.distributed, 'the worker is distributed')['group.id']
  const javaKeys = { ...services.config.properties, ...javaGroupNames(group) }
  const java = openServices(opened, new WorkerConfig('distributed', javaKeys), logging)
  const failures: unknown[] = []
  for (const worker of [services, java])
    await readConnectors(worker, connection).catch((error: unknown) =>
      failures.push(`Its connectors cannot be read: ${messageOf(error)}`),
    )
  const unread = [...failures, ...takeLogged()]
  const verdicts = [ofWorker(unread.length > 0 ? 'unknown' : 'ignores', [...unread, ...ignored])]
  for (const names of chunksOf([...services.stores.configs.connectors.keys()], AT_ONCE))
    verdicts.push(...(await Promise.all(names.map((name) => judge(services, name, connection)))))
  for (const name of java.stores.configs.connectors.keys())
    verdicts.push(verdictFor('connector', name, 'unknown', [ON_JAVA]))
  return verdicts
}

function describeLine({ message, fields }: LogLine): string {
  return Object.keys(fields).length === 0 ? message : `${message}: ${JSON.stringify(fields)}`
}

function openServices(stack: AsyncDisposableStack, config: WorkerConfig, logging: LoggerLevels) {
  const world = stack.adopt(createNodeWorld(), (own) => own.close())
  return stack.adopt(new Services(config, logging, { world }), async (services) => {
    services.changes.close()
    await services.stores.close()
    await services.kafka.close()
  })
}

async function readConnectors({ config, kafka, stores }: Services, connection: Properties) {
  const topic = config.distributed?.['config.storage.topic'] ?? ''
  await using admin = kafka.admin(connection)
  const outcome = (await admin.describeTopics([topic])).get(topic)
  if (KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION')) return
  if (outcome instanceof Error) throw new Error(`${topic}: ${outcome.message}`)
  await stores.inspect(connection)
}

async function judge(services: Services, name: string, connection: Properties) {
  const { statuses } = services.stores
  const now = [statuses.statuses.get(workId(name)) ?? [], statuses.tasksOf(name)].flat()
  const hasFailed = now.some(({ state }) => state === 'FAILED')
  const result = (verdict: StartVerdict['verdict'], reasons: readonly string[]): StartVerdict => {
    const all = hasFailed && reasons.length > 0 ? [...reasons, 'It has failed already.'] : reasons
    const hidden = all.map((reason) => services.secrets.redact(name, reason))
    return verdictFor('connector', name, verdict, hidden)
  }
  let connector: ReturnType<typeof resolveConnector>
  try {
    connector = await rehearse(services, name, connection)
  } catch (error) {
    return result('stops', [messageOf(error)])
  }
  // The plugin's start is not called. Its validation makes most of the same checks, and some more.
  const doubts = await validateConnector(services, { ...connector.raw, name }).then(
    (report) => report.errors,
    (error: unknown) => [messageOf(error)],
  )
  if (doubts.length > 0) return result('unknown', ['Its validation fails:', ...doubts])
  const isNew = (warning: string): boolean => !now.some(({ trace }) => trace?.includes(warning))
  return result('ignores', [...connector.warnings.values()].filter(isNew))
}

/** Rejects with the error at which the connector or one of its tasks would fail. */
async function rehearse(services: Services, name: string, connection: Properties) {
  const connector = resolveConnector(services, name)
  configureConnector(services, connector.plugin, connector.properties)
  parseSettings(connectorSettings, connector.properties)
  // A stopped connector has no tasks.
  const taskCount = services.stores.configs.connectors.get(name)?.tasks.length || 1
  for (let task = 0; task < taskCount; task++) {
    const ended = new AbortController()
    await rehearseTask(services, name, task, connection, ended.signal).finally(() => ended.abort())
  }
  return connector
}

async function rehearseTask(
  services: Services,
  name: string,
  taskId: number,
  connection: Properties,
  signal: AbortSignal,
): Promise<void> {
  const spec = buildTaskSpec(services, name, taskId)
  const { properties } = spec
  const { connector, setup: plugins } = await loadTaskPlugins(spec)
  const setup = { ...services.createContext(properties, signal), taskId, ...plugins }
  const isSink = connector?.kind === 'sink'
  if (isSink) await sinkPipeline(setup, async () => async () => {})
  else await sourcePipeline(setup)
  parseSettings(connector?.settings ?? {}, properties)
  // A client checks its settings when it is created. It must not get the worker's credentials.
  const given = matching(
    services.config.clientProperties(isSink ? 'consumer' : 'producer', properties),
    (key) => !/^(bootstrap|security|sasl|ssl|impersonation)/.test(key),
  )
  const keys = { ...given, ...connection }
  const { kafka } = services
  await (isSink ? kafka.consumer({ 'group.id': name, ...keys }) : kafka.producer(keys)).close()
}
