import { spawn } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { getCompileCacheDir } from 'node:module'
import { dirname } from 'node:path'
import type { Duplex } from 'node:stream'
import { fileURLToPath } from 'node:url'
import type { Call, Reply } from './calls.ts'
import { encodeFrame, LINK_FD, readMessages } from './frames.ts'
import { QueryError } from './query-error.ts'

const ENGINE = import.meta.resolve('./engine/sql-engine.ts')

/** The process of one query. `signal` kills it. Its folder is removed with it. */
export class EngineProcess implements AsyncDisposable {
  readonly #folder: string
  readonly #signal: AbortSignal
  readonly #child
  readonly #link: Duplex
  readonly #closed: Promise<unknown>
  #onEnd: (() => void) | undefined
  #hasEnded = false
  #output = ''

  constructor(folder: string, signal: AbortSignal) {
    this.#folder = folder
    this.#signal = signal
    const cache = getCompileCacheDir()
    // Yarn's Plug'n'Play has no node_modules, and finds packages with the loader that it names
    // there.
    const loader = process.versions['pnp'] === undefined ? undefined : process.env['NODE_OPTIONS']
    // In a group of its own, Ctrl-C does not reach it. It ends when its standard input does.
    const child = (this.#child = spawn(
      process.execPath,
      ['--max-semi-space-size=16', fileURLToPath(ENGINE)],
      {
        stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
        env: {
          TZ: 'UTC',
          HOME: process.env['HOME'],
          NODE_COMPILE_CACHE: cache && dirname(cache),
          NODE_OPTIONS: loader,
        },
        detached: true,
        signal,
        killSignal: 'SIGKILL',
      },
    ))
    this.#link = child.stdio[LINK_FD] as Duplex
    this.#link.on('error', () => {})
    child.stderr?.on(
      'data',
      (chunk: Buffer) => (this.#output = (this.#output + chunk.toString()).slice(-2000)),
    )
    child.on('error', (error) => (this.#output += error.message))
    this.#closed = new Promise<void>((resolve) =>
      child.once(child.pid === undefined ? 'error' : 'exit', () => resolve()),
    ).then(() => {
      this.#hasEnded = true
      return this.#onEnd?.()
    })
  }

  /** Throws when the process has ended. */
  async *calls(): AsyncGenerator<Call> {
    try {
      yield* readMessages(this.#link) as AsyncGenerator<Call>
    } catch {
      // A killed process resets the link.
    }
    await this.#closed
    throw this.#failure()
  }

  send(reply: Reply, attached: readonly Uint8Array[]): void {
    this.#link.cork()
    for (const part of [...encodeFrame(reply), ...attached]) this.#link.write(part)
    this.#link.uncork()
  }

  unlessEnded<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#onEnd = () => reject(this.#failure())
      if (this.#hasEnded) this.#onEnd()
      work.then(resolve, reject)
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#closed
    this.#link.destroy()
    await rm(this.#folder, { recursive: true, force: true })
  }

  #failure(): unknown {
    if (this.#signal.aborted) return this.#signal.reason
    return new QueryError(
      `The process of the query has ended (${this.#child.signalCode ?? this.#child.exitCode}). ${this.#output}`.trim(),
    )
  }
}
