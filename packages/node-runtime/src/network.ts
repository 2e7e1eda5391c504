import { lookup } from 'node:dns'
import { connect, createServer } from 'node:net'
import type { Socket } from 'node:net'

import type { ConnectionHandler, ListenAddress, Listener, ListenHandlers, Network, RemoteAddress } from '@samsa/ports'

import { NodeConnection } from './connection.ts'
import { descriptorLimit, growDescriptorTable } from './descriptors.ts'
import { networkError } from './network-error.ts'
import { Newcomers } from './newcomers.ts'
import { sharedRead, withSharedRead } from './read-buffer.ts'
import { AcceptedTlsConnection } from './tls/accepted-tls-connection.ts'
import { NodeTlsContext } from './tls/tls-context.ts'

/**
 * How sockets are read: `shared` uses one buffer (see read-buffer.ts), `plain` uses Node's `'data'` events with a new buffer for each read.
 */
export type ReadMode = 'shared' | 'plain'

/** The Network port with `node:net` and `node:tls`. */
export function createNodeNetwork(readMode: ReadMode = 'shared'): Network {
  return {
    listen: (address, handlers) => listen(address, handlers, readMode),
    connect: connectTo,
    lookUp: (host, found) => lookup(host, { order: 'ipv4first' }, (error, address) => found(error === null ? address : undefined)),
    tlsContext: (settings) => new NodeTlsContext(settings),
  }
}

function listen(address: ListenAddress, handlers: ListenHandlers, readMode: ReadMode): Listener {
  const server = createServer({ noDelay: true, keepAlive: true, pauseOnConnect: true })
  let settled = false
  let closing = false
  server.on('error', (cause) => {
    if (settled) return
    settled = true
    handlers.failed(networkError(cause))
  })
  server.on('listening', () => {
    if (closing) return
    settled = true
    const bound = server.address()
    handlers.listening(typeof bound === 'object' && bound !== null ? bound.port : address.port)
  })
  const newcomers = new Newcomers()
  server.on('connection', (accepted) => {
    if (!hasRoom()) {
      accepted.destroy()
      return handlers.crowded?.(acceptedCount)
    }
    acceptedCount++
    newcomers.add(() => {
      acceptedCount--
      // A connection that its peer has reset has no address.
      if (closing || accepted.remoteAddress === undefined) accepted.destroy()
      else start(accepted, address, handlers, readMode)
    })
  })
  const { host, port, backlog = 50 } = address
  server.listen(host === '' ? { port, backlog } : { port, backlog, host })
  return {
    close(closed) {
      closing = true
      server.close()
      // The port is free immediately. The event of the server would also wait for its connections.
      setImmediate(closed)
    },
  }
}

/** The number of accepted connections of all listeners. */
let acceptedCount = 0
/** The number of descriptors that are reserved for files: open segments, syncs, jobs in workers. */
const KEPT_FOR_FILES = 5120
/** Below this, as in most tests, a process does not prepare for more. */
const MANY_CONNECTIONS = 16

function hasRoom(): boolean {
  const limit = descriptorLimit()
  if (acceptedCount === MANY_CONNECTIONS) growDescriptorTable()
  return acceptedCount < limit - Math.min(limit / 2, KEPT_FOR_FILES)
}

function start(accepted: Socket, { tls, allowsPlaintext = false }: ListenAddress, handlers: ListenHandlers, readMode: ReadMode): void {
  const connection =
    tls === undefined ? plainConnection(accepted, readMode) : new AcceptedTlsConnection(counted(accepted), tls, allowsPlaintext)
  connection.handler = handlers.accepted(connection)
  connection.start()
}

function plainConnection(accepted: Socket, readMode: ReadMode): NodeConnection {
  const remote = { host: accepted.remoteAddress ?? '', port: accepted.remotePort ?? 0, connected: true }
  const deliver = (chunk: Uint8Array): void => connection.deliver(chunk)
  let socket = accepted
  if (readMode === 'shared') socket = withSharedRead(accepted, deliver, () => connection.handler.readTarget?.())
  else accepted.on('data', deliver)
  const connection = new NodeConnection(counted(socket), remote)
  return connection
}

function counted(socket: Socket): Socket {
  acceptedCount++
  return socket.once('close', () => acceptedCount--)
}

/** Node then sends ten probes, one each second. Linux would wait two hours, and JoinGroup five minutes for a broker without power. */
const KEEP_ALIVE_IDLE_MS = 10_000

function connectTo(address: RemoteAddress, handler: ConnectionHandler): NodeConnection {
  const deliver = (chunk: Uint8Array): void => connection.deliver(chunk)
  const { host, port, tls } = address
  const onread = sharedRead(deliver)
  const socket = tls === undefined ? connect({ host, port, onread }) : NodeTlsContext.of(tls).connect(host, port, onread)
  socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_IDLE_MS)
  const connection = new NodeConnection(socket, { host, port, connected: false })
  connection.handler = handler
  connection.start()
  return connection
}
