import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { nodeWeb, systemKerberos } from '@samsa/node-runtime'
import type { Clock, Compute, Disk, Network, Random, World } from '@samsa/ports'
import { asError } from '@samsa/stdx'
import { RunClock } from './run-clock.ts'
import { RunDisk } from './run-disk.ts'
import type { WriteFault } from './run-disk.ts'
import { RunNetwork } from './run-network.ts'

export interface RunWorldOptions {
  readonly clock: Clock
  readonly network: Network
  readonly disk: Disk
  readonly random: Random
  /** By default jobs run in this thread, each in its own turn of the event loop. */
  readonly compute?: Compute
  readonly fault: WriteFault
  /** Whether connections to a port fail. */
  readonly isCutOff: (port: number) => boolean
}

/**
 * The `World` for one run of a node, from start to stop. `end` works like `kill -9`: no timer,
 * completion or callback of this run is called afterwards.
 */
export class RunWorld {
  readonly world: World
  readonly network: RunNetwork
  readonly #clock: RunClock
  readonly #disk: RunDisk
  #jobs = 0
  #isOver = false

  constructor(options: RunWorldOptions) {
    this.network = new RunNetwork(options.network, options.isCutOff)
    this.#clock = new RunClock(options.clock)
    this.#disk = new RunDisk(options.disk, options.fault)
    const compute = options.compute ?? this.#ownThread()
    this.world = {
      clock: this.#clock,
      network: this.network,
      disk: this.#disk,
      random: options.random,
      cores: 1,
      web: nodeWeb,
      kerberos: systemKerberos,
      compute: {
        submit: (job, input, done, progress) => {
          this.#jobs++
          compute.submit(
            job,
            input,
            (error, output) => {
              this.#jobs--
              if (!this.#isOver) done(error, output)
            },
            progress,
          )
        },
      },
    }
  }

  get isBusy(): boolean {
    return this.#disk.unfinished > 0 || this.#jobs > 0
  }

  async end(): Promise<void> {
    this.#isOver = true
    this.#clock.end()
    this.#disk.end()
    await this.network.end()
  }

  /** Runs jobs in this thread, because a worker could not access a disk in memory. */
  #ownThread(): Compute {
    return {
      submit: (job, input, done, progress) => {
        const cloned = structuredClone(input)
        const work = (): void => {
          try {
            const run: NonNullable<typeof job.run> = job.run ?? loadJob(job.module)
            const output = run(cloned, {
              disk: this.#disk,
              progress: (fraction) => progress?.(fraction),
            })
            this.#clock.after(0, () => done(undefined, output))
          } catch (cause) {
            const error = asError(cause)
            this.#clock.after(0, () => done(error, undefined))
          }
        }
        this.#clock.after(0, work)
      },
    }
  }
}

/** Jest has no `import()` by default. A packed job is CommonJS, and the module is the function. */
function loadJob(url: string) {
  const loaded = createRequire(url)(fileURLToPath(url))
  return loaded.default ?? loaded
}
