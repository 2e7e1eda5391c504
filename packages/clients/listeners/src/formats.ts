import { deserializers, serializers } from '@samsa/client'
import type {
  Deserializer,
  DeserializerContext,
  DeserializerName,
  ProducerConfig,
  Serializer,
  SerializerName,
} from '@samsa/client'
import type { StandardSchema, TopicSerdes } from '@samsa/serde'
import { isBytes, ownValue } from '@samsa/stdx'
import { copyData, restoreDefaults, Validator } from '@samsa/values'
import type { ListenerOptions } from './listener-options.ts'

/** A key or value that is sent as it is, whatever the format of its topic. */
export class Serialized {
  readonly bytes: Uint8Array | null

  constructor(bytes: Uint8Array | null) {
    this.bytes = bytes
  }
}

/**
 * In retry and dead letter topics: the defaults that the validator has given the value, so that a
 * computed one is the same in each attempt.
 */
export const DEFAULTS_HEADER = 'samsa-value-defaults'

export interface Deserializers {
  readonly keyDeserializer: Deserializer<unknown>
  readonly valueDeserializer: Deserializer<unknown>
}

/**
 * Chooses how keys and values are converted: by the schemas of their topic if it has any, otherwise
 * as configured, or as a string and JSON.
 */
export class Formats {
  readonly keySerializer: Serializer<unknown>
  readonly valueSerializer: Serializer<unknown>
  /** For the records that the template reads: replies, and those of `receive`. */
  readonly templateDeserializers: Deserializers
  readonly #schemas: TopicSerdes | undefined

  constructor(
    schemas: TopicSerdes | undefined,
    { keySerializer = 'string', valueSerializer = 'json' }: ProducerConfig<never, never>,
    consumer: NonNullable<ListenerOptions['consumer']>,
  ) {
    this.#schemas = schemas
    this.keySerializer = this.#serializer(keySerializer)
    this.valueSerializer = this.#serializer(valueSerializer)
    this.templateDeserializers = this.deserializers({ consumer }, (topic) => topic)
  }

  /** Throws if the topic has an invalid schema. */
  check(topic: string): void {
    this.#schemasOf(topic)?.check(topic)
  }

  /** `originOf` returns the topic whose schemas apply to a retry topic. */
  deserializers(
    { consumer, schema }: Pick<ListenerOptions, 'consumer' | 'schema'>,
    originOf: (topic: string) => string,
  ): Deserializers {
    const value = this.#deserializer(consumer?.valueDeserializer ?? 'json', originOf)
    const hasRun = (topic: string): boolean => this.#validatorOf(originOf(topic)) === schema
    const checked = schema === undefined ? value : validated(value, schema, hasRun)
    const mayHaveDefaults = schema !== undefined || this.#schemas !== undefined
    return {
      keyDeserializer: this.#deserializer(consumer?.keyDeserializer ?? 'string', originOf),
      valueDeserializer: mayHaveDefaults ? withEarlierDefaults(checked, originOf) : checked,
    }
  }

  /** The validator of a topic's values in the topic map. */
  #validatorOf(topic: string): unknown {
    const format = ownValue(this.#schemas?.topics ?? {}, topic)?.value
    return typeof format === 'object' && 'validator' in format ? format.validator : format
  }

  #schemasOf(topic: string): TopicSerdes | undefined {
    return this.#schemas !== undefined && Object.hasOwn(this.#schemas.topics, topic)
      ? this.#schemas
      : undefined
  }

  #serializer(given: Serializer<never> | SerializerName): Serializer<unknown> {
    const plain = (
      typeof given === 'string' ? builtIn(serializers, given) : given
    ) as Serializer<unknown>
    return (value, context) => {
      if (value instanceof Serialized) return value.bytes
      const schemas = this.#schemasOf(context.topic)
      if (schemas !== undefined) return schemas.serializer(value, context)
      // Other typed arrays are values for the serializer.
      return isBytes(value) && value[Symbol.toStringTag] === 'Uint8Array'
        ? value
        : plain(value, context)
    }
  }

  #deserializer(
    given: Deserializer<unknown> | DeserializerName,
    originOf: (topic: string) => string,
  ): Deserializer<unknown> {
    const chosen: Deserializer<unknown> =
      typeof given === 'string' ? builtIn(deserializers, given) : given
    const mayShareBytes = typeof given !== 'string' || chosen === deserializers.buffer
    const plain = mayShareBytes ? fromCopy(chosen) : chosen
    if (this.#schemas === undefined && typeof given === 'string') return plain
    const atOrigin = (context: DeserializerContext): DeserializerContext => ({
      ...context,
      topic: originOf(context.topic),
    })
    const of = ({ topic }: DeserializerContext): Deserializer<unknown> =>
      this.#schemasOf(originOf(topic))?.deserializer ?? plain
    return Object.assign(
      (bytes: Buffer | null, context: DeserializerContext) => of(context)(bytes, atOrigin(context)),
      {
        prepare: (bytes: Buffer | null, context: DeserializerContext) =>
          of(context).prepare?.(bytes, atOrigin(context)),
      },
    )
  }
}

function builtIn<Table extends object>(
  table: Table,
  name: keyof Table & string,
): Table[keyof Table] {
  if (Object.hasOwn(table, name)) return table[name]
  throw new TypeError(`'${name}' is neither a function nor one of ${Object.keys(table).join(', ')}`)
}

/**
 * Retries and dead letters need the fetched bytes, so a handler must not be able to change them.
 * A deserializer with `prepare` may recognize its bytes by their place in memory.
 */
function fromCopy(read: Deserializer<unknown>): Deserializer<unknown> {
  if (read.prepare !== undefined) return read
  return (bytes, context) => read(bytes && Buffer.from(bytes), context)
}

function validated(
  read: Deserializer<unknown>,
  schema: StandardSchema<unknown, unknown>,
  hasRun: (topic: string) => boolean,
): Deserializer<unknown> {
  const validator = new Validator(schema, {
    carry: (input) => input,
    createError: (reason) => new TypeError(reason),
  })
  const validate = (bytes: Buffer | null, context: DeserializerContext): unknown => {
    const input = read(bytes, context)
    if (input !== null && hasRun(context.topic)) return input
    const result = schema['~standard'].validate(copyData(input))
    if (result instanceof Promise) {
      result.catch(() => undefined)
      throw new TypeError('The schema of a listener must validate synchronously')
    }
    if (result.issues === undefined) {
      validator.remember(result.value, input)
      return result.value
    }
    const issues = result.issues.map(({ path = [], message }) => {
      const place = path.map((step) => String(typeof step === 'object' ? step.key : step)).join('.')
      return place === '' ? message : `${place}: ${message}`
    })
    throw new TypeError(issues.join('; '))
  }
  return read.prepare === undefined ? validate : Object.assign(validate, { prepare: read.prepare })
}

/** Only retry topics are trusted with the header, because its values are not validated. */
function withEarlierDefaults(
  read: Deserializer<unknown>,
  originOf: (topic: string) => string,
): Deserializer<unknown> {
  const restore = (bytes: Buffer | null, context: DeserializerContext): unknown => {
    const value = read(bytes, context)
    if (originOf(context.topic) === context.topic) return value
    const earlier = context.headers.findLast(({ key }) => key === DEFAULTS_HEADER)?.value
    return earlier ? restoreDefaults(value, earlier.toString()) : value
  }
  return read.prepare === undefined ? restore : Object.assign(restore, { prepare: read.prepare })
}
