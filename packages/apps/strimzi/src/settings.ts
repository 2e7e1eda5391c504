// The maps of Kafka's keys in a Kafka, a KafkaConnect, a KafkaTopic and a KafkaConnector.
import { loadBrokerConfig, unknownKeys } from '@samsa/config'
import { isList } from './field.ts'
import type { Field } from './field.ts'

type Scalar = string | number | boolean
export type Config = Record<string, Scalar>

/** Strimzi ignores these keys, so to copy them would turn on what has been off. */
const IGNORED_IN_BROKERS =
  /^(listeners|host\.name|port|inter\.broker\.listener\.name|log\.dir|super\.user|node\.id|process\.roles|metadata\.log\.dir|(advertised|broker|listener|sasl|ssl|security|password|authorizer|controller)\.)/
const IGNORED_IN_WORKERS =
  /^(listeners|plugin\.path|bootstrap\.servers|(consumer|producer)\.interceptor\.classes|(ssl|sasl|security|rest)\.)/
const NOT_IGNORED =
  /^(ssl\.(cipher\.suites|protocol|enabled\.protocols|secure\.random\.implementation)|sasl\.server\.max\.receive\.size|broker\.(session\.timeout|heartbeat\.interval)\.ms|controller\.(socket\.timeout|quorum\.(election\.backoff\.max|election\.timeout|fetch\.timeout))\.ms)$/
/** Strimzi's name of a listener ends with its port. */
const LISTENER_KEY =
  /^listener\.name\.([a-z0-9]+)-\d+\.(connections\.max\.reauth\.ms|max\.connections|max\.connection\.creation\.rate)$/
/** Without the classes that these keys name, a broker would allow more or keep less. */
const GUARD_KEY = /policy\.class|^principal\.builder|^client\.quota\.callback|^remote\.log\..*class/
const KAFKAS_PROVIDER =
  /^org\.apache\.kafka\.common\.config\.provider\.(EnvVar|File|Directory)ConfigProvider$/
const NODE = [
  'process.roles=broker,controller',
  'node.id=0',
  'listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
  'controller.listener.names=CONTROLLER',
  'controller.quorum.bootstrap.servers=localhost:9093',
]

/** Reads a map of keys. A list becomes a string with commas. */
export function readConfig(map: Field): Config {
  return Object.fromEntries(
    map.entries().flatMap((entry): [string, Scalar][] => {
      const given = entry.take()
      const value = isList(given) && given.every(isScalar) ? given.join() : given
      if (value === undefined) entry.remark('warning', 'has no value, and is left out')
      else if (!isScalar(value)) entry.reject('must be a string, a number or a boolean')
      const provider = /\$\{([\w.-]+):/.exec(String(value))?.[1]
      if (provider !== undefined)
        entry.remark(
          'warning',
          `is copied, but needs the config provider ${provider}. Only Kafka's own exist here, ` +
            'none is set by default, and Secrets are mounted below /etc/samsa/secrets',
        )
      return isScalar(value) ? [[entry.name, value]] : []
    }),
  )
}

/** Converts `spec.kafka.config`, and checks it as a node would at its start. */
export function convertBrokerConfig(map: Field): Config {
  const given = Object.entries(withKafkasProviders(map, readConfig(map)))
  const kept = given.flatMap(([key, value]): [string, Scalar][] => {
    if (LISTENER_KEY.test(key)) return [[key.replace(LISTENER_KEY, 'listener.name.$1.$2'), value]]
    const reason = whyNotInBrokers(key, value)
    if (reason === undefined) return [[key, value]]
    map.get(key).drop(GUARD_KEY.test(key) ? 'error' : 'warning', reason)
    return []
  })
  for (const problem of load(kept).problems) map.reject(problem)
  return Object.fromEntries(kept)
}

export function convertWorkerConfig(map: Field): Config {
  const given = Object.entries(withKafkasProviders(map, readConfig(map)))
  const isIgnored = (key: string): boolean => IGNORED_IN_WORKERS.test(key) && !NOT_IGNORED.test(key)
  const ignored = given.map(([key]) => key).filter(isIgnored)
  map.dropKeys('warning', ignored, 'is left out: the operator decides it')
  return Object.fromEntries(given.filter(([key]) => !isIgnored(key)))
}

function whyNotInBrokers(key: string, value: Scalar): string | undefined {
  if (IGNORED_IN_BROKERS.test(key) && !NOT_IGNORED.test(key))
    return 'is left out, as Strimzi ignores it too'
  if (key === 'http.listener') return 'is left out: the operator decides it'
  if (key.startsWith('config.providers')) return undefined
  if (GUARD_KEY.test(key)) return 'is left out: Samsa runs no Java classes'
  if (unknownKeys(new Map([[key, String(value)]])).length > 0)
    return 'is left out: it is no key of Apache Kafka 4.4 or Samsa'
  const [withoutEffect] = load([[key, value]]).notes
  return withoutEffect && `is left out: ${withoutEffect}`
}

/** The values of config providers are only known in the pods. */
function load(entries: readonly [string, Scalar][]): ReturnType<typeof loadBrokerConfig> {
  const known = entries
    .map(([key, value]) => `${key}=${value}`)
    .filter((line) => !line.startsWith('config.providers') && !line.includes('${'))
  return loadBrokerConfig({ overrides: [...NODE, ...known] })
}

/** A provider that cannot be loaded would prevent the start. */
function withKafkasProviders(map: Field, config: Config): Config {
  const { 'config.providers': list, ...rest } = config
  if (list === undefined) return config
  const { own = [], foreign = [] } = Object.groupBy(String(list).split(/\s*,\s*/), (name) =>
    KAFKAS_PROVIDER.test(String(config[`config.providers.${name}.class`])) ? 'own' : 'foreign',
  )
  if (foreign.length === 0) return config
  const isForeign = (key: string): boolean =>
    foreign.some((name) => key.startsWith(`config.providers.${name}.`))
  const message = "Samsa has only Kafka's providers for variables, files and directories"
  map.get('config.providers').remark('warning', `loses ${foreign.join(', ')}: ${message}`)
  map.dropKeys('warning', Object.keys(rest).filter(isForeign), `is left out: ${message}`)
  return {
    ...(own.length > 0 && { 'config.providers': own.join() }),
    ...Object.fromEntries(Object.entries(rest).filter(([key]) => !isForeign(key))),
  }
}

function isScalar(value: unknown): value is Scalar {
  return ['string', 'number', 'boolean'].includes(typeof value)
}
