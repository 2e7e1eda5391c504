// JSON in which 64-bit integers stay exact.

/** TypeScript's library lacks the source text access of ES2026. */
const json = JSON as unknown as {
  rawJSON(text: string): unknown
  parse(
    text: string,
    revive: (key: string, value: unknown, context: { source?: string }) => unknown,
  ): unknown
}

/** Integers beyond 2^53 become bigints. Throws a SyntaxError. */
export function parseJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text)
  return json.parse(text, (_key, value, { source = '' }) =>
    /^-?\d{16,40}$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value,
  )
}

/** Bytes become base64, Dates ISO 8601, and NaN and the infinities their names. */
export function printJson(root: unknown, indent?: number): string {
  function replace(this: Record<string, unknown>, key: string, value: unknown): unknown {
    const original = this[key]
    if (original instanceof Uint8Array) return Buffer.from(original).toString('base64')
    if (typeof value === 'bigint') return json.rawJSON(String(value))
    return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value
  }
  return JSON.stringify(root, replace, indent)
}
