import type { IncomingMessage } from 'node:http'
import type { Web } from '@samsa/ports'
import { lookUpCached } from './names/resolver.ts'
import { NodeTlsContext } from './tls/tls-context.ts'

const MAX_RESPONSE_BYTES = 1024 * 1024
const KEEP_ALIVE_IDLE_MS = 10_000

/**
 * HTTP with Node's client, which is loaded at the first request. Each request has its own
 * connection.
 */
export const nodeWeb: Web = {
  async request({
    url,
    headers,
    body,
    method = body === undefined ? 'GET' : 'POST',
    timeoutMs,
    maxResponseBytes = MAX_RESPONSE_BYTES,
    tls,
    onBody,
    signal,
  }) {
    const { request } = url.startsWith('https:')
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http')
    const isEndless = timeoutMs === Infinity
    const timeout = isEndless ? new AbortController().signal : AbortSignal.timeout(timeoutMs)
    const options = {
      method,
      headers,
      agent: false,
      lookup: lookUpCached,
      signal: signal ? AbortSignal.any([timeout, signal]) : timeout,
    }
    const secure = tls === undefined ? {} : { secureContext: new NodeTlsContext(tls).secureContext }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { ...options, ...secure }, resolve)
        .on('socket', (socket) => socket.setKeepAlive(isEndless, KEEP_ALIVE_IDLE_MS))
        .on('error', (error) =>
          reject(timeout.aborted ? new Error(`no response within ${timeoutMs} ms`) : error),
        )
        .end(body)
    })
    const chunks: Buffer[] = []
    let bytes = 0
    for await (const chunk of response) {
      if (onBody !== undefined && response.statusCode === 200) {
        await onBody(chunk)
        continue
      }
      bytes += chunk.length
      if (bytes > maxResponseBytes)
        throw new Error(`the response is larger than ${maxResponseBytes} bytes`)
      chunks.push(chunk)
    }
    return { status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString() }
  },
}
