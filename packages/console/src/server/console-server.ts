import type { IncomingMessage } from 'node:http'
import { ConfigError } from '@samsa/client'
import { HttpServer } from '@samsa/http'
import type { ServerReply } from '@samsa/http'
import type { Connection, ConnectionHandler } from '@samsa/ports'
import { isLoopback } from '@samsa/stdx'
import { serveFrontEnd } from '../front-end/serve.ts'
import type { ApiRouter } from './api-router.ts'
import { refuseOtherSites } from './cross-site.ts'
import { refuse, statusOf } from './failure.ts'
import type { ConsoleCluster, ConsoleOptions } from './options.ts'
import { failureReply } from './replies.ts'
import { readSettings } from './settings.ts'
import type { Settings } from './settings.ts'

/** Serves the page and its API on the connections that it is given. */
export class ConsoleServer {
  readonly #options: ConsoleOptions
  readonly #settings: Settings
  readonly #hasLogins: boolean
  readonly #http: HttpServer
  #api: Promise<ApiRouter> | undefined

  /** Throws a ConfigError if the settings are invalid, or would open a cluster by accident. */
  constructor(options: ConsoleOptions) {
    const settings = readSettings(options.properties)
    for (const cluster of options.clusters) requireLogins(cluster, settings, options.isLoopback)
    if (settings.ldap && options.clusters.every(({ login }) => login))
      throw new ConfigError(
        'ldap.url',
        'ldap.url has no effect, since the brokers check the passwords. Use samsa console with login.mechanisms=NONE',
      )
    if (settings.roles.length > 0 && options.clusters.every(({ login }) => login))
      throw new ConfigError('roles', 'roles have no effect, since people log in to the brokers, whose ACLs decide')
    // With a misspelt name, the role would act as the console.
    for (const name of options.clusters.flatMap(({ roles }) => [...(roles?.keys() ?? [])]))
      if (!settings.roles.some((role) => role.name === name))
        throw new ConfigError('roles', `role.${name}.client.config is set, but roles lacks ${name}`)
    this.#options = options
    this.#settings = settings
    this.#hasLogins = !settings.isOpen && options.clusters.every(({ login }) => login ?? settings.oidc ?? settings.ldap)
    if (this.#hasLogins && !options.isLoopback && !(settings.url?.protocol ?? options.scheme).startsWith('https'))
      options.log.warn('Logins reach the console unencrypted: use https')
    for (const { name, login } of options.clusters)
      if (settings.oidc && login?.mechanisms.includes('OAUTHBEARER') === false)
        options.log.warn('OpenID Connect is not offered: the listener lacks OAUTHBEARER', { cluster: name })
    this.#http = new HttpServer(options.world.clock, (request, connection) =>
      this.#serve(request, connection).catch((error: unknown) => this.#failed(error)),
    )
  }

  accept(connection: Connection): ConnectionHandler {
    return this.#http.accept(connection)
  }

  async close(): Promise<void> {
    this.#http.close()
    await (await this.#api)?.close()
  }

  async #serve(request: IncomingMessage, { remoteHost }: Connection): Promise<ServerReply> {
    refuseOtherSites(request, this.#settings.url, this.#hasLogins)
    const url = URL.parse(`http://console${request.url}`) ?? refuse(400, 'The path is invalid')
    if (!url.pathname.startsWith('/api/')) return await frontEnd(request, url)
    this.#api ??= import('./api-router.ts').then((module) => new module.ApiRouter(this.#options, this.#settings))
    return await (await this.#api).serve(request, url, remoteHost)
  }

  #failed(error: unknown): ServerReply {
    if (statusOf(error) === 500) this.#options.log.error('A request has failed', { reason: error instanceof Error ? error.stack : error })
    return failureReply(error)
  }
}

function requireLogins({ name, login, lendsIdentity }: ConsoleCluster, { isOpen, oidc, ldap, roles }: Settings, isLocal: boolean): void {
  if (isOpen) return
  if (login !== undefined) {
    if (login.mechanisms.some((each) => /^(SCRAM-|PLAIN$)/.test(each) || (each === 'OAUTHBEARER' && oidc))) return
    throw new ConfigError('oidc.issuer', `Logins to ${name} need SCRAM, PLAIN, or OAUTHBEARER with oidc.issuer`)
  }
  if (oidc !== undefined) {
    if (oidc.allowedUsers !== undefined || roles.length > 0) return
    throw new ConfigError(
      'oidc.allowed.users',
      `${name} has no logins, so its ACLs cannot tell people apart: set oidc.allowed.users or roles`,
    )
  }
  if (ldap !== undefined || (isLocal && lendsIdentity !== true)) return
  const danger = isLocal ? `lend its permissions at ${name} to every visitor` : `open ${name} to the network`
  throw new ConfigError(
    'authentication.method',
    `Without logins the console would ${danger}. Use SASL or OIDC, or set authentication.method=NONE`,
  )
}

async function frontEnd({ method, headers }: IncomingMessage, url: URL): Promise<ServerReply> {
  if (method !== 'GET' && method !== 'HEAD') refuse(405, 'Pages are read with GET')
  return await serveFrontEnd(url.pathname, headers['accept-encoding']?.toString())
}

/** Listens on the world's network. Port 0 selects a free one. Rejects with a ConfigError or a NetworkError. */
export async function startConsole(
  options: Omit<ConsoleOptions, 'isLoopback'>,
  address: { readonly host: string; readonly port: number },
): Promise<AsyncDisposable & { readonly port: number }> {
  const server = new ConsoleServer({ ...options, isLoopback: isLoopback(address.host) })
  const { promise, resolve: listening, reject: failed } = Promise.withResolvers<number>()
  const listener = options.world.network.listen(
    { ...address, backlog: 511 },
    { listening, failed, accepted: (each) => server.accept(each) },
  )
  const close = async (): Promise<void> => {
    listener.close(() => {})
    await server.close()
  }
  const port = await promise.catch((error: unknown) => close().then(() => Promise.reject(error)))
  return { port, [Symbol.asyncDispose]: close }
}
