/**
 * Whether a value is bytes. Under Jest code and its callers live in different realms, each with a
 * `Uint8Array` of its own: `instanceof` does not work there.
 */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value)
}

/** The same memory as a Buffer. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/**
 * Reads base64 in either alphabet of RFC 4648, with or without padding and line breaks. Undefined
 * for any text that no encoder writes, of which `Buffer.from` would silently drop a part.
 */
export function parseBase64(text: string): Buffer | undefined {
  const bytes = Buffer.from(text, 'base64')
  const written = bytes.toString('base64')
  if (text === written) return bytes
  const given = text.replaceAll(/\r?\n/g, '').replaceAll('-', '+').replaceAll('_', '/')
  return given === written || given === written.replace(/==?$/, '') ? bytes : undefined
}

/** Four bytes, big-endian. */
export function int32Bytes(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeInt32BE(value)
  return bytes
}

/**
 * Reads an int, a long or a BigInteger of Java that counts something. Undefined if there are no
 * bytes or more than eight, or if the number is negative or too large to be exact.
 */
export function parseBigEndian(bytes: Uint8Array | null | undefined): number | undefined {
  if (!bytes?.length || bytes.length > 8) return undefined
  const isNegative = (bytes[0] ?? 0) >= 0x80
  const value = bytes.reduce((sum, byte) => sum * 256 + byte, 0)
  return isNegative || !Number.isSafeInteger(value) ? undefined : value
}
