import {
  createApp,
  defaultDialect,
  openApiDocument,
  readBody,
  rejectWith,
  routeFactory,
  stringParameter,
} from '@samsa/http'
import type { Dialect, HttpApp, HttpRequest, Middleware, Route, ServerReply } from '@samsa/http'
import { messageOf } from '@samsa/stdx'
import * as v from 'valibot'
import type { SessionInfo } from '../api/api.ts'
import { Cookies } from '../login/cookies.ts'
import { OidcLogins } from '../login/oidc.ts'
import type { Session } from '../login/session.ts'
import { operations } from '../operations/catalogue.ts'
import { name as nonEmpty } from '../operations/operation.ts'
import type { Operation } from '../operations/operation.ts'
import type { ConsoleCluster, ConsoleOptions } from './options.ts'
import { isStream, jsonReply, redirect, streamReply } from './replies.ts'
import type { Settings } from './settings.ts'
import { clusterDraft, clusterName, Setup } from './setup.ts'
import type { SetupUser } from './setup.ts'
import { Site } from './site.ts'

const MAX_BODY_BYTES = 16 * 1024 * 1024
const MAX_LOGIN_BYTES = 4096
/** Each can hold tens of megabytes of records. */
const MAX_STREAMS = 32
const MAX_STREAMS_OF_USER = 8
const LOGIN = v.strictObject({ user: nonEmpty, password: nonEmpty })

interface Exchange {
  readonly request: HttpRequest
  readonly cookies: Cookies
  /** The address of the client. */
  readonly host: string
}

interface SessionCall extends Exchange {
  readonly site: Site
  readonly session: Session
}

interface SetupCall {
  readonly setup: Setup
  readonly caller: SetupUser
}

type Result = Promise<ServerReply>

type ApiRoute =
  | (Route<Exchange, Result> & { readonly need: 'nothing' })
  | (Route<SessionCall, Result> & { readonly need: 'session' })
  | (Route<SetupCall, Result> & { readonly need: 'setup' })

const dialect: Dialect = {
  ...defaultDialect,
  parseBody(body) {
    try {
      return JSON.parse(body || '{}')
    } catch {
      // The parser's message quotes the body, which can have a password.
      return rejectWith(400, 'The input is invalid. It is not JSON')
    }
  },
}
const publicRoute = routeFactory<Exchange, Result, { readonly need: 'nothing' }>(dialect)
const sessionRoute = routeFactory<SessionCall, Result, { readonly need: 'session' }>(dialect)
const setupRoute = routeFactory<SetupCall, Result, { readonly need: 'setup' }>(dialect)

const ofCluster = { cluster: v.optional(stringParameter('By default the first one')) }

const SETUP_ROUTES = [
  setupRoute('POST /api/configuredClusters', {
    summary: 'Lists the clusters of the configuration wizard',
    need: 'setup',
    handle: async ({ setup }) => jsonReply(await setup.list()),
  }),
  setupRoute('POST /api/tryCluster', {
    summary: 'Tries each address of a cluster',
    need: 'setup',
    body: clusterDraft,
    handle: ({ setup, caller }, { body }) => setup.tryCluster(body, caller).then(jsonReply),
  }),
  setupRoute('POST /api/saveCluster', {
    summary: 'Saves a cluster, and serves it at once',
    need: 'setup',
    body: clusterDraft,
    handle: ({ setup, caller }, { body }) => setup.saveCluster(body, caller).then(jsonReply),
  }),
  setupRoute('POST /api/deleteCluster', {
    summary: 'Removes a cluster from the console',
    need: 'setup',
    body: clusterName,
    handle: ({ setup, caller }, { body }) => setup.deleteCluster(body.name, caller).then(jsonReply),
  }),
]

/**
 * The path of every request under /api: cluster, session, input, read-only mode, operation, audit
 * log.
 */
export class ApiRouter {
  readonly #settings: Settings
  readonly #options: ConsoleOptions
  /** The configuration wizard changes them. */
  readonly #sites: Site[]
  readonly #oidc: OidcLogins | undefined
  readonly #isHttps: boolean
  /** The user of each running stream. */
  readonly #streams = new Map<AsyncIterable<unknown>, string | null>()
  #setup: Setup | undefined

  constructor(options: ConsoleOptions, settings: Settings) {
    this.#settings = settings
    this.#options = options
    this.#sites = options.clusters.map((cluster) => new Site(cluster, settings, options))
    this.#oidc = settings.oidc && new OidcLogins(settings.oidc, options.world)
    this.#isHttps = (settings.url?.protocol ?? options.scheme).startsWith('https')
  }

  get clusters(): ConsoleCluster[] {
    return this.#sites.map(({ cluster }) => cluster)
  }

  createApp(middleware: readonly Middleware[], onError: (error: unknown) => ServerReply): HttpApp {
    const all: Readonly<Record<string, Operation<unknown, unknown>>> = operations
    const operationRoutes = Object.entries(all).map(([name, operation]) =>
      sessionRoute(`POST /api/${name}`, {
        summary: operation.summary,
        need: 'session',
        query: ofCluster,
        body: operation.input,
        handle: (call, { body }) => this.#call(name, operation, body, call),
      }),
    )
    return createApp<ApiRoute>({
      title: 'Samsa console',
      authentication: [],
      routes: [
        ...this.#sessionRoutes(),
        ...SETUP_ROUTES,
        ...operationRoutes,
        sessionRoute('GET /openapi.json', {
          ...openApiDocument,
          need: 'session',
          query: ofCluster,
        }),
      ],
      middleware,
      serve: (route, request) => this.#serve(route, request),
      notFound: ({ path }, methods) =>
        methods.length === 0
          ? rejectWith(404, `There is no operation ${path.slice('/api/'.length)}`)
          : rejectWith(405, `The operation is called with ${methods.join()}`),
      onError,
    })
  }

  async close(): Promise<void> {
    await Promise.all(this.#sites.map((site) => site.close()))
  }

  #sessionRoutes(): ApiRoute[] {
    const home = `${this.#settings.basePath}/`
    const toLoginPage = (error: unknown): ServerReply =>
      redirect(`${home}?loginError=${encodeURIComponent(messageOf(error))}`)
    return [
      publicRoute('POST /api/session', {
        summary: 'Returns the user, the clusters and the ways to log in',
        need: 'nothing',
        query: ofCluster,
        handle: async ({ cookies }, { query }) => {
          const site = this.#sites.length === 0 ? undefined : this.#site(query.cluster ?? null)
          const session = await site?.sessions.find(cookies.get(site.cookie))
          return jsonReply(this.#sessionInfo(site, session))
        },
      }),
      publicRoute('POST /api/logIn', {
        summary: 'Starts a session, and sets its cookie',
        need: 'nothing',
        query: ofCluster,
        body: LOGIN,
        handle: async ({ cookies, host }, { query, body }) => {
          const site = this.#site(query.cluster ?? null)
          return jsonReply({}, cookies.set(site.cookie, await site.logIn(body, host)))
        },
      }),
      publicRoute('POST /api/logOut', {
        summary: 'Ends the session',
        need: 'nothing',
        query: ofCluster,
        handle: async ({ cookies }, { query }) => {
          const { sessions, cookie } = this.#site(query.cluster ?? null)
          return jsonReply(await sessions.end(cookies.get(cookie)), cookies.set(cookie, ''))
        },
      }),
      publicRoute('GET /api/oidc/start', {
        summary: 'Redirects to the OpenID Connect provider',
        need: 'nothing',
        query: { ...ofCluster, next: v.optional(stringParameter('The path to return to'), home) },
        handle: ({ cookies }, { query }) =>
          this.#startOidc(cookies, query.cluster ?? null, query.next).catch(toLoginPage),
      }),
      publicRoute('GET /api/oidc/callback', {
        summary: "Starts a session with the provider's response",
        need: 'nothing',
        query: { code: v.optional(stringParameter('The authorization code'), '') },
        handle: (exchange, { query }) => this.#finishOidc(exchange, query.code).catch(toLoginPage),
      }),
    ]
  }

  async #serve(route: ApiRoute, request: HttpRequest): Promise<ServerReply> {
    const cookies = new Cookies(request.headers, this.#isHttps, this.#settings.basePath)
    const exchange = { request, cookies, host: request.connection.remoteHost }
    if (route.need === 'setup') return await this.#setUp(route, exchange)
    const read = (maxBytes: number): Promise<string> | undefined =>
      route.body && bodyOf(request, maxBytes)
    if (route.need === 'nothing')
      return await route.run(exchange, request, await read(MAX_LOGIN_BYTES))
    const site = this.#site(request.query.get('cluster'))
    const session =
      (await site.sessions.find(cookies.get(site.cookie))) ?? rejectWith(401, 'Log in first')
    return await route.run({ ...exchange, site, session }, request, await read(MAX_BODY_BYTES))
  }

  async #call(
    name: string,
    operation: Operation<unknown, unknown>,
    input: unknown,
    { site, session, host }: SessionCall,
  ): Promise<ServerReply> {
    const { user, role, clients } = session
    const run = async (): Promise<unknown> => {
      if (operation.kind === 'change' && this.#settings.isReadOnly)
        rejectWith(403, 'The console is read-only')
      if (operation.kind === 'change' && role?.isReadOnly === true)
        rejectWith(403, `The role ${role.name} is read-only`)
      const output = await operation.run(
        { site, user, clients, admin: clients.admin, isReadOnly: this.#isReadOnly(session) },
        input,
      )
      return isStream(output) ? this.#stream(output, session) : output
    }
    const isAudited =
      operation.kind === 'records' ? this.#settings.auditsReads : operation.kind !== 'read'
    const details = (output: unknown): unknown => operation.audited?.(input, output) ?? input
    const output = await (isAudited
      ? site.audit.record({ user, host, operation: name }, details, run)
      : run())
    return isStream(output) ? streamReply(output) : jsonReply(output)
  }

  async #setUp(route: Route<SetupCall, Result>, { request, cookies, host }: Exchange): Result {
    const operation = route.path.slice('/api/'.length)
    const store =
      this.#options.store ?? rejectWith(404, 'The configuration wizard is off: set setup.admins')
    const [site] = this.#sites
    const session =
      site &&
      ((await site.sessions.find(cookies.get(site.cookie))) ?? rejectWith(401, 'Log in first'))
    const user = session?.user ?? null
    if (site && !this.#maySetUp(site, session)) {
      const deny = async (): Promise<never> =>
        rejectWith(403, 'The configuration wizard is for the users in setup.admins')
      await site.audit.record({ user, host, operation }, () => ({}), deny)
    }
    const body = await bodyOf(request, MAX_BODY_BYTES)
    const setup = (this.#setup ??= new Setup(this.#sites, store, this.#settings, this.#options))
    // A slow request must not keep the permission of the first set-up, or of a session that has
    // ended.
    if (this.#sites[0] !== site) rejectWith(409, 'The first cluster has changed. Reload the page.')
    const caller = { user, host, isReadOnly: this.#isReadOnly(session) }
    return await route.run({ setup, caller }, request, body)
  }

  /**
   * A user of another cluster with the same name can be another person. Without authentication the name is
   * empty, which only `*` matches.
   */
  #maySetUp(site: Site | undefined, session: Session | undefined): boolean {
    if (site === undefined) return true
    return (
      site === this.#sites[0] &&
      session !== undefined &&
      this.#settings.setupAdmins?.test(session.user ?? '') === true
    )
  }

  async *#stream(events: AsyncIterable<unknown>, session: Session): AsyncGenerator {
    const ofUser = [...this.#streams.values()].filter(
      (user) => user !== null && user === session.user,
    )
    if (this.#streams.size >= MAX_STREAMS || ofUser.length >= MAX_STREAMS_OF_USER)
      rejectWith(429, 'Too many searches are running. Stop one of them.')
    this.#streams.set(events, session.user)
    try {
      for await (const event of events)
        yield (await session.isValid()) ? event : rejectWith(401, 'The session has ended')
    } finally {
      this.#streams.delete(events)
    }
  }

  get #provider(): OidcLogins {
    return this.#oidc ?? rejectWith(404, 'OpenID Connect is not configured')
  }

  async #startOidc(cookies: Cookies, cluster: string | null, next: string): Result {
    const { location, attempt } = await this.#provider.start(cluster, next)
    return redirect(location, cookies.set('oidc', attempt))
  }

  async #finishOidc({ request: { query }, cookies, host }: Exchange, code: string): Result {
    const oidc = this.#provider
    // Each code costs a request to the provider.
    const finish = (): ReturnType<OidcLogins['finish']> => oidc.finish(cookies.get('oidc'), query)
    const { cluster, next, credential } = await this.#site(null).limited(
      { host, token: code },
      finish,
      () => true,
    )
    const site = this.#site(cluster)
    return redirect(next, [
      ...cookies.set(site.cookie, await site.logIn(credential, host)),
      ...cookies.set('oidc', ''),
    ])
  }

  #isReadOnly(session: Session | undefined): boolean {
    return this.#settings.isReadOnly || session?.role?.isReadOnly === true
  }

  #site(name: string | null): Site {
    return (
      this.#sites.find(({ cluster }) => !name || cluster.name === name) ??
      rejectWith(404, `There is no cluster ${name}`)
    )
  }

  #sessionInfo(site: Site | undefined, session: Session | undefined): SessionInfo {
    const {
      name = '',
      registryUrl,
      connectUrls,
      ksqlUrl,
      backupUrl,
      monitor,
      metricsUrls = [],
    } = site?.cluster ?? {}
    const connectClusters = [...(connectUrls?.keys() ?? [])]
    return {
      cluster: name,
      clusters: this.clusters.map((cluster) => cluster.name),
      connectClusters,
      loginMethods: site?.sessions.methods ?? [],
      user: session?.user ?? null,
      isReadOnly: this.#isReadOnly(session),
      has: {
        registry: registryUrl !== undefined,
        connect: connectClusters.length > 0,
        monitor: monitor !== undefined,
        metrics: metricsUrls.length > 0,
        ksqldb: ksqlUrl !== undefined,
        backup: backupUrl !== undefined,
        setup: this.#maySetUp(site, session),
      },
    }
  }
}

/** A body that is too long or incomplete is the client's fault. */
function bodyOf({ incoming }: HttpRequest, maxBytes: number): Promise<string> {
  return readBody(incoming, maxBytes).catch((error: unknown) => rejectWith(400, messageOf(error)))
}
