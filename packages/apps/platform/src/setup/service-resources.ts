import { reservedAmong } from '@samsa/auth'
import type { ReservedResource } from '@samsa/auth'
import { inventory } from '@samsa/stdx/inventory'
import type { StateResource } from '@samsa/stdx/inventory'
import type { ServiceName } from './catalog.ts'

/** The inventory under the names that the settings of a node give. */
export function nodeInventory(properties: ReadonlyMap<string, string>): StateResource[] {
  return inventory((key) => properties.get(key)?.trim() || undefined)
}

/** What a node with these settings and services reserves. */
export function hostedResources(
  properties: ReadonlyMap<string, string>,
  hosted: readonly { name: ServiceName }[],
): ReservedResource[] {
  const components = new Set<string>(['audit', ...hosted.map(({ name }) => name)])
  if (components.has('connect')) components.add('connect-java')
  const resources = nodeInventory(properties)
  return reservedAmong(resources.filter(({ component }) => components.has(component)))
}
