import { written } from '@samsa/schema/values'
import type { ByteWriter } from '@samsa/schema/values'
import type { Serde } from '@samsa/streams'
import type { Row } from '../types/value.ts'

/** Returns a serde with which Streams needs no Buffer for a key or a value. */
export function directSerde(
  write: (writer: ByteWriter, row: Row) => void,
  read: (bytes: Buffer, start: number, end: number) => Row,
): Serde<Row> {
  return {
    serialize: (row) => written(write, row),
    serializeInto: (row, memory) => written(write, row, undefined, memory),
    deserialize: (bytes) => read(bytes, 0, bytes.length),
    deserializeRange: read,
  }
}
