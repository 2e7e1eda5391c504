import { resolve } from 'node:path'
import type { BrokerConfig, LoadedConfig } from '@samsa/config'
import {
  createLogging,
  collectLessOften,
  honorThreadHeapLimits,
  limitYoungGeneration,
  optimizeEarly,
} from '@samsa/node-runtime'
import { planServices, runNode } from '@samsa/platform/node'
import type { PlanOptions } from '@samsa/platform/node'
import {
  announceNode,
  choosePorts,
  DEFAULT_LISTENERS,
  defaultFile,
  HAS_PROC,
  listenersOn,
  parsePort,
  providerAccess,
  QUICK_GROUPS,
  readStartConfiguration,
  requireOnlyBroker,
} from '@samsa/platform/setup'
import type { Logger, LoggerLevels } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { CommandError, stopInOwnTime, untilInterrupted } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { strandedData } from '../machine/broker-directories.ts'
import {
  applyLogLevels,
  hasLogLevels,
  readyLineOfKafka,
  variablesWithoutEffect,
} from './container-variables.ts'
import { startPage, terminalText } from './start-page.ts'

export interface StartOptions extends PlanOptions {
  readonly demo?: boolean
  readonly override: readonly string[]
  /** All values of `--port`. */
  readonly port?: readonly string[]
  /**
   * The parent process is a supervisor: it gets a message when the node is ready, and the node
   * stops when it ends.
   */
  readonly supervised?: boolean
  /** The command is `kafka-server-start`, which runs one node. */
  readonly isKafkaTool?: boolean
}

/** Runs a node until SIGTERM or Ctrl-C. Returns the exit code. */
export async function startNodeCommand(terminal: Terminal, options: StartOptions): Promise<number> {
  stopInOwnTime()
  // The launcher of the archive cannot pass a size to Node.
  limitYoungGeneration()
  honorThreadHeapLimits()
  optimizeEarly()
  collectLessOften()
  if (options.supervised === true) stopWithParent(terminal)
  const { loaded, httpPort } = await configure(options)
  const { config } = loaded
  if (config === undefined) {
    throw new CommandError(
      `The configuration is invalid:\n${loaded.problems.map((problem) => `  ${problem}`).join('\n')}`,
    )
  }
  const isOneOfSeveral = config.get('broker.processes') > 1
  if (options.supervised !== true) {
    const [stranded] = strandedData(config)
    if (stranded !== undefined) throw new CommandError(`${stranded.problem}\n  ${stranded.advice}`)
    if (isOneOfSeveral) return await startBrokers(terminal, config, loaded.isDefaultNode, options)
  }
  const { env } = process
  // With a log format or log levels in the environment, the terminal shows Kafka's log lines.
  const wantsLog = isOneOfSeveral || env['SAMSA_LOG_FORMAT'] !== undefined || hasLogLevels(env)
  const isTerminal = process.stdout.isTTY && !wantsLog
  const logging = openLogging(terminal, isTerminal, loaded, options)
  const logger = logging.logger('samsa')
  const nodeFile = loaded.isDefaultNode ? undefined : options.config
  const plan = planServices(config, { ...options, config: nodeFile })
  const newClusterId = env['CLUSTER_ID']?.trim() || undefined
  await using spans = exportsSpans(env)
    ? (await import('@samsa/platform/span-export')).exportSpans(config.nodeId, logger)
    : undefined
  announce(config, options, [], logger)
  const starting = runNode({
    config,
    logging,
    plan,
    httpPort,
    newClusterId,
    configFile: options.config,
    kafkaPort: parsePort(options.port ?? []),
    providers: providerAccess,
    onSpan: spans?.report,
    hasDemo: options.demo === true,
    tunesV8: true,
  })
  const node = await Promise.race([starting, untilInterrupted(terminal.interrupted)])
  if (node === undefined) {
    logger.info('Stopped before the node was ready')
    return 0
  }
  if (newClusterId !== undefined && node.clusterId !== newClusterId)
    logger.warn(
      `CLUSTER_ID=${newClusterId} is ignored: the data in ${config.logDirs.join(', ')} belongs to cluster ${node.clusterId}`,
    )
  const { listeners, clusterId, urls, metricsUrl } = node
  announce(config, options, [...listeners, ...urls.values()], logger)
  logger.info('Ready for clients', {
    listeners: listeners.join(','),
    clusterId,
    nodeId: config.nodeId,
  })
  if (env['SAMSA_IN_IMAGE'] === 'true') logger.info(readyLineOfKafka(config.nodeId))
  if (isTerminal || nodeFile === undefined) {
    const reasons = Array.from(
      node.notServed,
      ([name, reason]) => [name, `not served: ${reason}`] as const,
    )
    const outcomes = new Map([...urls, ...reasons])
    await terminal.out(
      startPage({
        listeners: withProtocols(listeners, config),
        directories: config.logDirs,
        urls: new Map(plan.map(({ name }) => [name, outcomes.get(name) ?? ''])),
        metricsUrl,
        hasDemo: options.demo,
      }),
    )
  }
  if (options.supervised === true) process.send?.('ready', () => {})
  setTimeout(
    collectStartGarbage,
    plan.length > 1 ? COLLECT_AFTER_MS.services : COLLECT_AFTER_MS.broker,
  ).unref()
  const fatal = await Promise.race([node.failed, untilInterrupted(terminal.interrupted)])
  if (fatal !== undefined)
    logger.error('The node stops after a fatal error', { error: fatal.message })
  await node.close()
  if (isTerminal && fatal === undefined) await terminal.out('\nSamsa has stopped.\n')
  return fatal === undefined ? 0 : 1
}

/** Runs the brokers of `broker.processes`. Returns the exit code. */
async function startBrokers(
  terminal: Terminal,
  config: BrokerConfig,
  isDefaultNode: boolean,
  options: StartOptions,
): Promise<number> {
  const file = options.config ?? defaultFile()
  if (file === undefined || isDefaultNode)
    throw new CommandError(
      'broker.processes needs a whole server.properties: see docs/operate/machines.md. samsa cluster start needs none',
    )
  if (options.isKafkaTool === true)
    throw new CommandError(`broker.processes needs another command: samsa start -c ${file}`)
  const serviceArgs = [
    ...(options.with ?? []).map((names) => `--with=${names}`),
    ...(options.without ?? []).map((names) => `--without=${names}`),
    ...(options.demo === true ? ['--demo'] : []),
  ]
  const { runBrokers } = await import('../machine/run-brokers.ts')
  await runBrokers(terminal, config, { file, override: options.override, serviceArgs })
  return 0
}

/** Lets `samsa stop` and `samsa doctor` find this process. */
function announce(
  { logDirs }: BrokerConfig,
  { config }: StartOptions,
  addresses: readonly string[],
  logger: Logger,
): void {
  if (HAS_PROC) return
  const ports = addresses
    .flatMap((address) => /:(\d+)(?:\/|$)/.exec(address)?.[1] ?? [])
    .map(Number)
  try {
    announceNode({ configPath: config && resolve(config), logDirs, ports })
  } catch (error) {
    logger.warn(`samsa stop will not find this node: ${messageOf(error)}`)
  }
}

/** Creates the loggers, and logs the warnings about the configuration. */
function openLogging(
  terminal: Terminal,
  isTerminal: boolean,
  loaded: LoadedConfig,
  options: StartOptions,
): LoggerLevels {
  const { env } = process
  // The brokers of a machine share one log.
  const isShared = (loaded.config?.get('broker.processes') ?? 1) > 1
  const fields = isShared ? { process: loaded.config?.nodeId } : undefined
  const logging = createLogging(
    isTerminal ? { sink: (line) => terminal.err(terminalText(line)) } : { fields },
  )
  const logger = logging.logger('samsa')
  for (const warning of [
    ...loaded.warnings,
    ...variablesWithoutEffect(env),
    ...applyLogLevels(logging, env),
  ])
    logger.warn(warning)
  if (options.config !== undefined) for (const note of loaded.notes) logger.info(note)
  return logging
}

function exportsSpans(env: NodeJS.ProcessEnv): boolean {
  const isOff =
    env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true' || env['OTEL_TRACES_EXPORTER'] === 'none'
  return (
    !isOff &&
    Boolean(env['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'] || env['OTEL_EXPORTER_OTLP_ENDPOINT'])
  )
}

function stopWithParent({ interrupted }: Terminal): void {
  // A second signal would end a node that is already stopping.
  const stop = (): void => void (interrupted.aborted || process.emit('SIGTERM', 'SIGTERM'))
  if (process.connected) process.once('disconnect', stop)
  else stop()
}

/**
 * Reads the configuration. If it has no listeners, `--port` sets the port, and the other ports are
 * free ones.
 */
async function configure({
  config = defaultFile(),
  override,
  port: given = [],
}: StartOptions): Promise<{
  loaded: ReturnType<typeof readStartConfiguration>
  httpPort?: number
}> {
  const port = parsePort(given)
  const loaded = readStartConfiguration(config, override, process.cwd(), QUICK_GROUPS)
  if (loaded.zooKeeper !== undefined) await requireOnlyBroker(loaded.zooKeeper)
  if (loaded.isDefaultNode && loaded.properties.get('listeners') === DEFAULT_LISTENERS) {
    const ports = await choosePorts(port)
    return {
      loaded: readStartConfiguration(
        config,
        override,
        process.cwd(),
        new Map([...QUICK_GROUPS, ...listenersOn(ports)]),
      ),
      httpPort: ports.http,
    }
  }
  if (port !== undefined)
    throw new CommandError(
      `--port ${port} conflicts with listeners=${loaded.properties.get('listeners') ?? ''}: set the port in listeners, or remove one of the two`,
    )
  return { loaded }
}

function withProtocols(addresses: readonly string[], { brokerListeners }: BrokerConfig): string[] {
  return brokerListeners.map(
    ({ securityProtocol }, at) =>
      `${addresses[at]}${securityProtocol === 'PLAINTEXT' ? '' : ` (${securityProtocol})`}`,
  )
}

/** The garbage collection must not delay the first responses. */
const COLLECT_AFTER_MS = { broker: 300, services: 2000 }
/** It blocks the event loop, by half a millisecond for each MiB of the heap. */
const COLLECT_MAX_BYTES = 100 * 2 ** 20

/** The start leaves 10 MiB of garbage, which an idle node would keep. The launcher exposes `gc`. */
function collectStartGarbage(): void {
  if (process.memoryUsage().heapUsed > COLLECT_MAX_BYTES) return
  void globalThis.gc?.({ type: 'major', flavor: 'last-resort', execution: 'sync' })
}
