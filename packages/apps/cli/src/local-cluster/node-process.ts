import { fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { closeSync, copyFileSync, openSync, readFileSync, statSync, truncateSync } from 'node:fs'
import { requestStop } from '@samsa/node-runtime'
import { OWNER_ONLY } from '@samsa/platform/setup'
import { exponentialDelayMs, messageOf } from '@samsa/stdx'
import type { ProcessState } from './supervisor-state.ts'

export interface SupervisedNode {
  readonly id: number
  /** Controllers stop last, and half of them must start. */
  readonly role: 'broker' | 'controller'
  readonly name: string
  /** Without one, its process writes to the standard error of this one. */
  readonly logFile?: string
  /** How long it may take to stop. */
  readonly killAfterMs: number
  /** Throws if it must not start. */
  spawn(): ChildProcess
}

const BACKOFF = { firstMs: 500, largestMs: 30_000 }
/** A process that has run for this time starts again with the first backoff. */
const STABLE_MS = 10_000
const STANDARD_ERROR = 2
const MAX_LOG_BYTES = 32 * 1024 * 1024

/**
 * Runs `samsa` with these arguments in its own process group, so that Ctrl-C does not reach it. It
 * can send messages to this process. Without `logFile` it shares the standard error of this one.
 */
export function forkSamsa(
  args: readonly string[],
  logFile: string | undefined,
  options: { cwd?: string; env?: NodeJS.ProcessEnv; execArgv?: string[] } = {},
): ChildProcess {
  const log = logFile === undefined ? STANDARD_ERROR : openSync(logFile, 'a', OWNER_ONLY)
  try {
    return fork(process.argv[1] ?? '', args, {
      ...options,
      detached: true,
      stdio: ['ignore', log, log, 'ipc'],
    })
  } finally {
    if (logFile !== undefined) closeSync(log)
  }
}

export function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0
}

/** The last error that a process has written to its log after `fromByte`. */
export function lastError(logFile: string, fromByte: number): string | undefined {
  const text = sizeOf(logFile) === 0 ? '' : readFileSync(logFile).subarray(fromByte).toString()
  return (
    /^samsa: ([^]*)/m.exec(text)?.[1]?.trim() ??
    text.split('\n').findLast((line) => /ERROR|Error/.test(line))
  )
}

/** The process of a node. It is started again whenever it ends, until `stop` is called. */
export class NodeProcess {
  readonly node: SupervisedNode
  readonly #changed: (event?: string) => void
  readonly #stopped = Promise.withResolvers<void>()
  #child: ChildProcess | undefined
  #timer: NodeJS.Timeout | undefined
  #failuresInRow = 0
  #isReady = false
  #isStopping = false
  #failures = 0
  #lastFailure: string | undefined

  /** `changed` is called when `state` has changed, with a sentence if the user should know. */
  constructor(node: SupervisedNode, changed: (event?: string) => void) {
    this.node = node
    this.#changed = changed
  }

  get state(): ProcessState {
    return {
      id: this.node.id,
      pid: this.#child?.pid,
      isReady: this.#isReady,
      failures: this.#failures,
      lastFailure: this.#lastFailure,
    }
  }

  start(): void {
    try {
      this.#spawn()
    } catch (error) {
      this.#ended(`an error: ${messageOf(error)}`)
    }
  }

  async stop(): Promise<void> {
    if (!this.#isStopping) {
      this.#isStopping = true
      clearTimeout(this.#timer)
      if (this.#child === undefined) this.#stopped.resolve()
      else this.#timer = setTimeout(() => this.#child?.kill('SIGKILL'), this.node.killAfterMs)
      if (this.#child !== undefined) terminate(this.#child)
    }
    await this.#stopped.promise
  }

  /** Keeps one older log. The file is copied, because the process keeps it open. */
  rotateLog(): void {
    const { logFile } = this.node
    if (logFile === undefined || sizeOf(logFile) < MAX_LOG_BYTES) return
    copyFileSync(logFile, `${logFile}.1`)
    truncateSync(logFile)
  }

  #spawn(): void {
    const { name, logFile } = this.node
    const logStart = logFile === undefined ? 0 : sizeOf(logFile)
    const startMs = performance.now()
    const child = this.node.spawn()
    this.#child = child
    child.once('message', () => {
      this.#isReady = true
      this.#changed(
        `${name} is ready (process ${child.pid}, ${((performance.now() - startMs) / 1000).toFixed(1)} s)`,
      )
    })
    child.on('error', (error) => this.#changed(`${name}: ${error.message}`))
    child.once('close', (code, signal) => {
      if (performance.now() - startMs > STABLE_MS) this.#failuresInRow = 0
      const reason = (): string =>
        logFile === undefined ? '' : `: ${lastError(logFile, logStart) ?? `see ${logFile}`}`
      this.#ended(code === 0 ? undefined : (signal ?? `exit code ${code}${reason()}`))
    })
    this.#changed()
  }

  #ended(failure: string | undefined): void {
    const { name } = this.node
    clearTimeout(this.#timer)
    this.#child = undefined
    this.#isReady = false
    if (this.#isStopping) {
      this.#changed(`${name} has stopped${failure === undefined ? '' : ` with ${failure}`}`)
      this.#stopped.resolve()
    } else if (failure === undefined) {
      this.#changed(`${name} has stopped and starts again`)
      this.start()
    } else {
      this.#failures++
      this.#lastFailure = failure
      const delayMs = exponentialDelayMs(this.#failuresInRow++, BACKOFF)
      this.#timer = setTimeout(() => this.start(), delayMs)
      this.#changed(`${name} starts again in ${delayMs / 1000} s. It has failed with ${failure}`)
    }
  }
}

function terminate(child: ChildProcess): void {
  if (process.platform !== 'win32') {
    child.kill('SIGTERM')
    child.kill('SIGCONT')
  } else if (child.pid !== undefined) {
    // A process that does not accept requests yet has not opened its data.
    requestStop(child.pid).catch(() => child.kill())
  }
}
