import { NetworkError } from '@samsa/ports'
import type { Connection, ConnectionHandler, Logger, Network, World } from '@samsa/ports'
import type { HttpLimits } from '@samsa/wire'

const MIN_CONNECTIONS = 16
const WARNING_INTERVAL_MS = 60_000
const ADVICE = 'The service has too many connections to the brokers. Raise ulimit -n and http.max.connections'

/**
 * Limits the connections that a service opens to the brokers for its users, because each takes two file descriptors of the node.
 * All worlds that the returned function wraps share the limit. A connection beyond it fails like one to a broker that is down.
 */
export function connectionLimit({ maxConnections }: HttpLimits, logger: Logger): (world: World) => World {
  const limit = Math.max(MIN_CONNECTIONS, Math.floor(maxConnections / 2))
  let open = 0
  let warnedAtMs = -Infinity
  return (world) => {
    const { clock, network } = world
    const connect: Network['connect'] = (address, handler) => {
      if (open < limit) {
        const connection = network.connect(
          address,
          whenClosed(handler, () => open--),
        )
        open++
        return connection
      }
      if (clock.monotonicMs() - warnedAtMs >= WARNING_INTERVAL_MS) {
        warnedAtMs = clock.monotonicMs()
        logger.warn(ADVICE, { limit })
      }
      clock.after(0, () => handler.closed(new NetworkError('EMFILE', ADVICE)))
      return NEVER_OPENED
    }
    return { ...world, network: { ...network, connect } }
  }
}

function whenClosed(handler: ConnectionHandler, closed: () => void): ConnectionHandler {
  return {
    opened: () => handler.opened?.(),
    data: (chunk) => handler.data(chunk),
    readTarget: () => handler.readTarget?.(),
    drained: () => handler.drained?.(),
    closed(error) {
      closed()
      handler.closed(error)
    },
  }
}

const NEVER_OPENED: Connection = {
  remoteHost: '',
  remotePort: 0,
  localHost: '',
  localPort: 0,
  pendingBytes: 0,
  write(_chunks, released) {
    released?.()
    return true
  },
  pause() {},
  resume() {},
  end() {},
  destroy() {},
}
