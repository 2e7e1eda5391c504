import type { HttpError } from './http-error.ts'
import { STATUS_CODES } from './node-http.ts'

export interface Reply {
  readonly status: number
  readonly body: string
  /** Names and values in turn. */
  readonly headers?: readonly string[]
}

/** A stream is read as fast as the client takes it, and is ended when the client leaves. */
export interface ServerReply extends Omit<Reply, 'body'> {
  readonly body: string | Uint8Array | AsyncIterable<string | Uint8Array>
  /**
   * Called once, when the response is complete or its client has left. A stream that waits for its
   * next part learns only from this that nobody will read it.
   */
  readonly onClose?: () => void
  /**
   * The stream answers the body of the request while that arrives. The body then has no time limit
   * and does not count as buffered, so the stream must limit what it keeps.
   */
  readonly isDuplex?: boolean
}

/** Whether the body is sent piece by piece. */
export function isStream(body: ServerReply['body']): body is AsyncIterable<string | Uint8Array> {
  return typeof body !== 'string' && !(body instanceof Uint8Array)
}

/** The headers of a reply, with those that follow from its status and body. */
export function sentHeaders({ status, body, headers: given = [] }: ServerReply): string[] {
  const headers = [...given]
  if (status !== 204 && !isStream(body))
    headers.push('Content-Length', String(Buffer.byteLength(body)))
  if (status === 401 && !headers.includes('WWW-Authenticate'))
    headers.push('WWW-Authenticate', 'Basic realm="Samsa", charset="UTF-8"')
  return headers
}

export function jsonReply(value: unknown, status = 200, headers: readonly string[] = []): Reply {
  const body = JSON.stringify(value)
  return { status, body, headers: ['Content-Type', 'application/json', ...headers] }
}

export function textReply(body: string, status = 200, headers: readonly string[] = []): Reply {
  return { status, body, headers: ['Content-Type', 'text/plain; charset=utf-8', ...headers] }
}

/** Metrics in the text format of Prometheus. */
export function metricsReply<Body extends ServerReply['body']>(body: Body) {
  const headers = ['Content-Type', 'text/plain; version=0.0.4; charset=utf-8']
  return { status: 200, body, headers }
}

export function errorReply({ fields, status, headers }: HttpError): Reply {
  return jsonReply(fields, status, headers)
}

export function withHeaders(reply: ServerReply, headers: readonly string[]): ServerReply {
  return { ...reply, headers: [...(reply.headers ?? []), ...headers] }
}

/** The last response of a connection, as it is sent. */
export function responseText({ status, body, headers = [] }: Reply): string {
  const fields = [...headers, 'Content-Length', Buffer.byteLength(body), 'Connection', 'close']
  const lines = fields.map((text, index) => (index % 2 === 0 ? `${text}: ` : `${text}\r\n`))
  return `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join('')}\r\n${body}`
}
