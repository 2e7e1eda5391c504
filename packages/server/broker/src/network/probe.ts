import type { World } from '@samsa/ports'
import type { HostAndPort } from './node-connections.ts'

/** How long a connection attempt may take. */
const PROBE_MS = 1000

/**
 * Connects to the address and reports whether the connection was refused. Nothing else suggests
 * that the process has died: its host may be slow, or a proxy may accept in its place.
 */
export function probe(
  { network, clock }: Pick<World, 'network' | 'clock'>,
  { host, port }: HostAndPort,
  done: (isRefused: boolean) => void,
): void {
  let isDone = false
  const finish = (isRefused: boolean): void => {
    if (isDone) return
    isDone = true
    limit.cancel()
    connection.destroy()
    done(isRefused)
  }
  const limit = clock.after(PROBE_MS, () => finish(false))
  const connection = network.connect(
    { host, port },
    {
      opened: () => finish(false),
      data: () => {},
      closed: (error) => finish(error?.code === 'ECONNREFUSED'),
    },
  )
}
