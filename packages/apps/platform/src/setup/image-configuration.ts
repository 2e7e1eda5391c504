// In the container image, a node also follows the conventions of Apache Kafka's and Confluent's
// images (docs/operate/docker.md).
import { environmentProperties, loadBrokerConfig } from '@samsa/config'
import type { ConfigSources, LoadedConfig, Properties } from '@samsa/config'
import { SetupError } from '@samsa/service-kit'
import { ZOOKEEPER_ADVICE } from './zookeeper.ts'
import type { ZooKeeperClaim } from './zookeeper.ts'

const SECRETS = '/etc/kafka/secrets'
const VOLUME = '/var/lib/kafka/data'
/** The defaults of Apache Kafka's image. In ours they only exist if they are mounted. */
const OTHER_VOLUMES = ['/tmp/kafka-logs', '/tmp/kraft-combined-logs']
/** Compose files often give 9093 to a listener for clients. */
const CONTROLLER = '127.0.0.1:9089'
const PROTOCOLS = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL'
const QUORUM_KEYS = [
  'process.roles',
  'controller.listener.names',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
]

export interface NodeConfig extends LoadedConfig {
  /** Set if the settings were written for ZooKeeper. The start must call `requireOnlyBroker`. */
  readonly zooKeeper?: ZooKeeperClaim | undefined
}

/** Whether the settings say anything about controllers. */
export function namesQuorum(properties: Properties): boolean {
  return QUORUM_KEYS.some((key) => properties.has(key))
}

/**
 * Loads the configuration of a node in the image. Without settings for a quorum the node runs
 * alone, with `singleNode` as its defaults. Throws a SetupError.
 */
export function loadInImage(sources: ConfigSources, singleNode: Properties): NodeConfig {
  const environment = withSecrets(sources)
  const variables = environmentProperties(environment, 'KAFKA_')
  const given = loadBrokerConfig({ ...sources, environment }).properties
  const isAlone = !namesQuorum(given)
  const warnings: string[] = []
  const connect = given.get('zookeeper.connect') ?? variables.get('zookeeper.connect')
  const zooKeeper =
    isAlone && connect ? claimOf(connect, given, environment['HOSTNAME']) : undefined
  if (zooKeeper !== undefined)
    warnings.push('Samsa keeps no metadata in ZooKeeper: this node is a cluster of its own')
  const unknown = [...variables].flatMap(([key, value]) => (value && !given.has(key) ? [key] : []))
  if (unknown.length > 0)
    warnings.push(`The KAFKA_ variables for these unknown keys are ignored: ${unknown.join(', ')}`)

  const mounted = OTHER_VOLUMES.find((path) => sources.realPath?.(path) !== undefined)
  const loaded = loadBrokerConfig({
    ...sources,
    environment,
    defaults: new Map([
      ...(isAlone ? singleNode : []),
      ['log.dirs', given.get('log.dir') ?? mounted ?? VOLUME],
    ]),
    overrides: [...(sources.overrides ?? []), ...(isAlone ? ownController(given) : [])],
  })
  return { ...loaded, zooKeeper, warnings: [...warnings, ...loaded.warnings] }
}

/** Replaces the variables that name files in SECRETS with those of Kafka's keys. */
function withSecrets({ environment = {}, readFile }: ConfigSources): NodeJS.ProcessEnv {
  const kept: NodeJS.ProcessEnv = {}
  const replaced: NodeJS.ProcessEnv = {}
  for (const [variable, value] of Object.entries(environment)) {
    const [, store, kind] = /^(KAFKA_SSL_[A-Z]+)_(FILENAME|CREDENTIALS)$/.exec(variable) ?? []
    const path = `${SECRETS}/${value}`
    if (store === undefined || !value) kept[variable] = value
    else if (kind === 'FILENAME') replaced[`${store}_LOCATION`] = path
    else {
      const password = readFile?.(path)
      if (password === undefined)
        throw new SetupError(`${variable} must name a readable file in ${SECRETS}`)
      replaced[`${store}_PASSWORD`] = password.trimEnd()
    }
  }
  return { ...kept, ...replaced }
}

/** Throws if the settings alone show that there are several brokers. */
function claimOf(connect: string, given: Properties, host = ''): ZooKeeperClaim {
  const replicas = Number(given.get('offsets.topic.replication.factor'))
  if (replicas > 1)
    throw new SetupError(
      `Samsa cannot form a cluster through ZooKeeper, and with ${replicas} replicas of the ` +
        `offsets this broker is one of several. ${ZOOKEEPER_ADVICE}`,
    )
  const key = hasBrokerId(given) ? 'broker.id' : 'advertised.listeners'
  return { connect, broker: given.has(key) ? `${key}=${given.get(key)}` : `host ${host}` }
}

/** With -1, ZooKeeper would choose the id. */
function hasBrokerId(given: Properties): boolean {
  return Number(given.get('broker.id')) >= 0
}

/** The overrides that add a controller to the settings of a broker. */
function ownController(given: Properties): string[] {
  const protocols = given.get('listener.security.protocol.map') ?? PROTOCOLS
  const id = given.get('node.id') ?? (hasBrokerId(given) ? given.get('broker.id') : 1)
  const overrides = [
    `node.id=${id}`,
    `listeners=${given.get('listeners') ?? 'PLAINTEXT://:9092'},OWN_CONTROLLER://${CONTROLLER}`,
    `listener.security.protocol.map=${protocols},OWN_CONTROLLER:PLAINTEXT`,
    'controller.listener.names=OWN_CONTROLLER',
    `controller.quorum.bootstrap.servers=${CONTROLLER}`,
  ]
  if (given.get('broker.id') === '-1') overrides.push(`broker.id=${id}`)
  if (!given.has('listeners') && !given.has('advertised.listeners'))
    overrides.push('advertised.listeners=PLAINTEXT://localhost:9092')
  if (given.get('authorizer.class.name') === 'kafka.security.authorizer.AclAuthorizer')
    overrides.push('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer')
  return overrides
}
