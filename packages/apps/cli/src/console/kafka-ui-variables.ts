// The environment variables with which kafka-ui and kafbat UI name their clusters, so that a
// compose file needs only another image. The names are those of Spring Boot's relaxed binding.
import { CommandError } from '@samsa/terminal'

interface KafkaUiCluster {
  readonly name: string
  /** The console's keys, without the name of the cluster before them. */
  readonly settings: ReadonlyMap<string, string>
  /** What a client file would have. */
  readonly client: ReadonlyMap<string, string>
}

const VARIABLE = /^KAFKA_CLUSTERS_(\d+)_(.+)$/
/** Empty, it turns the check off. Other empty variables count as unset. */
const HOST_NAME_CHECK = 'PROPERTIES_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM'
const CLIENT_KEYS = {
  SSL_TRUSTSTORELOCATION: 'ssl.truststore.location',
  SSL_TRUSTSTOREPASSWORD: 'ssl.truststore.password',
}
/** Without them the console shows less or otherwise, but never more than kafka-ui would. */
const WITHOUT_EFFECT = /^(METRICS_|JMX|ZOOKEEPER|POLLINGTHROTTLERATE$|DEFAULT(KEY|VALUE)SERDE$)/

/**
 * The clusters of `KAFKA_CLUSTERS_0_*` and so on, in the order of their numbers. Throws a
 * CommandError for a variable that cannot be honored, such as a mask.
 */
export function kafkaUiClusters(
  environment: Readonly<Record<string, string | undefined>>,
  warn: (text: string) => void,
): KafkaUiCluster[] {
  const byNumber = new Map<number, Map<string, string>>()
  for (const [variable, value = ''] of Object.entries(environment)) {
    const [, number, name] = VARIABLE.exec(variable) ?? []
    if (name === undefined || (value.trim() === '' && name !== HOST_NAME_CHECK)) continue
    const variables = byNumber.get(Number(number)) ?? new Map<string, string>()
    byNumber.set(Number(number), variables.set(name, value.trim()))
  }
  const clusters = [...byNumber]
    .sort(([a], [b]) => a - b)
    .map(([number, variables]) => readCluster(`KAFKA_CLUSTERS_${number}_`, variables, warn))
  const twice = clusters.find(
    ({ name }, at) => clusters.findIndex((other) => other.name === name) < at,
  )
  if (twice !== undefined)
    throw new CommandError(
      `Two of the variables KAFKA_CLUSTERS_*_NAME name the cluster ${twice.name}`,
    )
  return clusters
}

/** The lines that a file of the console would have for them. */
export function settingsOf(clusters: readonly KafkaUiCluster[]): [string, string][] {
  const lines = clusters.flatMap(({ name, settings }) =>
    Array.from(settings, ([key, value]): [string, string] => [`${name}.${key}`, value]),
  )
  return lines.length === 0 ? [] : [['clusters', clusters.map(({ name }) => name).join()], ...lines]
}

/** It removes what it reads from `unread`. */
function readCluster(
  prefix: string,
  unread: Map<string, string>,
  warn: (text: string) => void,
): KafkaUiCluster {
  const take = (name: string): string | undefined => {
    const value = unread.get(name)
    unread.delete(name)
    return value
  }
  const [settings, client] = [new Map<string, string>(), new Map<string, string>()]
  const takeUrl = (key: string, name: string, login: string): void => {
    const [urls, user, password] = [take(name), take(`${login}USERNAME`), take(`${login}PASSWORD`)]
    if (urls !== undefined) settings.set(key, withLogin(urls, user, password))
  }
  const name = asName(take('NAME') ?? 'default')
  const servers = take('BOOTSTRAPSERVERS')
  if (servers === undefined) throw new CommandError(`${prefix}BOOTSTRAPSERVERS is missing`)
  settings.set('bootstrap.servers', servers)
  settings.set('read.only', take('READONLY')?.toLowerCase() ?? 'false')
  takeUrl('schema.registry.url', 'SCHEMAREGISTRY', 'SCHEMAREGISTRYAUTH_')
  takeUrl('ksqldb.url', 'KSQLDBSERVER', 'KSQLDBSERVERAUTH_')
  for (const [variable, key] of Object.entries(CLIENT_KEYS)) {
    const value = take(variable)
    if (value !== undefined) client.set(key, value)
  }
  for (const [variable, value] of unread) {
    const [, connect] = /^(KAFKACONNECT_\d+_)ADDRESS$/.exec(variable) ?? []
    if (connect !== undefined)
      takeUrl(`connect.${asName(take(`${connect}NAME`) ?? 'default')}.url`, variable, connect)
    const [, key] = /^PROPERTIES_(.+)$/.exec(variable) ?? []
    if (key === undefined) continue
    client.set(key.toLowerCase().replaceAll('_', '.'), value)
    unread.delete(variable)
  }
  const unknown = [...unread.keys()].filter((variable) => !WITHOUT_EFFECT.test(variable))
  if (unknown.length > 0)
    throw new CommandError(
      `The console cannot take ${unknown.map((variable) => prefix + variable).join(', ')} from the environment. Masks, formats and the audit log have keys of their own: docs/operate/console-server.md`,
    )
  for (const variable of unread.keys()) warn(`${prefix}${variable} has no effect.`)
  return { name, settings, client }
}

/** A name becomes a part of keys and of addresses. */
function asName(text: string): string {
  return text.replaceAll(/[^\w-]+/g, '-')
}

/** kafka-ui also takes addresses without a scheme. */
function withLogin(urls: string, user: string | undefined, password = ''): string {
  const login =
    user === undefined ? '' : `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`
  return urls
    .split(/\s*,\s*/)
    .map((url) => url.replace(/^(https?:\/\/)?/, (scheme) => (scheme || 'http://') + login))
    .join()
}
