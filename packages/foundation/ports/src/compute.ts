import type { Disk } from './disk.ts'
import type { PoolJob, ThreadPool, ThreadPoolOptions } from './thread-pool.ts'

/**
 * A pure function over structured-cloneable input, run in a worker thread (in the simulator: later,
 * in the queue's order). It lives in a module that exports it as `default`, so that a worker can
 * import it by `module` (an absolute URL, from `import.meta.resolve`).
 */
export interface Job<Input, Output> {
  readonly name: string
  readonly module: string
  /**
   * Absent if the module is too large to be loaded by the event loop. The simulator cannot run such
   * a job.
   */
  readonly run?: JobFunction<Input, Output>
  /**
   * Such jobs run one after the other. For work that comes in bursts and is not urgent, since each
   * further worker takes memory and time to start.
   */
  readonly isSerial?: boolean
  /**
   * After this time in a worker thread, which includes the worker's start, the worker is ended and
   * the job fails.
   */
  readonly timeoutMs?: number
}

export type JobFunction<Input, Output> = (input: Input, context: JobContext) => Output

export interface JobContext {
  /** File ranges are read and written here; a job never shares an open File with the main loop. */
  readonly disk: Disk
  /** Reports the job's progress, from 0 to 1. */
  progress(fraction: number): void
}

export interface Compute {
  /**
   * Runs the job; `done` comes in a later turn, with the error the job threw or with its output.
   */
  submit<Input, Output>(
    job: Job<Input, Output>,
    input: Input,
    done: (error: Error | undefined, output: Output | undefined) => void,
    progress?: (fraction: number) => void,
  ): void
  /** Starts no thread yet. Absent in the simulator. */
  openPool?(job: PoolJob, options: ThreadPoolOptions): ThreadPool
}
