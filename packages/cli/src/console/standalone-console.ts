import { clusterOptionsOf, worldWithTls } from '@samsa/client'
import { startConsole } from '@samsa/console'
import type { ConsoleCluster } from '@samsa/console'
import { Monitor } from '@samsa/monitor'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { NetworkError } from '@samsa/ports'
import type { Logger, Web, World } from '@samsa/ports'
import { clientProperties } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { inheritedLogin, usesTls } from '../http-login.ts'
import { unlessInterrupted } from '../interruption.ts'
import { RegistryFile } from '../registry/registry-file.ts'
import type { StandaloneOptions } from '../registry/standalone-registry.ts'
import { listenerTls } from '../services/standalone-endpoint.ts'
import { addressText, isWildcard, listenAddress } from '../start/listen-address.ts'
import { takenPort } from '../start/ports.ts'
import type { Terminal } from '../terminal.ts'
import { checkedUrl, connectUrlsOf } from './service-urls.ts'
import { webOf } from './web.ts'

interface Parts {
  readonly world: World
  readonly log: Logger
  readonly file: RegistryFile
  readonly running: AsyncDisposableStack
}

/** `samsa console`: runs until SIGTERM or Ctrl-C. */
export async function consoleCommand(terminal: Terminal, options: StandaloneOptions): Promise<void> {
  await using running = new AsyncDisposableStack()
  const [world, log] = [createNodeWorld(), createLogging({}).logger('samsa.console')]
  const file = new RegistryFile(options.config, options.override)
  const parts = { world, log, file, running }
  const names = file.text('clusters')?.split(/\s*,\s*/)
  const clusters = await Promise.all(
    names?.map((name) => clusterOf(parts, name, `${name}.`, {})) ?? [clusterOf(parts, 'default', '', options)],
  )

  const listener = file.text('listeners') ?? '8080'
  const scheme = listener.startsWith('https://') ? 'https' : 'http'
  const given = listenAddress('listeners', listener.replace('https://', ''))
  const address = { host: given.host, port: options.port ?? given.port }
  const listening = scheme === 'https' ? worldWithTls(world, listenerTls(file, false)) : world
  const properties = new Map(file.unread.map((key) => [key, file.text(key) ?? '']))
  const { port } = running.use(
    await startConsole({ world: listening, log, scheme, properties, clusters }, address).catch((error: unknown) => {
      throw error instanceof NetworkError && error.code === 'EADDRINUSE' ? takenPort(address.port, 'samsa console --port N') : error
    }),
  )
  await terminal.out(
    `The console is ready: ${scheme}://${addressText({ host: isWildcard(given.host) ? 'localhost' : given.host, port })}\n`,
  )
  await unlessInterrupted(terminal.interrupted, new Promise(() => {})).catch(() => {})
}

/** The keys of the cluster begin with `prefix`. The command line has priority over them. */
async function clusterOf(
  { world, log, file, running }: Parts,
  name: string,
  prefix: string,
  options: ConnectionOptions,
): Promise<ConsoleCluster> {
  const text = (key: string): string | undefined => file.text(prefix + key) || undefined
  const inFile = { bootstrapServer: text('bootstrap.servers'), commandConfig: text('client.config') }
  const client = new Map(Object.entries(await clientProperties({ ...inFile, ...options })))
  const own = clusterOptionsOf(world, client)
  const mechanisms = text('login.mechanisms')?.split(/\s*,\s*/) ?? (own.sasl && [own.sasl.mechanism, 'OAUTHBEARER'])
  const login =
    mechanisms === undefined || mechanisms.join() === 'NONE'
      ? undefined
      : { world: own.world, bootstrapServers: text('login.bootstrap.servers') ?? own.bootstrapServers, mechanisms }
  const urls = (key: string): string[] | undefined =>
    (text(key) ?? client.get(key))?.split(/\s*,\s*/).map((url) => checkedUrl(key, url, login !== undefined && usesTls(client)))

  const ownKeys = file.unread.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length))
  const monitorKeys = file.unread.filter((key) => key.startsWith(`${prefix}monitor.`))
  const config = Object.fromEntries(monitorKeys.map((key) => [key.slice(`${prefix}monitor.`.length), file.text(key)]))
  return {
    name,
    own,
    login,
    roles: await rolesOf(world, own.bootstrapServers, ownKeys, text),
    lendsIdentity: own.sasl !== undefined || client.has('ssl.keystore.location') || client.has('ssl.keystore.key'),
    registryUrl: urls('schema.registry.url')?.join(),
    connectUrls: connectUrlsOf(ownKeys, (key) => urls(key)?.[0]),
    metricsUrls: urls('metrics.urls'),
    // A service could take the console's certificate instead of a person's password.
    web: webOf(world, new Map([...client].filter(([key]) => login === undefined || !key.startsWith('ssl.key')))),
    monitor:
      file.flag(`${prefix}monitor`) === false
        ? undefined
        : running.adopt(new Monitor({ cluster: own, config, log }), (monitor) => monitor.close()),
  }
}

/** The identities of the roles that have a client file. They never send the console's own login to a service. */
async function rolesOf(
  world: World,
  bootstrapServer: string,
  keys: readonly string[],
  text: (key: string) => string | undefined,
): Promise<ConsoleCluster['roles']> {
  const roles = new Map<string, { own: ConsoleCluster['own']; web: Web }>()
  for (const name of keys.flatMap((key) => /^role\.(.+)\.client\.config$/.exec(key)?.[1] ?? [])) {
    const commandConfig = text(`role.${name}.client.config`)
    if (commandConfig === undefined) continue
    const client = new Map(Object.entries(await clientProperties({ bootstrapServer, commandConfig })))
    const web = webOf(world, client)
    const request: Web['request'] = ({ headers, ...rest }) => {
      const login = inheritedLogin(client, new URL(rest.url).origin, world)
      const others = Object.entries(headers).filter(([header]) => header.toLowerCase() !== 'authorization')
      if (login !== undefined)
        others.push(['authorization', `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`])
      return web.request({ ...rest, headers: Object.fromEntries(others) })
    }
    roles.set(name, { own: clusterOptionsOf(world, client), web: { request } })
  }
  return roles
}
