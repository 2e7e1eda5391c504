import { readInt64, writeInt64 } from '@samsa/protocol'

import { jsonSerde } from './json.ts'
import { listSerde } from './list.ts'
import { SerializationError } from './serde.ts'
import type { Serde } from './serde.ts'
import { decodeUtf8, encodeUtf8 } from './utf8.ts'
import { sessionWindowed, timeWindowed } from './windowed.ts'

function reject(serde: string, value: unknown): never {
  const shown =
    typeof value === 'number' || typeof value === 'bigint'
      ? `the ${typeof value} ${value}`
      : `a value of type ${typeof value}`
  const advice =
    serde === 'string'
      ? '. It is the default: pass another serde as the option `key` or `value`'
      : ''
  throw new SerializationError(`Serdes.${serde} cannot serialize ${shown}${advice}`)
}

function ofSize(bytes: Buffer, size: number, serde: string): Buffer {
  if (bytes.length !== size)
    throw new SerializationError(`Serdes.${serde} needs ${size} bytes, but got ${bytes.length}`)
  return bytes
}

function fixed<T>(
  name: string,
  size: number,
  accepts: (value: T) => boolean,
  write: (bytes: Buffer, value: T) => void,
  read: (bytes: Buffer) => T,
): Serde<T> {
  return {
    serialize(value) {
      if (!accepts(value)) reject(name, value)
      const bytes = Buffer.allocUnsafe(size)
      write(bytes, value)
      return bytes
    },
    deserialize: (bytes) => read(ofSize(bytes, size, name)),
  }
}

const isNumber = (value: number): boolean => typeof value === 'number'

function whole(name: string, size: number): Serde<number> {
  const limit = 2 ** (size * 8 - 1)
  const fits = (value: number): boolean =>
    Number.isInteger(value) && value >= -limit && value < limit
  return fixed(
    name,
    size,
    fits,
    (bytes, value) => bytes.writeIntBE(value, 0, size),
    (bytes) => bytes.readIntBE(0, size),
  )
}

const string: Serde<string> = {
  serialize: (value) => (typeof value === 'string' ? encodeUtf8(value) : reject('string', value)),
  deserialize: (bytes) => decodeUtf8(bytes),
}

const long: Serde<number> = {
  serialize(value) {
    if (!Number.isSafeInteger(value)) reject('long', value)
    const bytes = Buffer.allocUnsafe(8)
    writeInt64(bytes, 0, value)
    return bytes
  },
  deserialize(bytes) {
    const value = readInt64(ofSize(bytes, 8, 'long'), 0)
    if (!Number.isSafeInteger(value))
      throw new SerializationError(
        `${bytes.readBigInt64BE()} does not fit a number: use Serdes.bigint`,
      )
    return value
  },
}

function checkedUuid(text: string): string {
  if (!/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text))
    throw new SerializationError('Serdes.uuid needs a string of the form 8-4-4-4-12')
  return text.toLowerCase()
}

const uuid: Serde<string> = {
  serialize: (value) => Buffer.from(checkedUuid(value)),
  deserialize: (bytes) => checkedUuid(bytes.toString()),
}

const rawBytes: Serde<Buffer> = {
  serialize: (value) => (Buffer.isBuffer(value) ? value : reject('bytes', value)),
  deserialize: (bytes) => Buffer.from(bytes),
}

const nothing: Serde<null> = {
  serialize: (value) => reject('void', value),
  deserialize() {
    throw new SerializationError('Serdes.void accepts only null')
  },
}

const short = whole('short', 2)
const integer = whole('integer', 4)
const float = fixed(
  'float',
  4,
  isNumber,
  (bytes, value) => bytes.writeFloatBE(value),
  (bytes) => bytes.readFloatBE(),
)
const double = fixed(
  'double',
  8,
  isNumber,
  (bytes, value) => bytes.writeDoubleBE(value),
  (bytes) => bytes.readDoubleBE(),
)
const bigint = fixed<bigint>(
  'bigint',
  8,
  (value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value,
  (bytes, value) => bytes.writeBigInt64BE(value),
  (bytes) => bytes.readBigInt64BE(),
)
const boolean = fixed<boolean>(
  'boolean',
  1,
  (value) => typeof value === 'boolean',
  (bytes, value) => bytes.writeUInt8(Number(value)),
  (bytes) => bytes[0] !== 0,
)

/** Java writes lists of these without a size for each item. */
const itemSizes = new Map<Serde<unknown>, number>([
  [short, 2],
  [integer, 4],
  [float, 4],
  [long, 8],
  [bigint, 8],
  [double, 8],
  [uuid, 36],
])

/**
 * The built-in serdes, with the byte formats of Java's. They throw a SerializationError for a value
 * or bytes of another kind.
 */
export const Serdes = {
  /** UTF-8. It is the default wherever no serde is given. */
  string,
  bytes: rawBytes,
  short,
  integer,
  /** Eight bytes, for whole numbers up to 2^53. */
  long,
  /** The format of `long`, with the full range. */
  bigint,
  float,
  double,
  boolean,
  uuid,
  void: nothing,
  /**
   * JSON text. `validator` is a Standard Schema, such as one of Zod, or a function that checks and
   * converts; without it the type is taken on trust. It transforms a record once, at the source.
   * Stores keep its output, and a sink writes its input or throws a SerializationError.
   */
  json: jsonSerde,
  /** Arrays of `item` in the format of Java's `ListSerde` (KIP-466). Items may be null. */
  list: <T>(item: Serde<T>): Serde<T[]> => listSerde(item, itemSizes.get(item)),
  /**
   * The same serde with a type that includes null, for a topic that has null keys or tombstones.
   */
  nullable: <T>(serde: Serde<T>): Serde<T | null> => serde,
  /**
   * Keys of time windows: the inner key, then the start in eight bytes. The end is not stored, so
   * pass the size in milliseconds, or a function from the start to the end.
   */
  timeWindowed,
  /** Keys of session windows: the inner key, then the end and the start in eight bytes each. */
  sessionWindowed,
}
