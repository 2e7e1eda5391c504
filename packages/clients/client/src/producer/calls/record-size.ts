const FIELD_BYTES = 16
const MAX_DEPTH = 6
const MAX_SAMPLES = 16

/** Estimates the memory of records that may not be serialized yet. Long lists are sampled. */
export function estimateBytes(value: unknown, depth = 0): number {
  if (typeof value === 'string') return FIELD_BYTES + value.length
  if (ArrayBuffer.isView(value)) return FIELD_BYTES + value.byteLength
  const isObject = typeof value === 'object' && value !== null
  if (!isObject || depth === MAX_DEPTH) return FIELD_BYTES
  const items: readonly unknown[] = Array.isArray(value) ? value : Object.values(value)
  const step = Math.ceil(items.length / MAX_SAMPLES)
  let bytes = FIELD_BYTES
  for (let index = 0; index < items.length; index += step)
    bytes += step * estimateBytes(items[index], depth + 1)
  return bytes
}
