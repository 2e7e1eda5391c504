import type { DynamicBrokerConfig } from '@samsa/config'
import type { Logger, ThreadPool, World } from '@samsa/ports'
import { apiKeys, readInt16 } from '@samsa/protocol'
import type { ReplyTurn, RequestPreparer, ServerConnection } from '@samsa/wire'
import { CompressionLoad } from './compression-load.ts'
import { SUMMARY_JOB } from './summary-job.ts'

/** Below these sizes a handover costs the event loop about as much as it saves. */
const MIN_FRAME_BYTES = 2048
const MIN_COST_MS = 0.08

/** Without the system's codecs, a busy thread has up to 110 MiB, most of it garbage. */
const CONTAINER_BYTES_PER_THREAD = 512 * 1024 * 1024

export interface IoThreadsOptions {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly turn: ReplyTurn
  readonly logger: Logger
}

/**
 * Under load, has threads check, decompress and walk the batches of Produce requests before they
 * are served (`num.io.threads`, ADR 0065). All decisions and writes stay on the event loop, which
 * also does the work if the threads do not.
 */
export class IoThreads implements RequestPreparer {
  readonly #options: IoThreadsOptions
  readonly #load = new CompressionLoad()
  #pool: ThreadPool | undefined

  constructor(options: IoThreadsOptions) {
    this.#options = options
    this.#openPool()
    options.config.onChange((now, before) => {
      if (now.get('num.io.threads') === before.get('num.io.threads')) return
      if (this.#pool !== undefined) this.#openPool()
    })
  }

  /**
   * Counts the time that the accepted compressed batches of a request took, on the loop or in a
   * thread. The next requests of a connection are prepared if this one was worth it, so a client
   * that may not write gets no threads.
   */
  served(connection: ServerConnection, costMs: number): void {
    if (this.#pool === undefined) return
    if (costMs < MIN_COST_MS) {
      connection.preparer = undefined
      return
    }
    const nowMs = this.#options.world.clock.monotonicMs()
    this.#load.count(costMs, nowMs, this.#pool.threads > 0)
    connection.preparer = this.#load.isHigh ? this : undefined
  }

  prepare: RequestPreparer['prepare'] = (frame, done) => {
    if (frame.byteLength < MIN_FRAME_BYTES || readInt16(frame, 0) !== apiKeys.Produce) return false
    return this.#load.isHigh && this.#pool?.submit(frame, done) === true
  }

  stop(): void {
    this.#pool?.close()
    this.#pool = undefined
  }

  #openPool(): void {
    const { world, config, turn, logger } = this.#options
    this.stop()
    const containerBytes = world.heap?.containerUsage()?.limitBytes ?? Infinity
    const affordable = Math.floor(containerBytes / CONTAINER_BYTES_PER_THREAD)
    if (world.cores === 1 || affordable === 0) return
    this.#pool = world.compute.openPool?.(SUMMARY_JOB, {
      size: Math.min(config.current.get('num.io.threads'), world.cores, affordable),
      together: (callbacks) => turn.run(callbacks),
      failed: (error) =>
        logger.error('an I/O thread has died; the event loop does its work for now', { error }),
    })
  }
}
