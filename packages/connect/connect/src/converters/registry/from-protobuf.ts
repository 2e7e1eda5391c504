import { compileDecoder, fieldParameters, protoMessages, recordNameOfPayload } from '@samsa/schema'
import type { ProtobufSchema, ProtoField, ProtoMessage, ProtoScalar } from '@samsa/schema'
import { ownValue } from '@samsa/stdx'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { Decimal } from '@samsa/values/decimal'
import { LossError } from '../../data/errors.ts'
import { logicalNames, Schema } from '../../data/schema.ts'
import type { SchemaAndValue } from '../../data/value.ts'
import {
  incomingArray,
  incomingMap,
  incomingStruct,
  PRECISION,
  readPlain,
  TypeWalk,
  unchanged,
  withOptions,
} from './mapping.ts'
import type { Incoming, Plain } from './mapping.ts'
import { described } from './protobuf-meta.ts'
import type { Params } from './protobuf-meta.ts'
import { isWrapper, logicalMessages, NULLS_OF, readLogical, WHOLE_FIELD } from './protobuf-types.ts'
import type { ProtobufOptions } from './protobuf-types.ts'

const UNION = 'io.confluent.connect.protobuf.Union'

/**
 * Compiles the reader of payloads with this schema. It throws DataError for a recursive message.
 */
export function protobufReader(
  writer: ProtobufSchema,
  options: ProtobufOptions,
): (bytes: Buffer, start: number, indexes?: Buffer) => SchemaAndValue {
  const decode = compileDecoder(writer, {
    logicalTypes: false,
    maxElements: MAX_PROCESSED_ELEMENTS,
  })
  const withNested = (message: ProtoMessage): ProtoMessage[] => [
    message,
    ...message.messages.flatMap(withNested),
  ]
  const messages = protoMessages(writer).flatMap(withNested)
  const known = new Map<string | undefined, Incoming>()
  return (bytes, start, indexes) => {
    const name = recordNameOfPayload(writer, indexes ?? bytes.subarray(start))
    const incoming =
      known.get(name) ??
      new ProtoTypes(options).root(messages.find((message) => message.name === name)!)
    known.set(name, incoming)
    return { schema: incoming.schema, value: readPlain(incoming, decode(bytes, start, indexes)) }
  }
}

class ProtoTypes {
  readonly #walk = new TypeWalk()
  readonly #options: ProtobufOptions

  constructor(options: ProtobufOptions) {
    this.#options = options
  }

  root(message: ProtoMessage): Incoming {
    return isWrapper(message.name) ? this.#unwrapped(message) : this.#struct(message)
  }

  /** Each oneof becomes a struct of its members. These structs come first and are numbered. */
  #struct(message: ProtoMessage): Incoming {
    /** By the name of a repeated field, that of the field with its nulls. */
    const nulls = new Map(
      message.fields.map((field) => [fieldParameters(field).get(NULLS_OF), field.name]),
    )
    const own = message.fields.filter((field) => !fieldParameters(field).has(NULLS_OF))
    const named = (field: ProtoField) =>
      [field.name, this.#field(field, nulls.has(field.name))] as const
    const groups = Map.groupBy(own, ({ oneof }) => oneof)
    const oneofs = new Map(
      [...groups]
        .filter(([name]) => name !== undefined)
        .map(([name, members], index) => [`${name}_${index}`, members]),
    )
    const pick = (plain: Plain, name: string): unknown => {
      if (oneofs.get(name)?.some((field) => ownValue(plain, field.name) !== undefined)) return plain
      const [value, second] = [ownValue(plain, name), nulls.get(name)]
      return second === undefined ? value : withNulls(value, plain[second] as number[])
    }
    return this.#walk.enter(message, message.name, () => {
      const unions = Array.from(
        oneofs,
        ([name, members]) =>
          [
            name,
            incomingStruct(members.map(named), {
              name: `${UNION}.${members[0]?.oneof}`,
              optional: true,
            }),
          ] as const,
      )
      return incomingStruct(
        [...unions, ...(groups.get(undefined) ?? []).map(named)],
        { name: message.name },
        pick,
      )
    })
  }

  #field(field: ProtoField, hasNulls: boolean): Incoming {
    const { type, cardinality, mapKey } = field
    const optional = { optional: true }
    if (mapKey !== undefined)
      return incomingMap(this.#scalar(mapKey), this.#single(field), optional)
    if (cardinality !== 'repeated') {
      const isMessage = typeof type !== 'string' && type.kind !== 'enum'
      const isRequired = this.#options.readsRequired && !isMessage && cardinality !== 'optional'
      return withOptions(this.#single(field), { optional: !isRequired })
    }
    const repeated =
      typeof type === 'string' || type.kind === 'enum' || !isEntry(type)
        ? incomingArray(withOptions(this.#single(field), { optional: hasNulls }), optional)
        : this.#walk.enter(type, type.name, () => this.#entries(type))
    return described(repeated, fieldParameters(field), 'connect.repeated.')
  }

  #entries({ fields }: ProtoMessage): Incoming {
    const nulls = fields[2]?.name
    const map = incomingMap(
      this.#single(fields[0]!),
      this.#field(fields[1]!, nulls !== undefined),
      { optional: true },
    )
    if (nulls === undefined) return map
    const restore = (entry: Plain): Plain => ({
      ...entry,
      value: withNulls(entry['value'], entry[nulls] as number[]),
    })
    return { ...map, read: (entries: Plain[]) => readPlain(map, entries.map(restore)) }
  }

  #single(field: ProtoField): Incoming {
    const params = fieldParameters(field)
    return described(this.#typed(field, params), params, 'connect.')
  }

  #typed({ type }: ProtoField, params: Params): Incoming {
    if (typeof type === 'string') return this.#scalar(type, params.get('connect.type'))
    if (type.kind === 'enum') return { schema: Schema.string({ name: type.name }), read: String }
    if (this.#options.nullables === 'wrapper' && isWrapper(type.name))
      return this.#unwrapped(type, params.get('connect.type'))
    const logical = logicalMessages.find(({ message }) => message === type.name)
    if (logical === undefined) return this.#struct(type)
    if (logical.schema.name !== logicalNames.decimal)
      return readLogical(logical, this.#options.timeMode)
    const precision = params.get('precision')
    return withOptions(logical, {
      parameters: {
        scale: params.get('scale') ?? '0',
        ...(precision !== undefined && { [PRECISION]: precision }),
      },
    })
  }

  #unwrapped({ fields }: ProtoMessage, connectType?: string): Incoming {
    const inner = this.#scalar(fields[0]?.type as ProtoScalar, connectType)
    return { schema: inner.schema, read: ({ value }: Plain) => readPlain(inner, value) }
  }

  #scalar(type: ProtoScalar, connectType?: string): Incoming {
    const isUnsigned = type === 'uint64' || type === 'fixed64'
    if (!isUnsigned || this.#options.unsignedMode === 'long')
      return convertScalar(type, connectType)
    return {
      schema: Schema.decimal(0, { parameters: { [PRECISION]: '20' } }),
      read: (plain: bigint | number | string) => new Decimal(BigInt(plain), 0),
    }
  }
}

function isEntry({ name, fields }: ProtoMessage): boolean {
  const own = fields.filter((field) => !fieldParameters(field).has(NULLS_OF))
  return name.endsWith('Entry') && own.map((field) => field.name).join() === 'key,value'
}

/** Java makes a negative number of an unsigned one from 2^63. */
function toInt64(plain: bigint | number | string): bigint {
  const integer = BigInt(plain)
  if (integer === BigInt.asIntN(64, integer)) return integer
  throw new LossError(
    `${integer} does not fit an int64: set the converter's uint64.handling.mode=precise`,
  )
}

/** The keys of a decoded map are text. */
function convertScalar(type: ProtoScalar, connectType?: string): Incoming {
  if (type === 'string' || type === 'bytes') return unchanged(Schema[type]())
  if (type === 'float' || type === 'double')
    return unchanged(type === 'float' ? Schema.float32() : Schema.float64())
  if (type === 'bool')
    return {
      schema: Schema.boolean(),
      read: (plain: unknown) => plain === true || plain === 'true',
    }
  if (type !== 'int32' && type !== 'sint32' && type !== 'sfixed32')
    return {
      schema: Schema.int64(),
      read: toInt64,
    }
  return {
    schema: Schema[connectType === 'int8' || connectType === 'int16' ? connectType : 'int32'](),
    read: Number,
  }
}

/** Puts the nulls back into the items of a repeated field. */
function withNulls(items: unknown, positions: readonly number[]): unknown {
  if (positions.length === 0) return items
  if (positions[0] === WHOLE_FIELD) return null
  const nulls = new Set(positions)
  return (items as unknown[]).map((item, index) => (nulls.has(index) ? null : item))
}
