// The sockets of HTTP requests: shared or not, direct or through a proxy.
import type { Agent, AgentOptions, ClientRequest, RequestOptions } from 'node:http'
import type { Agent as SecureAgent } from 'node:https'
import { connect, isIP } from 'node:net'
import type { Socket } from 'node:net'
import { isDeepStrictEqual } from 'node:util'
import type { TlsSettings, WebRequest } from '@samsa/ports'
import { addressText, messageOf, urlAuthorization } from '@samsa/stdx'
import { lookUpCached } from '../names/resolver.ts'
import { nodeTls } from '../tls/node-modules.ts'
import { NodeTlsContext } from '../tls/tls-context.ts'
import { chooseProxy, toAddress } from './proxies.ts'
import type { Attempt } from './requests.ts'

// An import of node:http would also load all of undici.
const http = () => process.getBuiltinModule('node:http')
const https = () => process.getBuiltinModule('node:https')

/** Less than the five seconds after which Node's and Apache's servers close a connection. */
const IDLE_MS = 4000
const TCP_KEEP_ALIVE_MS = 10_000
const TUNNEL_TIMEOUT_MS = 30_000
const MAX_AGENTS = 64

/** Requests share an agent only if all of this is equal, so none gets another's certificate. */
interface AgentKey {
  readonly isSecure: boolean
  readonly proxy: string | false
  readonly keepAlive: boolean
  readonly maxSockets: number
  readonly tls: TlsSettings | undefined
}

/** The newest is first. Idle sockets close by themselves, and do not keep the process alive. */
let agents: { readonly key: AgentKey; readonly agent: Agent }[] = []

/** The transport of `nodeWeb`. */
export function requestOverSocket(url: URL, attempt: Attempt): ClientRequest {
  const { method, headers, tls, isRepeatable, maxConnections = Infinity, signal } = attempt
  const isSecure = url.protocol === 'https:'
  const proxy = chooseProxy(url, attempt.proxy)
  const agent = findAgent({
    isSecure,
    proxy: proxy?.href ?? false,
    keepAlive: isRepeatable,
    maxSockets: isRepeatable ? maxConnections : Infinity,
    tls: isSecure && tls ? { ...tls, nodeOptions: { ...tls.nodeOptions } } : undefined,
  })
  const path = url.pathname + url.search
  const options = { ...toAddress(url), path, method, headers, agent, tunnelSignal: signal }
  const outgoing =
    proxy === undefined || isSecure
      ? (isSecure ? https() : http()).request(options)
      : requestFromProxy(proxy, { ...options, path: url.origin + path })
  return outgoing.on('socket', (socket) => socket.setKeepAlive(true, TCP_KEEP_ALIVE_MS))
}

/**
 * Agents with the proxies of the environment, for a library that has an HTTP client of its own.
 * `httpAgent` is only for `endpoint`. Throws a TypeError if the proxy's URL is invalid.
 */
export function createLibraryAgents(endpoint: string | undefined): {
  httpAgent: Agent
  httpsAgent: SecureAgent
} {
  const options = { keepAlive: true, maxSockets: 50 }
  const url = URL.parse(endpoint ?? '')
  const proxy = url && chooseProxy(url)
  // Only Node itself can rewrite a library's plain requests for a proxy. Tinyproxy closes after
  // each response without saying so, and a library cannot repeat an upload from a stream.
  const proxied = proxy && { proxyEnv: { HTTP_PROXY: proxy.href } }
  return {
    httpAgent: new (http().Agent)(proxied ?? options),
    httpsAgent: createSecureAgent(options),
  }
}

function findAgent(key: AgentKey): Agent {
  const known = agents.find((entry) => isSameKey(entry.key, key))
  if (known !== undefined) return known.agent
  const { isSecure, proxy, tls, ...sharing } = key
  const options = { ...sharing, timeout: IDLE_MS, lookup: lookUpCached }
  const agent = isSecure
    ? createSecureAgent({ ...options, ...(tls && new NodeTlsContext(tls).clientOptions) }, proxy)
    : new (http().Agent)(options)
  if (!isSecure && proxy !== false) agent.createConnection = () => connectToProxy(new URL(proxy))
  agents = [{ key, agent }, ...agents].slice(0, MAX_AGENTS)
  return agent
}

/** Callers read their keystores again for each request. Any two of Node's contexts look equal. */
function isSameKey(a: AgentKey, b: AgentKey): boolean {
  const context = ({ tls }: AgentKey): unknown => Object(tls?.nodeOptions).secureContext
  return context(a) === context(b) && isDeepStrictEqual(a, b)
}

function createSecureAgent(options: AgentOptions, setting?: WebRequest['proxy']): SecureAgent {
  const agent = new (https().Agent)(options)
  const startTls = agent.createConnection.bind(agent)
  agent.createConnection = (target: RequestOptions & { tunnelSignal?: AbortSignal }, done) => {
    const authority = addressText({ host: target.host ?? '', port: Number(target.port) })
    const proxy = chooseProxy(new URL(`https://${authority}`), setting)
    if (proxy === undefined) return startTls(target)
    openTunnel(proxy, authority, target.tunnelSignal)
      .then((socket) => done?.(null, startTls(Object.assign({ socket }, target))!))
      .catch((error: Error) => done?.(error, undefined!))
    return undefined
  }
  return agent
}

/** RFC 9110, 9.3.6. The proxy sees only the host and the port. */
function openTunnel(proxy: URL, authority: string, signal?: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const outgoing = requestFromProxy(proxy, {
      method: 'CONNECT',
      path: authority,
      headers: { host: authority, connection: 'keep-alive' },
      createConnection: () => connectToProxy(proxy),
      signal,
    })
    outgoing.setTimeout(TUNNEL_TIMEOUT_MS, () => outgoing.destroy(new Error('no response')))
    outgoing.on('connect', ({ statusCode = 0 }, socket) => {
      if (statusCode >= 200 && statusCode < 300) return resolve(socket.setTimeout(0))
      socket.destroy()
      reject(new Error(`the proxy ${proxy.host} opened no tunnel to ${authority} (${statusCode})`))
    })
    outgoing.on('error', reject).end()
  })
}

/** Its errors name the proxy, since a user may not know that a variable sets one. */
function requestFromProxy(proxy: URL, options: RequestOptions): ClientRequest {
  const headers = proxy.username === '' ? {} : { 'proxy-authorization': urlAuthorization(proxy) }
  const outgoing = http().request({ ...options, headers: Object.assign(headers, options.headers) })
  outgoing.on('error', (error) => {
    error.message = `the proxy ${proxy.host} has failed: ${messageOf(error)}`
  })
  // The caller would take this for the server's response, and a sink would drop its record.
  return outgoing.on('response', ({ statusCode }) => {
    if (statusCode !== 407) return
    outgoing.emit('error', new Error('it asks for other credentials (407)'))
    outgoing.destroy()
  })
}

function connectToProxy(proxy: URL): Socket {
  const options = { ...toAddress(proxy), lookup: lookUpCached }
  const servername = isIP(options.host) === 0 ? options.host : undefined
  const socket =
    proxy.protocol === 'https:' ? nodeTls().connect({ ...options, servername }) : connect(options)
  return socket.setNoDelay(true)
}
