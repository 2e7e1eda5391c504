// What the writers of the three formats share. They take the types that Connect has.
import { rawJson } from '@samsa/values'
import type { DataType, MapType } from '@samsa/values/types'

export interface WriteOptions {
  /** Returns a name that the format allows, or throws. Default: names are written as they are. */
  readonly validName?: (name: string) => string
  /** Returns the default as the format stores it, or undefined. */
  readonly defaultOf?: (type: DataType) => unknown
}

/** Other maps are written as arrays of `{ key, value }`. */
export function hasTextKeys({ keys }: MapType): boolean {
  return keys.type === 'string' && !keys.optional
}

export function entryOf({ keys, values }: MapType, name?: string) {
  const fields = [
    { name: 'key', schema: keys },
    { name: 'value', schema: values },
  ]
  return { type: 'struct', optional: false, name, fields } as const
}

/** The text of a schema with its defaults. Avro writes bytes as Latin-1. */
export function documentText(document: unknown): string {
  return JSON.stringify(document, function (this: Record<string, unknown>, key, value: unknown) {
    const original = this[key]
    if (original instanceof Uint8Array) return Buffer.from(original).toString('latin1')
    return typeof value === 'bigint' ? rawJson(String(value)) : value
  })
}
