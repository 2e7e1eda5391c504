// What every HTTP request has, whatever carries it: a deadline, a size limit and redirects.
import type { ClientRequest, IncomingMessage } from 'node:http'
import { unlessAborted } from '@samsa/ports'
import type { Clock, WebRequest, WebResponse } from '@samsa/ports'
import { urlAuthorization } from '@samsa/stdx'

/** A request with its defaults. The signal also aborts at the deadline. */
export interface Attempt extends WebRequest {
  readonly method: string
  readonly isRepeatable: boolean
  readonly signal: AbortSignal
}

/** Begins a request of `node:http` on some connection. */
export type Transport = (url: URL, attempt: Attempt) => ClientRequest

const MAX_RESPONSE_BYTES = 1024 * 1024
const MAX_REDIRECTS = 5
const REDIRECTS = [301, 302, 303, 307, 308]

/** Implements `Web.request`. */
export async function sendRequest(
  transport: Transport,
  clock: Clock,
  request: WebRequest,
): Promise<WebResponse> {
  const { body, timeoutMs, signal } = request
  const { method = body === undefined ? 'GET' : 'POST', isRepeatable = method === 'GET' } = request
  signal?.throwIfAborted()
  const ending = new AbortController()
  const abort = (): void => ending.abort(signal?.reason)
  const expire = (): void => ending.abort(new Error(`no response within ${timeoutMs} ms`))
  const timer = timeoutMs === Infinity ? undefined : clock.after(timeoutMs, expire)
  signal?.addEventListener('abort', abort)
  try {
    const attempt = { ...request, method, isRepeatable, signal: ending.signal }
    return await unlessAborted(follow(transport, attempt, MAX_REDIRECTS), ending.signal)
  } finally {
    timer?.cancel()
    signal?.removeEventListener('abort', abort)
  }
}

async function follow(transport: Transport, attempt: Attempt, left: number): Promise<WebResponse> {
  const url = URL.parse(attempt.url)
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new TypeError('the URL is not a valid http: or https: URL')
  const message = await send(transport, url, attempt)
  const { statusCode: status = 0, headers } = message
  const body = await readBody(message, attempt)
  const follows = attempt.followsRedirects && attempt.method === 'GET' && REDIRECTS.includes(status)
  if (!follows || headers.location === undefined) return { status, headers, body }
  if (left === 0) throw new Error(`more than ${MAX_REDIRECTS} redirects`)
  const next = new URL(headers.location, url)
  if (url.protocol === 'https:' && next.protocol !== 'https:')
    throw new Error(`${url.origin} redirects to ${next.origin}, which has no TLS`)
  const dropped = next.origin === url.origin ? {} : { headers: {}, tls: undefined }
  return await follow(transport, { ...attempt, ...dropped, url: next.href }, left - 1)
}

async function send(transport: Transport, url: URL, attempt: Attempt): Promise<IncomingMessage> {
  const { body, signal } = attempt
  signal.throwIfAborted()
  const headers = {
    ...((url.username || url.password) && { authorization: urlAuthorization(url) }),
    ...attempt.headers,
    // Node sends the body of a GET or DELETE without its length, and the server would take it for
    // another request.
    ...(body?.length && { 'content-length': String(Buffer.byteLength(body)) }),
  }
  const outgoing = transport(url, { ...attempt, headers })
  signal.addEventListener('abort', () => outgoing.destroy())
  try {
    return await new Promise((resolve, reject) => {
      outgoing.on('response', resolve).on('error', reject).end(body)
    })
  } catch (error) {
    const isStale = outgoing.reusedSocket && ['ECONNRESET', 'EPIPE'].includes(Object(error).code)
    if (!isStale) throw error
    // The other idle connections may be stale too, so this takes a new one.
    return await send(transport, url, { ...attempt, isRepeatable: false })
  }
}

async function readBody(
  message: IncomingMessage,
  { onBody, maxResponseBytes = MAX_RESPONSE_BYTES, signal }: Attempt,
): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  const collect = (chunk: Buffer): void => {
    bytes += chunk.length
    if (bytes > maxResponseBytes)
      throw new RangeError(`the response is larger than ${maxResponseBytes} bytes`)
    chunks.push(chunk)
  }
  const take = (message.statusCode === 200 && onBody) || collect
  try {
    for await (const chunk of message) {
      signal.throwIfAborted()
      await take(chunk)
    }
  } catch (cause) {
    if (cause !== message.errored) throw cause
    // Node says only "aborted".
    throw new Error('the connection was closed before the end of the response', { cause })
  }
  return Buffer.concat(chunks).toString()
}
