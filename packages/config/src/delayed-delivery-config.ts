// Delayed delivery is switched on by a broker key with the topic in its name, for the reason in schema-validation-config.ts.
import type { Properties } from './config-entry.ts'

export const DELAYED_DELIVERY_PREFIX = 'delayed.delivery.'
export const DELAYED_DELIVERY_KEY = /^delayed\.delivery\.[\w.-]+$/

/** The topics whose switch is on. */
export function delayedTopicsIn(properties: Properties): string[] {
  const keys = [...properties].filter(([name, text]) => DELAYED_DELIVERY_KEY.test(name) && text.trim().toLowerCase() !== 'false')
  return keys.map(([name]) => name.slice(DELAYED_DELIVERY_PREFIX.length))
}
