import type { World } from '@samsa/ports'
import { assert } from '@samsa/stdx'

import { MemoryVolume } from './disk/memory-volume.ts'
import { SimProcess } from './process.ts'
import type { Simulation } from './simulation.ts'

/** The program of a node, which is called at each start. */
export type Main = (world: World, node: SimNode) => void | Promise<void>

/** A machine with a name, an address, a disk that survives restarts, and at most one process. */
export class SimNode {
  readonly name: string
  readonly address: string
  readonly volume = new MemoryVolume()
  /** The offset of the wall clock. Change it to make the clock jump. */
  clockOffsetMs = 0
  /**
   * The speed of the clocks and timers: at 1.01 they gain 10 ms per second. Set it before the first
   * start.
   */
  clockRate = 1
  /** The mean latency of a flush or a cold read. */
  diskLatencyMs = 0.5
  diskBytesPerMs = 300_000
  /** A factor for the duration of all disk operations. */
  diskSlowness = 1
  /** The calls by which a process has waited for a hung disk on its event loop. */
  readonly blockedCalls: string[] = []
  /** False after a loss of power until the next start. The machine then sends nothing. */
  isUp = true
  starts = 0
  readonly #simulation: Simulation
  readonly #main: Main
  readonly #hangs = new Set<{ readonly prefix: string; readonly waiting: (() => void)[] }>()
  #process: SimProcess | undefined

  constructor(simulation: Simulation, name: string, address: string, main: Main) {
    this.#simulation = simulation
    this.name = name
    this.address = address
    this.#main = main
  }

  get isRunning(): boolean {
    return this.#process !== undefined
  }

  /** The world of the current process. */
  get world(): World {
    assert(this.#process !== undefined, () => `${this.name} is not running`)
    return this.#process.world
  }

  start(): void {
    assert(this.#process === undefined, () => `${this.name} is running already`)
    const process = new SimProcess(this.#simulation, this)
    this.#process = process
    this.starts += 1
    if (!this.isUp) {
      this.isUp = true
      this.#simulation.network.retryStalled()
    }
    process.later(0, 'start', () => {
      const started = this.#main(process.world, this)
      // A rejection after the end of the process is ignored.
      started?.catch((cause: unknown) => {
        if (process.alive) this.#simulation.fail(cause)
      })
    })
  }

  /** Suspends the process like SIGSTOP. Its kernel still accepts connections and buffers bytes. */
  pause(): void {
    this.#process?.pause()
  }

  /**
   * Hangs the device of a directory until the returned function is called. Its calls in other
   * threads wait. A change or a flush by the event loop suspends the process after its turn. The
   * kernel's caches still answer look-ups and reads.
   */
  hangDisk(directory: string): () => void {
    const hang = { prefix: `${directory}/`, waiting: [] as (() => void)[] }
    this.#hangs.add(hang)
    return () => {
      this.#hangs.delete(hang)
      for (const resume of hang.waiting.splice(0)) resume()
    }
  }

  /** If the path is on a hung device, returns true and calls `resume` when the hang ends. */
  awaitDisk(path: string, resume: () => void): boolean {
    const hang = this.#hangs.values().find(({ prefix }) => `${path}/`.startsWith(prefix))
    hang?.waiting.push(resume)
    return hang !== undefined
  }

  /** Continues the process like SIGCONT. */
  resume(): void {
    this.#process?.resume()
  }

  /**
   * Terminates the process like `kill -9`: the page cache survives, and the kernel closes the
   * connections.
   */
  kill(): void {
    this.#end('kill', true)
    this.volume.kill()
  }

  /**
   * Terminates the process with a loss of power: writes that were not flushed may be lost, and
   * other nodes are not notified.
   */
  losePower(): void {
    this.#end('power', false)
    this.volume.losePower(this.#simulation.prng.fork())
  }

  #end(kind: string, polite: boolean): void {
    const process = this.#process
    this.#simulation.trace.add(this.#simulation.queue.nowMs, kind, this.name, this.starts)
    this.isUp = polite
    if (process === undefined) return
    this.#process = undefined
    process.alive = false
    process.resume()
    this.#simulation.network.ended(process, polite)
    this.#simulation.queue.release(process)
  }
}
