/**
 * A pure function from bytes to numbers, for work on the hot path. It is the `default` export of
 * `module` (an absolute URL), as a `PoolJobFactory`. Unlike a `Job`, a call costs microseconds.
 */
export interface PoolJob {
  readonly name: string
  readonly module: string
}

/** Called once in each thread. */
export type PoolJobFactory = (libraries: SystemLibraries) => PoolJobFunction

/** `input` is borrowed. An output is dropped if it is empty or takes more bytes than the input. */
export type PoolJobFunction = (input: Uint8Array) => readonly number[]

/** Loads the optional native libraries in a thread. Undefined if one is missing. */
export interface SystemLibraries {
  readonly loadCrc32c: () =>
    | ((bytes: Uint8Array, start: number, end: number, seed: number) => number)
    | undefined
  readonly loadCodec: (
    name: 'gzip' | 'zstd' | 'lz4Block' | 'snappyBlock',
  ) => SystemCodec | undefined
}

/** The shape of protocol's `SystemCodec`. */
export interface SystemCodec {
  /** Compresses `source` into `target`. Returns the length, or 0 if it does not fit. */
  compress(source: Uint8Array, target: Uint8Array, level: number): number
  /**
   * Decompresses `source` into `target`. Returns the length, or a negative number if `source` is
   * malformed, has further data or does not fit.
   */
  decompress(source: Uint8Array, target: Uint8Array): number
  /** Releases native memory, which would outlive a thread. No call may follow. */
  free?(): void
}

export interface PoolOutput {
  readonly numbers: readonly number[]
  /** How long the thread has worked on it. */
  readonly workMs: number
}

export interface ThreadPoolOptions {
  /** The most threads. They start when there is work for them, and end when they are idle. */
  readonly size: number
  /** Wraps the `done` callbacks of the calls that have finished together. */
  readonly together: (callbacks: () => void) => void
  /** A thread has died. The pool declines all calls for some seconds, and then starts again. */
  readonly failed: (error: Error) => void
}

/**
 * Threads that run one `PoolJob`. They are only a help: the caller must be able to do without the
 * output.
 */
export interface ThreadPool {
  /** The threads that are running or starting. */
  readonly threads: number
  /**
   * Runs the job on a copy of `input`. Returns false if no thread is ready yet, or it does not
   * fit into the queue. Otherwise `done` is called in a later turn, in any order, and without an output if a
   * thread has died or the pool was closed.
   */
  submit(input: Uint8Array, done: (output: PoolOutput | undefined) => void): boolean
  close(): void
}
