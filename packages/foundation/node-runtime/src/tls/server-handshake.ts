// A `tls.Server` would start each handshake at once, and cannot share a context. So a listener makes
// its TLS sockets itself, for which Node has only private names (docs/internals/private-interfaces.md).
import { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'

import { nodeTls } from './node-modules.ts'
import type { ServerContext } from './tls-context.ts'

export interface HandshakeEvents {
  /** `distrust` says why the client's certificate, if it has sent one, is not trusted. */
  readonly secured: (socket: TLSSocket, distrust: Error | null) => void
  /** Also after the handshake. */
  readonly failed: (cause: Error) => void
}

let hasVerifyError: boolean | undefined

export const tlsInternals = {
  areKnown({ secureContext }: ServerContext): boolean {
    if (hasVerifyError !== undefined) return hasVerifyError
    const probe = new (nodeTls().TLSSocket)(new Socket(), { secureContext })
    hasVerifyError = typeof Reflect.get(probe, '_handle')?.verifyError === 'function'
    probe.destroy()
    return hasVerifyError
  },
}

/** Returns the socket whose destruction ends the handshake. */
export function startHandshake(
  plain: Socket,
  context: ServerContext,
  offersHttp2: boolean,
  { secured, failed }: HandshakeEvents,
): Socket {
  const { secureContext, secureOptions, clientAuth } = context
  const options = {
    requestCert: clientAuth !== 'none',
    rejectUnauthorized: clientAuth === 'required',
    ...(offersHttp2 && { ALPNProtocols: ['h2', 'http/1.1'] }),
  }
  if (tlsInternals.areKnown(context)) {
    const socket = new (nodeTls().TLSSocket)(plain, { ...options, isServer: true, secureContext })
    // Outside a server, Node reports errors after the handshake only with the second event.
    for (const event of ['error', '_tlsError']) socket.on(event, failed)
    return socket.once('secure', () =>
      secured(socket, Reflect.get(socket, '_handle').verifyError()),
    )
  }
  // The public way costs a context for each connection. The caller rejects the client.
  const server = nodeTls().createServer({ ...secureOptions, ...options, rejectUnauthorized: false })
  server.on('tlsClientError', failed).on('secureConnection', (socket) => {
    socket.on('error', failed)
    secured(socket, socket.authorized ? null : new Error(String(socket.authorizationError)))
  })
  server.emit('connection', plain)
  return plain
}
