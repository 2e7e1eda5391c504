import { createNodeWorld } from '@samsa/node-runtime'
import type { Network, World } from '@samsa/ports'
import { tappedNetwork } from './wire/wire-tap.ts'
import type { WireListener } from './wire/wire-tap.ts'

const world = createNodeWorld({ usesMathRandom: true })

/** The clock and the random numbers of the process. As in kafkajs, they cannot be replaced. */
export const { clock, random } = world

/**
 * The `World` of the process, with a listener for its connections. `connect` replaces its sockets
 * and its lookup of names.
 */
export function listeningWorld(listener: WireListener, connect?: Network['connect']): World {
  const network: Network =
    connect === undefined
      ? world.network
      : {
          connect,
          listen: (address, handlers) => world.network.listen(address, handlers),
          tlsContext: (settings) => world.network.tlsContext(settings),
        }
  return { ...world, network: tappedNetwork(network, clock, listener) }
}
