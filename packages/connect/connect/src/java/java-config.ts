// The configuration of the Java worker follows from that of Samsa's.
import { servicePrincipal } from '@samsa/auth'
import { ConfigException } from '@samsa/config/value'
import { LOOPBACK, pluginsFolder } from '@samsa/java-bridge'
import { withPrefix } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { CONVERTERS } from '../config/plugin-validation.ts'
import { javaGroupNames, matching, WorkerConfig } from '../config/worker-config.ts'
import type { Services } from '../worker/services.ts'
import { CLIENT_KINDS, jaasConfig, PROXIED_KEY } from './stored-config.ts'

/** The user of the proxy for the worker's own group and topics. */
export const WORKER_USER = 'worker'

const INHERITED_KEY =
  /^((key|value|header)\.converter|(config|offset|status)\.storage\.|offset\.flush\.|topic\.(tracking|creation)\.|(producer|consumer|admin(?!\.listeners))\.|(session|rebalance)\.timeout\.ms|heartbeat\.|task\.shutdown\.|exactly\.once\.|internal\.topics\.|group\.id)/
const FIXED_KEY =
  /^(group\.id|bootstrap|\w+\.storage\.topic|(admin\.)?listeners|rest\.|plugin\.|client\.id|connect\.protocol|config\.providers|connector\.client\.)/
const CREDENTIAL_KEY = /^sasl\.(jaas|user|pass)/

/** Samsa's view of the Java group. Throws a ConfigException. */
export function javaWorkerConfig(config: WorkerConfig): WorkerConfig {
  const own = withPrefix(config.properties, 'java.worker.')
  const isImpersonating = 'impersonation' in config.connection
  const fixed = Object.keys(own).find(
    (key) => FIXED_KEY.test(key) || (isImpersonating && isProxied(key)),
  )
  if (fixed !== undefined) throw new ConfigException(`Remove java.worker.${fixed}: Samsa sets it`)
  const hasOwnUser = Object.keys(own).some((key) => CREDENTIAL_KEY.test(key))
  const principal = servicePrincipal('connect-java')
  const properties = {
    ...matching(config.properties, (key) => !(hasOwnUser && CREDENTIAL_KEY.test(key))),
    ...(isImpersonating && { impersonation: JSON.stringify({ principal }) }),
    ...own,
    ...javaGroupNames(config.distributed?.['group.id'] ?? ''),
  }
  return new WorkerConfig('distributed', properties, config.surroundings)
}

/** The worker.properties of the process. `url` is that of Samsa's worker. */
export function jvmProperties(
  { config, plugins }: Pick<Services, 'config' | 'plugins'>,
  given: { dir: string; url: URL; proxy: string; password: string },
): Properties {
  const { dir, url, proxy, password } = given
  const own = withPrefix(config.properties, 'java.worker.')
  const converters = CONVERTERS.map(({ key, kind }) => [
    key,
    plugins.find([kind], config.values[key])?.plugin.className ?? config.values[key],
  ])
  const security = ['', ...CLIENT_KINDS.map((kind) => `${kind}.`)].flatMap((prefix) => [
    [`${prefix}security.protocol`, 'SASL_PLAINTEXT'],
    [`${prefix}sasl.mechanism`, 'PLAIN'],
    // Without its override, a client of a connector must not inherit the worker's password.
    [
      `${prefix}sasl.jaas.config`,
      prefix ? jaasConfig('-', '-') : jaasConfig(WORKER_USER, password),
    ],
  ])
  const providers = (config.properties['config.providers'] ?? '').match(/[^,\s]+/g) ?? []
  const variables = providers.flatMap((name) => [
    [`config.providers.${name}.class`, 'samsa.Variables'],
    [`config.providers.${name}.param.name`, name],
  ])
  return {
    // Apache's worker would also let a restarted process wait for its predecessor.
    'scheduled.rebalance.max.delay.ms': '0',
    ...matching(
      config.properties,
      (key) => (INHERITED_KEY.test(key) || key in own) && !isProxied(key),
    ),
    ...Object.fromEntries([...converters, ...security, ...variables]),
    ...(providers.length > 0 && { 'config.providers': providers.join(',') }),
    'bootstrap.servers': proxy,
    // Workers without Java find those with it by this.
    'client.id': url.host,
    // Samsa signs the requests between workers.
    'connect.protocol': 'compatible',
    listeners: `http://${LOOPBACK}:0`,
    'rest.advertised.host.name': url.hostname,
    'rest.advertised.port': url.port || (url.protocol === 'https:' ? '443' : '80'),
    'rest.extension.classes': 'samsa.TokenCheck',
    'plugin.path': pluginsFolder(dir),
    'plugin.discovery': 'service_load',
  }
}

function isProxied(key: string): boolean {
  return PROXIED_KEY.test(key.replace(/^(producer|consumer|admin)\./, ''))
}
