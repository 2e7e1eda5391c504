import { fork } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { closeSync, copyFileSync, openSync, readFileSync, statSync, truncateSync } from 'node:fs'
import { resolve } from 'node:path'
import { requestStop } from '@samsa/node-runtime'
import { OWNER_ONLY } from '@samsa/platform/setup'
import { exponentialDelayMs, messageOf } from '@samsa/stdx'
import { hasData } from './local-cluster.ts'
import type { LocalCluster, LocalNode } from './local-cluster.ts'
import type { ProcessState } from './supervisor-state.ts'

const BACKOFF = { firstMs: 500, largestMs: 30_000 }
/** A process that has run for this time starts again with the first backoff. */
const STABLE_MS = 10_000
const KILL_AFTER_MS = 60_000
const MAX_LOG_BYTES = 32 * 1024 * 1024

/**
 * Runs `samsa` with these arguments in its own process group, so that Ctrl-C does not reach it. It
 * can send messages to this process.
 */
export function forkSamsa(
  args: readonly string[],
  logFile: string,
  options: { cwd?: string; env?: NodeJS.ProcessEnv } = {},
): ChildProcess {
  const log = openSync(logFile, 'a', OWNER_ONLY)
  try {
    return fork(process.argv[1] ?? '', args, {
      ...options,
      detached: true,
      stdio: ['ignore', log, log, 'ipc'],
    })
  } finally {
    closeSync(log)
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

/** One node of a local cluster. It is started again whenever it ends, until `stop` is called. */
export class NodeProcess {
  readonly node: LocalNode
  readonly #cluster: LocalCluster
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
  constructor(cluster: LocalCluster, node: LocalNode, changed: (event?: string) => void) {
    this.#cluster = cluster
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
      else this.#timer = setTimeout(() => this.#child?.kill('SIGKILL'), KILL_AFTER_MS)
      if (this.#child !== undefined) terminate(this.#child)
    }
    await this.#stopped.promise
  }

  /** Keeps one older log. The file is copied, because the process keeps it open. */
  rotateLog(): void {
    const { logFile } = this.node
    if (sizeOf(logFile) < MAX_LOG_BYTES) return
    copyFileSync(logFile, `${logFile}.1`)
    truncateSync(logFile)
  }

  #spawn(): void {
    const { name, role, file, folder, logFile } = this.node
    if (role === 'controller' && !hasData(this.node)) requireMetadata(this.#cluster)
    const logStart = sizeOf(logFile)
    const startMs = performance.now()
    // With the cluster id, a node formats its empty directory by itself.
    const env = { ...process.env, CLUSTER_ID: this.#cluster.clusterId }
    const child = forkSamsa(['start', '--supervised', '-c', resolve(file)], logFile, {
      cwd: folder,
      env,
    })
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
      this.#ended(
        code === 0
          ? undefined
          : (signal ?? `exit code ${code}: ${lastError(logFile, logStart) ?? `see ${logFile}`}`),
      )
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

/**
 * A single controller without its data would begin an empty cluster, and the brokers would set all
 * their partitions aside.
 */
function requireMetadata(cluster: LocalCluster): void {
  if (cluster.controllers().some(hasData)) return
  throw new Error(
    `No controller has its data. Stop the cluster, and restore the metadata from the brokers: ${cluster.command('recover')}`,
  )
}
