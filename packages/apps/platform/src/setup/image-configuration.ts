// In the container image, a node also follows the conventions of Apache Kafka's and Confluent's
// images (docs/operate/docker.md).
import { environmentProperties, loadBrokerConfig } from '@samsa/config'
import type { ConfigSources, LoadedConfig, Properties } from '@samsa/config'
import { SetupError } from '@samsa/service-kit'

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

/** Whether the settings say anything about controllers. */
export function namesQuorum(properties: Properties): boolean {
  return QUORUM_KEYS.some((key) => properties.has(key))
}

/**
 * Loads the configuration of a node in the image. Without settings for a quorum the node runs
 * alone, with `singleNode` as its defaults. Throws a SetupError.
 */
export function loadInImage(sources: ConfigSources, singleNode: Properties): LoadedConfig {
  const environment = withSecrets(sources)
  const variables = environmentProperties(environment, 'KAFKA_')
  const given = loadBrokerConfig({ ...sources, environment }).properties
  const isAlone = !namesQuorum(given)
  const warnings: string[] = []
  if (isAlone && (given.has('zookeeper.connect') || variables.has('zookeeper.connect'))) {
    requireOnlyBroker(given)
    warnings.push('Samsa does not use ZooKeeper: this node is a cluster of its own')
  }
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
  return { ...loaded, warnings: [...warnings, ...loaded.warnings] }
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

/** Brokers that found each other through ZooKeeper must not become separate clusters. */
function requireOnlyBroker(given: Properties): void {
  const hasOneReplica = Number(given.get('offsets.topic.replication.factor')) === 1
  if (hasOneReplica && Number(given.get('broker.id') ?? 1) <= 1) return
  throw new SetupError(
    'Samsa does not use ZooKeeper, and this broker seems to be one of several. If it is the only ' +
      'one, remove KAFKA_ZOOKEEPER_CONNECT. A cluster needs KAFKA_PROCESS_ROLES and ' +
      'KAFKA_CONTROLLER_QUORUM_VOTERS: see docs/operate/docker.md.',
  )
}

/** The overrides that add a controller to the settings of a broker. */
function ownController(given: Properties): string[] {
  const protocols = given.get('listener.security.protocol.map') ?? PROTOCOLS
  const overrides = [
    `node.id=${given.get('node.id') ?? given.get('broker.id') ?? 1}`,
    `listeners=${given.get('listeners') ?? 'PLAINTEXT://:9092'},OWN_CONTROLLER://${CONTROLLER}`,
    `listener.security.protocol.map=${protocols},OWN_CONTROLLER:PLAINTEXT`,
    'controller.listener.names=OWN_CONTROLLER',
    `controller.quorum.bootstrap.servers=${CONTROLLER}`,
  ]
  if (!given.has('listeners') && !given.has('advertised.listeners'))
    overrides.push('advertised.listeners=PLAINTEXT://localhost:9092')
  if (given.get('authorizer.class.name') === 'kafka.security.authorizer.AclAuthorizer')
    overrides.push('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer')
  return overrides
}
