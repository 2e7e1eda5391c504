import type { Clock } from './clock.ts'
import type { Compute } from './compute.ts'
import type { Disk } from './disk.ts'
import type { Memory } from './memory.ts'
import type { Network } from './network.ts'
import type { Random } from './random.ts'

/** All ports. `node-runtime` implements them with sockets and files; `sim` simulates them from a seed. */
export interface World {
  readonly clock: Clock
  readonly network: Network
  readonly disk: Disk
  readonly compute: Compute
  readonly random: Random
  /** Absent in the simulator. */
  readonly memory?: Memory
}
