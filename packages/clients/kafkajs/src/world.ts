import { createNodeWorld } from '@samsa/node-runtime'
import type { World } from '@samsa/ports'
import { tappedNetwork } from './wire/wire-tap.ts'
import type { WireListener } from './wire/wire-tap.ts'

const world = createNodeWorld({ usesMathRandom: true })

/** The clock and the random numbers of the process. As in kafkajs, they cannot be replaced. */
export const { clock, random } = world

/** The `World` of the process, with a listener for its connections. */
export function listeningWorld(listener: WireListener): World {
  return { ...world, network: tappedNetwork(world.network, clock, listener) }
}
