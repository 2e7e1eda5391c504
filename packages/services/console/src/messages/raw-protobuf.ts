import { isUtf8 } from 'node:buffer'
import { DecodeLimitError, DISPLAY_LIMITS } from '@samsa/values'

const MAX_DEPTH = 16

/**
 * The fields of a message by number, as `protoc --decode_raw` shows them. Undefined if the bytes
 * are not a message. Throws a DecodeLimitError.
 */
export function protobufFields(
  bytes: Buffer,
  depth = 0,
  seen = { fields: 0 },
): Record<string, unknown> | undefined {
  let at = 0
  // Reading past the end moves `at` beyond it, which the loop checks.
  const take = (length: number): Buffer => bytes.subarray(at, (at += length))
  const varint = (): bigint => {
    let value = 0n
    for (let shift = 0n, byte = 0x80; byte >= 0x80 && shift < 70n; shift += 7n) {
      byte = bytes[at++] ?? 0
      value |= BigInt(byte & 0x7f) << shift
    }
    return value
  }
  const fields = new Map<number, unknown[]>()
  while (at < bytes.length) {
    if (++seen.fields > DISPLAY_LIMITS.elements)
      throw new DecodeLimitError(DISPLAY_LIMITS.elements, 'elements')
    const tag = Number(varint())
    const [number, wireType] = [tag >>> 3, tag & 7]
    const values = fields.get(number) ?? []
    if (wireType === 0) values.push(varint())
    else if (wireType === 2) values.push(nested(take(Number(varint())), depth, seen))
    else if (wireType === 1 || wireType === 5)
      values.push(
        `0x${Buffer.from(take(wireType === 1 ? 8 : 4))
          .reverse()
          .toString('hex')}`,
      )
    else return undefined
    if (number === 0 || at > bytes.length) return undefined
    fields.set(number, values)
  }
  return Object.fromEntries(
    Array.from(fields, ([number, values]) => [number, values.length === 1 ? values[0] : values]),
  )
}

function nested(bytes: Buffer, depth: number, seen: { fields: number }): unknown {
  if (isUtf8(bytes) && bytes.every((byte) => byte >= 0x20)) return bytes.toString()
  return (depth < MAX_DEPTH ? protobufFields(bytes, depth + 1, seen) : undefined) ?? bytes
}
