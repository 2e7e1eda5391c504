import type { NodeSettings } from '../node/node-info.ts'

/** The keys of a node that start with the name of a service, without that prefix and `listener`. */
export function serviceProperties(
  { properties }: NodeSettings,
  name: string,
): Record<string, string> {
  const own = [...properties].filter(
    ([key]) => key.startsWith(`${name}.`) && key !== `${name}.listener`,
  )
  return Object.fromEntries(own.map(([key, value]) => [key.slice(name.length + 1), value]))
}
