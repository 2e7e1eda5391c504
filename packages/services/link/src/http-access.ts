import { loadTlsSettings } from '@samsa/auth'
import { sslConfigOf } from '@samsa/client'
import type { StoredClient } from '@samsa/config'
import { withOnlyFiles } from '@samsa/ports'
import type { World } from '@samsa/ports'

/** How a stored client reaches a registry or Connect at `url`, without access to the node's files. */
export function httpAccess(nodeWorld: World, { properties, files }: StoredClient, url: string) {
  const world = withOnlyFiles(nodeWorld, files)
  const [, username, password = ''] =
    /^(.*?):(.*)$/s.exec(properties['basic.auth.user.info'] ?? '') ?? []
  const ssl = sslConfigOf(new Map(Object.entries(properties)))
  return {
    world,
    basicAuth: username === undefined ? undefined : { username, password },
    bearerToken: properties['bearer.auth.token'],
    tls: /https:/i.test(url) ? loadTlsSettings(ssl, world.disk) : undefined,
  }
}
