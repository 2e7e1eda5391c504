import type { Properties } from '@samsa/connect'

/** With names in lower case. The values of a repeated name become a list (RFC 9110, 5.3). */
export function combineHeaders(headers: readonly (readonly [string, string])[]): Properties {
  const byName = Map.groupBy(headers, ([name]) => name.toLowerCase())
  return Object.fromEntries(
    Array.from(byName, ([name, same]) => [name, same.map(([, value]) => value).join(', ')]),
  )
}
