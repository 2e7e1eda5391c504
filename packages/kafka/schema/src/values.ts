// What values need without a schema. It loads none of the parsers and validators.
export { SPARE_BYTES, written } from './codec/byte-writer.ts'
export type { ByteWriter } from './codec/byte-writer.ts'
export { formatDecimal, toUnscaled } from './codec/decimal.ts'
