type Reviver = (key: string, value: unknown, context: { readonly source: string }) => unknown

declare const JSON: Pick<typeof globalThis.JSON, 'stringify'> & {
  rawJSON(text: string): unknown
  parse(text: string, reviver: Reviver): unknown
}

export type JsonObject = Readonly<Record<string, unknown>>

/** Numbers and booleans become the text that they were written with, so that `1.50` stays `1.50`. */
export function parseJsonAsTexts(text: string): unknown {
  return JSON.parse(text, (_key, value, { source }) => (typeof value === 'number' || typeof value === 'boolean' ? source : value))
}

/** Writes bigints as numbers. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? JSON.rawJSON(String(each)) : each))
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Whether it is an object whose values are all strings or null. */
export function isTextMap(value: unknown): value is Readonly<Record<string, string | null>> {
  return isObject(value) && Object.values(value).every((each) => each === null || typeof each === 'string')
}
