import type { BrokerConfig } from '../broker/broker-config.ts'

const COUNT = 'num.network.threads'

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
  const mode = config.get('network.threads.mode')
  if (mode === 'never') return { count: 0, isAlways: false }
  const isAlways = mode === 'always'
  const count = config.listenerGet(listenerName, COUNT)
  const isSet =
    properties.has(COUNT) || properties.has(`listener.name.${listenerName.toLowerCase()}.${COUNT}`)
  const spareCores = Math.max(cores - 1, isAlways ? 1 : 0)
  return { count: isSet ? count : Math.min(count, spareCores), isAlways }
}
