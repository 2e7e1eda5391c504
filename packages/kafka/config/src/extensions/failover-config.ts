import type { Properties } from '../config-entry.ts'

/** The setting of fast failover (docs/operate/cluster.md). */
export interface FailoverConfig {
  /** How long a node must refuse connections before it counts as dead. */
  readonly delayMs: number
  /** A message for the user if the setting is invalid. It then has its default. */
  readonly problems: readonly string[]
}

const KEY = 'fast.failover.delay.ms'
/** Above a firewall reload of a second, and below a fifth of `broker.session.timeout.ms`. */
const DEFAULT_MS = 1300

export function failoverConfig(properties: Properties): FailoverConfig {
  const text = properties.get(KEY)?.trim() ?? String(DEFAULT_MS)
  if (/^[1-9]\d*$/.test(text)) return { delayMs: Number(text), problems: [] }
  return {
    delayMs: DEFAULT_MS,
    problems: [`${KEY} is '${text}', but must be a whole number above 0.`],
  }
}
