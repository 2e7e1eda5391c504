import { NameCache, windowsDisk } from '@samsa/ports'
import type { Clock, Network, Random, World } from '@samsa/ports'

import { SimCompute } from './compute.ts'
import { MemoryDisk } from './disk/memory-disk.ts'
import { needsNoLookup } from './network/name-server.ts'
import { SimTlsContext } from './network/tls.ts'
import type { SimProcess } from './process.ts'
import type { Simulation } from './simulation.ts'

/** The virtual clock starts here: 2026-01-01T00:00:00Z. */
const EPOCH_MS = 1_767_225_600_000

let hasWindowsRules = false

/** Gives all simulated processes that start from now on the disk that they would have on Windows. */
export function simulateWindows(): void {
  hasWindowsRules = true
}

/** Creates the ports of one simulated process. */
export function createSimWorld(simulation: Simulation, process: SimProcess): World {
  const { node } = process
  const { queue, prng } = simulation
  const monotonicMs = (): number => queue.nowMs * node.clockRate
  const wallMs = (): number => Math.floor(EPOCH_MS + monotonicMs() + node.clockOffsetMs)
  const clock: Clock = {
    nowMs: wallMs,
    monotonicMs,
    // Like real timers, these are sometimes late and never early.
    after: (delayMs, fire) => ({
      cancel: process.later(
        Math.max(0, delayMs) / node.clockRate + prng.float() * simulation.timerLatenessMs,
        'timer',
        fire,
      ),
    }),
  }
  const names = new NameCache(clock, simulation.network.nameServer.resolverOf(process))
  const network: Network = {
    listen: (address, handlers) => simulation.network.listen(process, address, handlers),
    connect: (address, handler) => simulation.network.connect(process, address, handler, names),
    lookUp(host, found) {
      if (!needsNoLookup(host)) return names.lookUp(host, found)
      process.later(0, 'lookup', () => found([host === 'localhost' ? '127.0.0.1' : host]))
    },
    tlsContext: (settings) => new SimTlsContext(settings, wallMs),
  }
  const own = prng.fork()
  const random: Random = {
    bytes(length) {
      const bytes = new Uint8Array(length)
      own.fill(bytes)
      return bytes
    },
    below: (bound) => own.below(bound),
  }
  const mounted = new MemoryDisk(node.volume, {
    hasWindowsRules,
    nowMs: wallMs,
    defer(operation, finish) {
      const transferMs = operation.bytes / node.diskBytesPerMs
      process.later(
        (node.diskLatencyMs * (0.5 + prng.float()) + transferMs) * node.diskSlowness,
        operation.action,
        finish,
      )
    },
  })
  const disk = hasWindowsRules
    ? windowsDisk(mounted, (run) => mounted.background({ action: 'sync', path: '', bytes: 0 }, run))
    : mounted
  return { clock, network, disk, random, cores: 1, compute: new SimCompute(process, disk, prng) }
}
