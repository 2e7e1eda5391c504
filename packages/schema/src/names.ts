// Dotted names, as Avro's namespaces and Protobuf's packages use them.

export const qualify = (scope: string, name: string): string => (scope === '' ? name : `${scope}.${name}`)

export const scopeOf = (fullName: string): string => fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')))

export const simpleName = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1)

/** Orders by UTF-16 code units, as Java orders strings. */
export const compareText = (left: string, right: string): number => Number(left > right) - Number(left < right)

export function firstDuplicate<T>(values: readonly T[]): T | undefined {
  const seen = new Set<T>()
  return values.find((value) => seen.size === seen.add(value).size)
}
