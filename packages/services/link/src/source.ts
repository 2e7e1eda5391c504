import { clusterOptionsOf } from '@samsa/client'
import type { ClusterOptions } from '@samsa/client'
import type { StoredClient } from '@samsa/config'
import { withOnlyFiles } from '@samsa/ports'
import type { World } from '@samsa/ports'

/** A source that is gone must not hold up a round for long. */
const TIMEOUT_MS = 10_000

/** The connection to the source of a link. Throws a ConfigError if its settings are invalid. */
export function sourceOptions(world: World, link: string, client: StoredClient): ClusterOptions {
  const properties = { 'client.id': `samsa-link-${link}`, ...client.properties }
  return {
    ...clusterOptionsOf(withOnlyFiles(world, client.files), new Map(Object.entries(properties))),
    apiTimeoutMs: TIMEOUT_MS,
  }
}
