import type { BrokerConfig } from '../broker/broker-config.ts'
import type { Properties } from '../config-entry.ts'

const MODE = 'network.threads.mode'
const COUNT = 'num.network.threads'
const MODES = ['under-load', 'always', 'never']

/** The network threads of a TLS listener (docs/operate/tls.md). */
export interface NetworkThreadsConfig {
  /** The most threads; 0 for none. */
  readonly count: number
  /** Whether they serve new connections also without load. */
  readonly isAlways: boolean
}

/** Without `num.network.threads` one core is left to the event loop, up to Kafka's default. */
export function networkThreadsConfig(
  config: BrokerConfig,
  listenerName: string,
  cores: number,
): NetworkThreadsConfig {
  const { properties } = config
  const mode = readMode(properties)
  if (mode === 'never') return { count: 0, isAlways: false }
  const isAlways = mode === 'always'
  const count = config.listenerGet(listenerName, COUNT)
  const isSet =
    properties.has(COUNT) || properties.has(`listener.name.${listenerName.toLowerCase()}.${COUNT}`)
  const spareCores = Math.max(cores - 1, isAlways ? 1 : 0)
  return { count: isSet ? count : Math.min(count, spareCores), isAlways }
}

/** Messages for the user if `network.threads.mode` is invalid. */
export function networkThreadsProblems(properties: Properties): readonly string[] {
  const mode = readMode(properties)
  return MODES.includes(mode)
    ? []
    : [`${MODE} is '${mode}', but must be under-load, always or never.`]
}

function readMode(properties: Properties): string {
  return properties.get(MODE)?.trim().toLowerCase() ?? 'under-load'
}
