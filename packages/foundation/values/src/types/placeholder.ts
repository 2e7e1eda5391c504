/** What Debezium sends by default for a large (TOAST) value that an update has not changed. */
export const UNAVAILABLE_VALUE = '__debezium_unavailable_value'

/**
 * Returns a function that recognizes Debezium's `unavailable.value.placeholder` in the type of any
 * column: a string, bytes (in JSON without a schema as Base64), an array, a map, or the JSON of an
 * hstore. As in that setting, `hex:` introduces bytes.
 */
export function placeholderTest(setting = UNAVAILABLE_VALUE): (value: unknown) => boolean {
  const isHex = setting.startsWith('hex:')
  const bytes = isHex ? Buffer.from(setting.slice(4), 'hex') : Buffer.from(setting)
  const text = bytes.toString()
  const strings: unknown[] = [text, JSON.stringify({ [text]: text }), bytes.toString('base64')]
  return function test(value): boolean {
    if (typeof value !== 'object') return strings.includes(value)
    if (value instanceof Uint8Array) return bytes.equals(value)
    if (value instanceof Map) return value.has(text)
    if (!Array.isArray(value)) return false
    if (value.length === 1) return test(value[0])
    // An array of numbers has its bytes.
    return value.length === bytes.length && value.every((item, at) => Number(item) === bytes[at])
  }
}
