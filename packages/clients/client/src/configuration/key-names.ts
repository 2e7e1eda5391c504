import { camelName } from '@samsa/settings'
import { adminKeys } from './admin-keys.ts'
import { consumerKeys } from './consumer-keys.ts'
import { producerKeys } from './producer-keys.ts'

/**
 * Returns the configuration keys of a client, with Kafka's names and in camel case. It is for
 * programs that check a user's settings before they create the client.
 */
export function clientKeyNames(kind: 'producer' | 'consumer' | 'admin'): string[] {
  const keys = { producer: producerKeys, consumer: consumerKeys, admin: adminKeys }[kind]
  return Object.keys(keys).flatMap((name) => [name, camelName(name)])
}
