import type { ValuesOf } from '@samsa/settings'
import type { ConnectionSettings } from '../configuration/settings/connection-settings.ts'
import type { SecuritySettings } from '../configuration/settings/security-settings.ts'
import type { ShareSettings } from '../configuration/settings/share-settings.ts'
import type { shareKeys } from '../configuration/share-keys.ts'
import type { DeserializerInput } from '../consumer/consumer-config.ts'

/**
 * The configuration of a share consumer, in camelCase or with Kafka's names. The deserializers
 * determine the types of keys and values.
 */
export interface ShareConsumerConfig<KD = DeserializerInput, VD = DeserializerInput>
  extends ConnectionSettings, SecuritySettings, ShareSettings {
  /**
   * Converts the bytes of keys, when a key is first read. Without a deserializer, a key is a Buffer
   * or null. Default: returns a Buffer.
   */
  readonly keyDeserializer?: KD | undefined
  /**
   * Converts the bytes of values, when a value is first read. Without a deserializer, a value is a
   * Buffer or null. Default: returns a Buffer.
   */
  readonly valueDeserializer?: VD | undefined
}

/** The parsed configuration. */
export type ShareValues = ValuesOf<typeof shareKeys>
