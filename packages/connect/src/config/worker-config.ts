import { readFileSync, realpathSync } from 'node:fs'
import { resolveVariables } from '@samsa/config'
import type { ProviderAccess } from '@samsa/config'
import { ConfigException, ConfigProblems } from '@samsa/config-value'
import { unlessThrown } from '@samsa/stdx'
import { parseSettings, withPrefix } from '../api/settings.ts'
import type { ConfigOf, Properties } from '../api/settings.ts'
import { supervisionSettings } from './connector-settings.ts'
import { distributedSettings, overridePolicyOf, workerSettings } from './worker-settings.ts'

/** A configuration as a user gave it: variables are not replaced, and a value may be null. */
export type RawConfig = Readonly<Record<string, string | null>>
export type DistributedConfig = ConfigOf<typeof distributedSettings>
export type Supervision = ConfigOf<typeof supervisionSettings>
export type ClientKind = 'producer' | 'consumer' | 'admin'

const CONNECTION_KEY =
  /^(bootstrap\.servers|security\.protocol|client\.dns\.lookup|request\.timeout\.ms|connections\.max\.idle\.ms|metadata\.max\.age\.ms)$|^(sasl|ssl(?!\.client\.auth|\.principal)|reconnect|retry|metadata\.recovery)\./
const PROVIDER_KEY = /^config\.providers(\.|$)/
const PRINCIPAL_KEYS = ['security.protocol', 'sasl.mechanism', 'sasl.jaas.config']

/** The configuration of a worker, and what follows from it for connectors. */
export class WorkerConfig {
  readonly properties: Properties
  readonly values: ConfigOf<typeof workerSettings>
  /** Undefined in standalone mode. */
  readonly distributed: DistributedConfig | undefined
  /** The address and security settings of the cluster. */
  readonly connection: Properties

  /** Throws a ConfigException. */
  constructor(mode: 'standalone' | 'distributed', given: Properties) {
    this.properties = withVariablesReplaced(given)
    this.values = parseSettings(workerSettings, this.properties)
    this.distributed = mode === 'distributed' ? parseSettings(distributedSettings, this.properties) : undefined
    this.connection = matching(this.properties, (key) => CONNECTION_KEY.test(key))
    this.supervisionOf({})
  }

  get isExactlyOnce(): boolean {
    return this.distributed?.['exactly.once.source.support'] === 'enabled'
  }

  /** Replaces variables and drops nulls. Only the worker's providers count: a connector must not choose which files it can read. */
  resolve(raw: RawConfig): Properties {
    const isOwn = (key: string): boolean => !PROVIDER_KEY.test(key)
    return matching(withVariablesReplaced({ ...matching(raw, isOwn), ...matching(this.properties, (key) => !isOwn(key)) }), isOwn)
  }

  supervisionOf(connector: Properties): Supervision {
    return parseSettings(supervisionSettings, { ...this.properties, ...connector })
  }

  /** The settings of a connector's client: `defaults`, then the worker's, then the connector's. Throws if the policy forbids one of those. */
  clientProperties(kind: ClientKind, connector: Properties, defaults: Properties = {}): Properties {
    const overrides = withPrefix(connector, `${kind}.override.`)
    for (const key of Object.keys(overrides)) this.checkOverride(key)
    const own = { ...withPrefix(this.properties, `${kind}.`), ...overrides }
    // The worker's login is not sent to another cluster.
    const isSameCluster = [undefined, this.connection['bootstrap.servers']].includes(own['bootstrap.servers'])
    return {
      ...(isSameCluster ? this.connection : {}),
      ...defaults,
      ...matching(own, (key) => !/^(key|value)\.(de)?serializer$/.test(key)),
    }
  }

  checkOverride(key: string): void {
    const policy = overridePolicyOf(this.values['connector.client.config.override.policy'])
    const allowed =
      policy === 'Allowlist' ? this.values['connector.client.config.override.allowlist'] : policy === 'Principal' ? PRINCIPAL_KEYS : []
    if (policy !== 'All' && !allowed.includes(key))
      throw new ConfigException(`The '${policy}' policy does not allow '${key}' to be overridden in the connector configuration.`)
  }

  transactionalId(connector: string, task: number): string {
    return `${this.distributed?.['group.id']}-${connector}-${task}`
  }
}

/** The entries with a value whose keys pass the test. */
export function matching(config: RawConfig, passes: (key: string) => boolean): Properties {
  return Object.fromEntries(Object.entries(config).flatMap(([key, value]) => (value !== null && passes(key) ? [[key, value]] : [])))
}

function withVariablesReplaced(given: Properties): Properties {
  const access: ProviderAccess = {
    environment: process.env,
    readFile: (path) => unlessThrown(() => readFileSync(path, 'utf8')),
    realPath: (path) => unlessThrown(() => realpathSync(path)),
  }
  const { properties, problems } = resolveVariables(new Map(Object.entries(given)), access)
  if (problems.length > 0) throw new ConfigProblems(problems)
  return Object.fromEntries(properties)
}
