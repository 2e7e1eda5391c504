import type { IncomingMessage } from 'node:http'
import { readBody } from '@samsa/http'
import type { ServerReply } from '@samsa/http'
import { ownValue } from '@samsa/stdx'
import * as v from 'valibot'
import type { SessionInfo } from '../api/api.ts'
import { Cookies } from '../login/cookies.ts'
import { OidcLogins } from '../login/oidc.ts'
import type { Session } from '../login/session.ts'
import { operations } from '../operations/catalogue.ts'
import { name as nonEmpty, parseInput } from '../operations/operation.ts'
import type { Operation } from '../operations/operation.ts'
import { messageOf, refuse } from './failure.ts'
import type { ConsoleOptions } from './options.ts'
import { jsonReply, redirect, streamReply } from './replies.ts'
import type { Settings } from './settings.ts'
import { Site } from './site.ts'

const MAX_BODY_BYTES = 16 * 1024 * 1024
const MAX_LOGIN_BYTES = 4096
/** Each can hold tens of megabytes of records. */
const MAX_STREAMS = 32
const MAX_STREAMS_OF_USER = 8
const LOGIN = v.strictObject({ user: nonEmpty, password: nonEmpty })

/** The path of every request under /api: cluster, session, input, read-only mode, operation, audit log. */
export class ApiRouter {
  readonly #settings: Settings
  readonly #sites: readonly Site[]
  readonly #oidc: OidcLogins | undefined
  readonly #isHttps: boolean
  /** The user of each running stream. */
  readonly #streams = new Map<AsyncIterable<unknown>, string | null>()

  constructor(options: ConsoleOptions, settings: Settings) {
    this.#settings = settings
    this.#sites = options.clusters.map((cluster) => new Site(cluster, settings, options))
    this.#oidc = settings.oidc && new OidcLogins(settings.oidc, options.world)
    this.#isHttps = (settings.url?.protocol ?? options.scheme).startsWith('https')
  }

  async serve(request: IncomingMessage, url: URL, host: string): Promise<ServerReply> {
    const name = url.pathname.slice('/api/'.length)
    const cookies = new Cookies(request.headers, this.#isHttps)
    if (name === 'oidc/start' || name === 'oidc/callback')
      return await this.#oidcStep(url, cookies, host).catch((error: unknown) =>
        redirect(`/?loginError=${encodeURIComponent(messageOf(error))}`),
      )
    if (request.method !== 'POST') refuse(405, 'Operations are called with POST')
    const site = this.#site(url.searchParams.get('cluster'))
    const { sessions, cookie } = site
    if (name === 'logIn') {
      const { user, password } = parseInput(LOGIN, await readBody(request, MAX_LOGIN_BYTES))
      return jsonReply({}, cookies.set(cookie, await site.logIn({ user, password }, host)))
    }
    if (name === 'logOut') return jsonReply(await sessions.end(cookies.get(cookie)), cookies.set(cookie, ''))
    const session = await sessions.find(cookies.get(cookie))
    if (name === 'session') return jsonReply(this.#sessionInfo(site, session))
    return await this.#call(name, request, site, session ?? refuse(401, 'Log in first'), host)
  }

  async close(): Promise<void> {
    await Promise.all(this.#sites.map((site) => site.close()))
  }

  async #call(name: string, request: IncomingMessage, site: Site, session: Session, host: string): Promise<ServerReply> {
    const operation = ownValue<Operation<unknown, unknown>>(operations, name) ?? refuse(404, `There is no operation ${name}`)
    const input = parseInput(operation.input, await readBody(request, MAX_BODY_BYTES))
    const { user, role, clients } = session
    const run = async (): Promise<unknown> => {
      if (operation.kind === 'change' && this.#settings.isReadOnly) refuse(403, 'The console is read-only')
      if (operation.kind === 'change' && role?.isReadOnly === true) refuse(403, `The role ${role.name} is read-only`)
      return await operation.run({ site, user, clients, admin: clients.admin, isReadOnly: this.#isReadOnly(session) }, input)
    }
    const isAudited = operation.kind === 'change' || (operation.kind === 'records' && this.#settings.auditsReads)
    const details = (output: unknown): unknown => operation.audited?.(input, output) ?? input
    const output = await (isAudited ? site.audit.record({ user, host, operation: name }, details, run) : run())
    return isStream(output) ? streamReply(this.#stream(output, session)) : jsonReply(output)
  }

  async *#stream(events: AsyncIterable<unknown>, session: Session): AsyncGenerator {
    const ofUser = [...this.#streams.values()].filter((user) => user !== null && user === session.user)
    if (this.#streams.size >= MAX_STREAMS || ofUser.length >= MAX_STREAMS_OF_USER)
      refuse(429, 'Too many searches are running. Stop one of them.')
    this.#streams.set(events, session.user)
    try {
      for await (const event of events) yield (await session.isValid()) ? event : refuse(401, 'The session has ended')
    } finally {
      this.#streams.delete(events)
    }
  }

  async #oidcStep({ pathname, searchParams: query }: URL, cookies: Cookies, host: string): Promise<ServerReply> {
    const oidc = this.#oidc ?? refuse(404, 'OpenID Connect is not configured')
    if (pathname.endsWith('start')) {
      const { location, attempt } = await oidc.start(query.get('cluster'), query.get('next') ?? '/')
      return redirect(location, cookies.set('oidc', attempt))
    }
    const { cluster, next, credential } = await oidc.finish(cookies.get('oidc'), query)
    const site = this.#site(cluster)
    return redirect(next, [...cookies.set(site.cookie, await site.logIn(credential, host)), ...cookies.set('oidc', '')])
  }

  #isReadOnly(session: Session | undefined): boolean {
    return this.#settings.isReadOnly || session?.role?.isReadOnly === true
  }

  #site(name: string | null): Site {
    return this.#sites.find(({ cluster }) => !name || cluster.name === name) ?? refuse(404, `There is no cluster ${name}`)
  }

  #sessionInfo({ cluster, sessions }: Site, session: Session | undefined): SessionInfo {
    const { name, registryUrl, connectUrls, monitor, metricsUrls = [] } = cluster
    const connectClusters = [...(connectUrls?.keys() ?? [])]
    return {
      cluster: name,
      clusters: this.#sites.map((site) => site.cluster.name),
      connectClusters,
      loginMethods: sessions.methods,
      user: session?.user ?? null,
      isReadOnly: this.#isReadOnly(session),
      has: {
        registry: registryUrl !== undefined,
        connect: connectClusters.length > 0,
        monitor: monitor !== undefined,
        metrics: metricsUrls.length > 0,
      },
    }
  }
}

function isStream(output: unknown): output is AsyncIterable<unknown> {
  return Symbol.asyncIterator in Object(output)
}
