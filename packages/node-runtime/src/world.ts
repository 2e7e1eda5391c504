import { randomBytes, randomInt } from 'node:crypto'
import type { Random, World } from '@samsa/ports'

import { nodeClock } from './clock.ts'
import { NodeCompute } from './compute.ts'
import { nodeDisk } from './disk/disk.ts'
import { systemKerberos } from './kerberos/kerberos.ts'
import { nodeMemory } from './memory.ts'
import { createNodeNetwork } from './network.ts'
import type { ReadMode } from './network.ts'
import { nodeWeb } from './web.ts'

/** Random numbers of the operating system, which are suitable for keys and ids. */
const nodeRandom: Random = {
  bytes: (length) => randomBytes(length),
  below: (bound) => randomInt(bound),
}

export interface NodeWorldOptions {
  /** The maximum number of worker threads; 16 by default. They are started when they are needed, so the callers determine how many run. */
  readonly computeWorkers?: number
  readonly readMode?: ReadMode
}

export interface NodeWorld extends World {
  /** Ends the worker threads. Does not close connections, listeners, files and timers. */
  close(): Promise<void>
}

/** Creates the ports with Node and the operating system. */
export function createNodeWorld(options: NodeWorldOptions = {}): NodeWorld {
  const compute = new NodeCompute(options.computeWorkers ?? 16)
  return {
    clock: nodeClock,
    network: createNodeNetwork(options.readMode),
    disk: nodeDisk,
    compute,
    random: nodeRandom,
    memory: nodeMemory,
    web: nodeWeb,
    kerberos: systemKerberos,
    close: () => compute.close(),
  }
}
