import { clusterOptionsOf } from '@samsa/client'
import type { ConsoleCluster } from '@samsa/console'
import { Monitor } from '@samsa/monitor'
import { buildConnectUrls } from '@samsa/platform/setup'
import type { Logger, Web, World } from '@samsa/ports'
import { checkedUrl } from '@samsa/service-kit'
import type { ServiceSettings } from '@samsa/service-kit'
import { basicAuthorization } from '@samsa/stdx'
import { clientProperties } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { inheritedCredentials, usesTls } from '../http-credentials.ts'
import { createWeb } from './web.ts'

/** Its monitor runs until the owner closes it. */
export type OpenCluster = ConsoleCluster & { readonly monitor: Monitor | undefined }

/** The keys of the cluster begin with `prefix`. The command line has priority over them. */
export async function openCluster(
  { world, logger }: { world: World; logger: Logger },
  file: ServiceSettings,
  name: string,
  prefix: string,
  options: ConnectionOptions = {},
): Promise<OpenCluster> {
  const text = (key: string): string | undefined => file.text(prefix + key) || undefined
  const inFile = {
    bootstrapServer: text('bootstrap.servers'),
    commandConfig: text('client.config'),
  }
  const client = new Map(Object.entries(await clientProperties({ ...inFile, ...options })))
  const own = clusterOptionsOf(world, client)
  const mechanisms =
    text('login.mechanisms')?.split(/\s*,\s*/) ?? (own.sasl && [own.sasl.mechanism, 'OAUTHBEARER'])
  const login =
    mechanisms === undefined || mechanisms.join() === 'NONE'
      ? undefined
      : {
          world: own.world,
          bootstrapServers: text('login.bootstrap.servers') ?? own.bootstrapServers,
          mechanisms,
        }
  const urls = (key: string): string[] | undefined =>
    (text(key) ?? client.get(key))
      ?.split(/\s*,\s*/)
      .map((url) => checkedUrl(key, url, login !== undefined && usesTls(client)))

  const ownKeys = file.unread
    .filter((key) => key.startsWith(prefix))
    .map((key) => key.slice(prefix.length))
  const monitorKeys = file.unread.filter((key) => key.startsWith(`${prefix}monitor.`))
  const config = Object.fromEntries([
    // A console that only looks at a cluster must not create a topic there.
    ['alert.history.enable', 'false'],
    ...monitorKeys.map((key) => [key.slice(`${prefix}monitor.`.length), file.text(key)]),
  ])
  return {
    name,
    own,
    login,
    roles: await openRoles(world, own.bootstrapServers, ownKeys, text),
    lendsIdentity:
      own.sasl !== undefined ||
      client.has('ssl.keystore.location') ||
      client.has('ssl.keystore.key'),
    registryUrl: urls('schema.registry.url')?.join(),
    connectUrls: buildConnectUrls(ownKeys, (key) => urls(key)?.[0]),
    ksqlUrl: urls('ksqldb.url')?.[0],
    metricsUrls: urls('metrics.urls'),
    backupUrl: text('backup.url'),
    // A service could take the console's certificate instead of a person's password.
    web: createWeb(
      world,
      new Map([...client].filter(([key]) => login === undefined || !key.startsWith('ssl.key'))),
    ),
    monitor:
      file.flag(`${prefix}monitor`) === false
        ? undefined
        : new Monitor({ cluster: own, config, logger }),
  }
}

/**
 * The identities of the roles that have a client file. They never send the console's own
 * credentials to a service.
 */
async function openRoles(
  world: World,
  bootstrapServer: string,
  keys: readonly string[],
  text: (key: string) => string | undefined,
): Promise<ConsoleCluster['roles']> {
  const roles = new Map<string, { own: ConsoleCluster['own']; web: Web }>()
  for (const name of keys.flatMap((key) => /^role\.(.+)\.client\.config$/.exec(key)?.[1] ?? [])) {
    const commandConfig = text(`role.${name}.client.config`)
    if (commandConfig === undefined) continue
    const client = new Map(
      Object.entries(await clientProperties({ bootstrapServer, commandConfig })),
    )
    const web = createWeb(world, client)
    const request: Web['request'] = ({ headers, ...rest }) => {
      const login = inheritedCredentials(client, new URL(rest.url).origin, world)
      const others = Object.entries(headers).filter(
        ([header]) => header.toLowerCase() !== 'authorization',
      )
      if (login !== undefined)
        others.push(['authorization', basicAuthorization(login.username, login.password)])
      return web.request({ ...rest, headers: Object.fromEntries(others) })
    }
    roles.set(name, { own: clusterOptionsOf(world, client), web: { request } })
  }
  return roles
}
