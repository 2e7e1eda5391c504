import { readFileSync, realpathSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { loadBrokerConfig, parseProperties } from '@samsa/config'
import type { BrokerConfig, Properties, ProviderAccess } from '@samsa/config'
import type { StorageConfig } from '@samsa/metadata'
import { SetupError } from '@samsa/service-kit'
import { messageOf, unlessThrown } from '@samsa/stdx'
import { loadInImage, namesQuorum } from './image-configuration.ts'
import type { NodeConfig } from './image-configuration.ts'

/** The listeners of `samsa start` without a configuration. */
export const DEFAULT_LISTENERS = 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093'

export const SINGLE_NODE_DATA = 'samsa-data'
export const SECRETS_FOLDER = 'samsa-security'
/** `samsa secure` writes this file. If it exists, it replaces the defaults of `samsa start`. */
export const SECURED_NODE_FILE = `${SECRETS_FOLDER}/server.properties`

/** The defaults of `samsa start`: a single node on loopback with its data in the current folder. */
export const DEFAULTS: Properties = new Map([
  ['process.roles', 'broker,controller'],
  ['node.id', '1'],
  ['listeners', DEFAULT_LISTENERS],
  ['controller.listener.names', 'CONTROLLER'],
  ['controller.quorum.bootstrap.servers', '127.0.0.1:9093'],
  ['log.dirs', SINGLE_NODE_DATA],
  ['offsets.topic.replication.factor', '1'],
  ['transaction.state.log.replication.factor', '1'],
  ['transaction.state.log.min.isr', '1'],
  ['share.coordinator.state.topic.replication.factor', '1'],
  ['share.coordinator.state.topic.min.isr', '1'],
])

/**
 * A default of a node without a file. With Kafka's default, Connect and every new consumer would
 * wait 3 s for further members.
 */
export const QUICK_GROUPS: Properties = new Map([['group.initial.rebalance.delay.ms', '0']])

/** The environment and the files of this process, for config providers. */
export const providerAccess: ProviderAccess = {
  environment: process.env,
  readFile: (path) => unlessThrown(() => readFileSync(path, 'utf8')),
  realPath: (path) => unlessThrown(() => realpathSync.native(path)),
}

/**
 * Reads the file, if one is given, the environment and the overrides. A file that cannot be read is
 * a SetupError. A broker uses absolute paths of its log directories, the storage tool uses them
 * as given. `defaults` override those of a node without a file.
 */
export function readConfiguration(
  file: string | undefined,
  overrides: readonly string[] = [],
  workingDirectory?: string,
  defaults: Properties = new Map(),
): NodeConfig {
  const propertiesText = file === undefined ? '' : readText(file)
  const sources = { propertiesText, overrides, workingDirectory, ...providerAccess }
  const singleNode = new Map([...DEFAULTS, ...defaults])
  if (process.env['SAMSA_IN_IMAGE'] === 'true') return loadInImage(sources, singleNode)
  return loadBrokerConfig(file === undefined ? { ...sources, defaults: singleNode } : sources)
}

/**
 * The same for the node of `samsa start`. A file that does not say which node it is only tunes the
 * default node.
 */
export function readStartConfiguration(
  file: string | undefined,
  overrides: readonly string[],
  workingDirectory?: string,
  defaults: Properties = new Map(),
): NodeConfig & { readonly isDefaultNode: boolean } {
  const loaded = readConfiguration(file, overrides, workingDirectory, defaults)
  if (file === undefined || namesNode(loaded.properties))
    return { ...loaded, isDefaultNode: file === undefined }
  // The defaults would open the data of the secured node to everyone.
  if (defaultFile() !== undefined)
    throw new SetupError(
      `${file} has no process.roles, and the node of this folder is secured: add the keys to ${SECURED_NODE_FILE}, and leave out -c`,
    )
  const tuned = new Map([...defaults, ...parseProperties(readText(file))])
  const logDir = tuned.get('log.dir')
  if (logDir !== undefined && !tuned.has('log.dirs')) tuned.set('log.dirs', logDir)
  return {
    ...readConfiguration(undefined, overrides, workingDirectory, tuned),
    isDefaultNode: true,
  }
}

function namesNode(properties: Properties): boolean {
  const keys = ['node.id', 'broker.id', 'zookeeper.connect']
  return namesQuorum(properties) || keys.some((key) => properties.has(key))
}

function readText(file: string): string {
  try {
    const text = readFileSync(file, 'utf8')
    // An invalid escape is reported with the name of the file.
    parseProperties(text)
    return text
  } catch (error) {
    throw new SetupError(`Cannot read the configuration file ${file}: ${messageOf(error)}`)
  }
}

/**
 * The file of `samsa start` without `-c`. Throws if its folder cannot be read, because a secured
 * node must not start open.
 */
export function defaultFile(): string | undefined {
  return statSync(SECURED_NODE_FILE, { throwIfNoEntry: false }) === undefined
    ? undefined
    : SECURED_NODE_FILE
}

/**
 * The configuration in a file, for a node that runs in `workingDirectory`. Throws a SetupError if
 * it is not valid.
 */
export function validConfiguration(
  file: string,
  workingDirectory = '.',
  overrides: readonly string[] = [],
): BrokerConfig {
  const { config, problems, properties } = readConfiguration(
    file,
    overrides,
    resolve(workingDirectory),
  )
  if (!namesNode(properties))
    throw new SetupError(
      `${file} only tunes a node. This command needs a whole server.properties, with process.roles, node.id and listeners: see docs/operate/cluster.md`,
    )
  if (config === undefined)
    throw new SetupError(
      `The configuration in ${file} is invalid:${problems.map((problem) => `\n  ${problem}`).join('')}`,
    )
  return config
}

/** The defaults of a node on other ports. */
export function listenersOn({
  kafka,
  controller,
}: {
  readonly kafka: number
  readonly controller: number
}): Properties {
  return new Map([
    ['listeners', `PLAINTEXT://127.0.0.1:${kafka},CONTROLLER://127.0.0.1:${controller}`],
    ['controller.quorum.bootstrap.servers', `127.0.0.1:${controller}`],
  ])
}

/** The part of a node's configuration that the storage tool needs. */
export function buildStorageConfig(config: BrokerConfig): StorageConfig {
  return {
    nodeId: config.nodeId,
    processRoles: config.processRoles,
    logDirs: config.logDirs,
    metadataLogDir: config.metadataLogDir,
    controllerListenerNames: config.controllerListenerNames,
    hasStaticVoters: config.quorumVoters.length > 0,
    controllerListeners: config.advertisedControllerListeners.map((endpoint) => ({
      listener: endpoint.listenerName,
      host: endpoint.host,
      port: endpoint.port,
    })),
    unstableFeatureVersionsEnabled: config.get('unstable.feature.versions.enable'),
  }
}
