// The program of a network thread. It computes handshakes, encrypts and decrypts, and reads the
// file ranges of responses. It knows nothing of requests.
import { parentPort } from 'node:worker_threads'

import { assert } from '@samsa/stdx'

import { AcceptedTlsConnection } from '../tls/accepted-tls-connection.ts'
import { nodeTls } from '../tls/node-modules.ts'
import type { ServerContext } from '../tls/tls-context.ts'
import { Channel } from './channel.ts'
import type { AcceptedSocket, BytesEvent, Command, Report } from './events.ts'
import { ServedConnection } from './served-connection.ts'

assert(parentPort !== null, 'network-worker must run in a worker thread')
const connections = new Map<number, ServedConnection>()
/** The latest context of each listener. */
const contexts = new Map<number, ServerContext>()
const channel = new Channel<Report, Command>(parentPort, receive)
channel.onBytes = (id, bufferBytes) => connections.get(id)?.passed(bufferBytes)

function receive(event: Command | BytesEvent): void {
  // A command may have crossed the report that its connection is closed.
  const connection = connections.get(event[1])
  switch (event[0]) {
    case 'context': {
      const { secureOptions, clientAuth } = event[2]
      const secureContext = nodeTls().createSecureContext(secureOptions)
      return void contexts.set(event[1], { secureContext, secureOptions, clientAuth })
    }
    case 'accept':
      return accept(event[1], event[2])
    case 'bytes':
      return connection?.writeBytes(event[2])
    case 'file':
      return connection?.writeFile(event[2])
    case 'consumed':
      return connection?.consumed(event[2])
    case 'pause':
    case 'resume':
      return connection?.setPaused(event[0] === 'pause')
    case 'end':
      return connection?.end()
    case 'destroy':
      return connection?.destroy()
  }
}

function accept(id: number, accepted: AcceptedSocket): void {
  const context = (): ServerContext => {
    const latest = contexts.get(accepted.listenerId)
    assert(latest !== undefined, 'a context arrives before its connections')
    return latest
  }
  const connection = new AcceptedTlsConnection(accepted.socket, context, accepted)
  const served = new ServedConnection(id, connection, channel, () => connections.delete(id))
  connections.set(id, served)
  served.setPaused(accepted.isPaused)
  connection.start()
}
