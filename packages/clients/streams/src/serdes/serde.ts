import type { RecordHeader } from '@samsa/protocol'

/** The topic and the headers of the record. For a store, the topic is its changelog. */
export interface SerdeContext {
  readonly topic: string
  readonly isKey: boolean
  readonly headers: readonly RecordHeader[]
  /**
   * Only this application reads the bytes: they are in a store, a changelog or a repartition topic.
   * Their value has already passed a validator, whose transforms must not run again.
   */
  readonly isInternal?: boolean
  /** The test driver writes to a source topic, so the value may be a validator's input. */
  readonly isTestInput?: boolean
  /**
   * A store passes it to `prepareBytes`, which reports the id of each schema that the bytes need.
   * The store then keeps these bytes as a sample, and prepares them again after a restart.
   */
  readonly noteSchema?: (id: number | string | undefined) => void
}

/**
 * Why bytes are needed for a topic that is not an output. `internal`: a store or a repartition
 * topic, where `source` is the input topic from which a store is restored. `input`: to find the
 * partition of a key.
 */
export type TopicUse =
  | { readonly kind: 'internal'; readonly source?: string | undefined }
  | { readonly kind: 'input' }

export const INTERNAL: TopicUse = { kind: 'internal' }

export interface WritableSerdeContext extends SerdeContext {
  readonly headers: RecordHeader[]
}

/** Converts between values and bytes, synchronously. Null stays null and never reaches a serde. */
export interface Serde<T> {
  /** Returns the bytes of a value, which is never null. Throws if the value does not fit. */
  serialize(value: T, context: SerdeContext): Buffer
  /**
   * Returns the value of bytes, which are never null. Copy the bytes if the value keeps them,
   * because their memory may be used again. Throws if they are malformed.
   */
  deserialize(bytes: Buffer, context: SerdeContext): T
  /**
   * A faster `serialize` for callers that copy the result at once. It returns what `memory.take`
   * has given it, filled with the bytes. A serde that wraps `serialize` must not pass this on.
   */
  serializeInto?(value: T, memory: { take(length: number): Buffer }, context: SerdeContext): Buffer
  /**
   * A faster `deserialize` for `bytes[start, end)`, which are overwritten later. A serde that wraps
   * `deserialize` must not pass this on.
   */
  deserializeRange?(bytes: Buffer, start: number, end: number, context: SerdeContext): T
  /**
   * Replaces `serialize` for the key or value of a record in a topic, and may change that record's
   * headers. Stores use `serialize`, since most keep no headers.
   */
  serializeWithHeaders?(value: T, context: WritableSerdeContext): Buffer
  /** A sink calls it for a null key or value. Throws if the topic must not get one. */
  checkNull?(context: SerdeContext): void
  /**
   * Loads what `serialize` needs for a topic, such as the id of a schema. A task waits for it
   * before its first record, and calls it again after an error with `retriable: true`. If it
   * resolves to another string than in the last run, a store checks that its keys are still found.
   */
  prepareTopic?(topic: string, isKey: boolean, use?: TopicUse): Promise<unknown>
  /** Returns a promise if a sink must wait before it writes this key or value; it may be null. */
  prepareValue?(value: T, context: SerdeContext): Promise<unknown> | undefined
  /**
   * Returns a promise if something must be loaded before `deserialize` can read these bytes. It is
   * called again after an error with `retriable: true`.
   */
  prepareBytes?(bytes: Buffer, context: SerdeContext): Promise<unknown> | undefined
  /**
   * The name of a header that describes the input's bytes. The source removes it, since it would be
   * wrong for the bytes that are written later.
   */
  ownHeader?(isKey: boolean): string
  /**
   * Whether the bytes in a topic may differ from those that a store needs for the same key or
   * value. A table then restores from its input topic by reading each record, not by copying it.
   */
  normalizes?(isKey: boolean): boolean
}

/** A serde whose validator turns an `Input` into a `T`. The test driver accepts both. */
export interface ValidatingSerde<T, Input> extends Serde<T> {
  /** Only for the compiler. */
  readonly '~input'?: Input
}

export function toBytes<T>(
  serde: Pick<Serde<T>, 'serialize'>,
  value: T | null | undefined,
  context: SerdeContext,
): Buffer | null {
  return value === null || value === undefined ? null : serde.serialize(value, context)
}

/** The bytes of a key or value in a topic. */
export function toTopicBytes<T>(
  serde: Serde<T>,
  value: T | null | undefined,
  context: WritableSerdeContext,
): Buffer | null {
  if (value === null || value === undefined) return null
  return serde.serializeWithHeaders?.(value, context) ?? serde.serialize(value, context)
}

export function fromBytes<T>(
  serde: Serde<T>,
  bytes: Buffer | null,
  context: SerdeContext,
): T | null {
  return bytes === null ? null : serde.deserialize(bytes, context)
}

/** Kafka's SerializationException: a value or its bytes do not fit the serde. */
export class SerializationError extends Error {
  override name = 'SerializationError'
}

/**
 * The `prepare` methods of a serde that embeds the bytes of `inner` at the places that
 * `findEmbedded` returns.
 */
export function preparing(
  inner: Serde<unknown>,
  findEmbedded: (bytes: Buffer) => readonly (Buffer | null)[],
): Pick<Serde<unknown>, 'prepareTopic' | 'prepareBytes' | 'normalizes'> {
  const findReadable: typeof findEmbedded = (bytes) => {
    try {
      return findEmbedded(bytes)
    } catch {
      // `deserialize` throws the same error, where the exception handler receives it.
      return []
    }
  }
  const prepareBytes = (bytes: Buffer, context: SerdeContext): Promise<unknown> | undefined => {
    const loading = findReadable(bytes).flatMap(
      (embedded) => (embedded && inner.prepareBytes?.(embedded, context)) ?? [],
    )
    return loading.length === 0 ? undefined : Promise.all(loading)
  }
  return {
    ...(inner.prepareTopic && { prepareTopic: inner.prepareTopic.bind(inner) }),
    ...(inner.prepareBytes && { prepareBytes }),
    ...(inner.normalizes && { normalizes: inner.normalizes.bind(inner) }),
  }
}
