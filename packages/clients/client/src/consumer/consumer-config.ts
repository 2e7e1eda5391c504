import type { ValuesOf } from '@samsa/settings'
import type { consumerKeys } from '../configuration/consumer-keys.ts'
import type { ConnectionSettings } from '../configuration/settings/connection-settings.ts'
import type { ConsumerSettings } from '../configuration/settings/consumer-settings.ts'
import type { SecuritySettings } from '../configuration/settings/security-settings.ts'
import type { Deserializer, DeserializerName, deserializers } from './records/deserializer.ts'
import type { ConsumerInterceptor } from './interceptor.ts'

/** The keys whose types do not depend on the types of the records. */
type Common = ConnectionSettings & SecuritySettings & ConsumerSettings

/**
 * The configuration of a consumer: the keys of Kafka's ConsumerConfig, in camelCase or with Kafka's
 * names.
 */
export interface ConsumerConfig<K = Buffer | null, V = Buffer | null> extends Common {
  /**
   * Converts the bytes of keys, when a key is first read. Without a deserializer, a key is a Buffer
   * or null. Default: returns a Buffer.
   */
  readonly keyDeserializer?: Deserializer<K> | DeserializerName | undefined
  /**
   * Converts the bytes of values, when a value is first read. Without a deserializer, a value is a
   * Buffer or null. Default: returns a Buffer.
   */
  readonly valueDeserializer?: Deserializer<V> | DeserializerName | undefined
  /**
   * Interceptors. They are called in this order before `poll` returns records and after offsets are
   * committed. Default: none.
   */
  readonly interceptorClasses?: readonly ConsumerInterceptor<K, V>[] | undefined
}

/** A configuration from whose deserializers the types of keys and values are inferred. */
export interface InferredConsumerConfig<KD, VD> extends Common {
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
  /**
   * Interceptors. They are called in this order before `poll` returns records and after offsets are
   * committed. Default: none.
   */
  readonly interceptorClasses?:
    | readonly ConsumerInterceptor<OutputOf<KD>, OutputOf<VD>>[]
    | undefined
}

/** A deserializer, or the name of a built-in one. */
export type DeserializerInput = DeserializerName | Deserializer<unknown>

/** The type that a deserializer returns; `Buffer | null` without a deserializer. */
export type OutputOf<D> = [DeserializerInput] extends [D]
  ? Buffer | null
  : [D] extends [DeserializerName]
    ? ReturnType<(typeof deserializers)[D]>
    : D extends Deserializer<infer T>
      ? T
      : Buffer | null

/** The parsed configuration. */
export type ConsumerValues = ValuesOf<typeof consumerKeys>
