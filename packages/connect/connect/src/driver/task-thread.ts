import { MessageChannel } from 'node:worker_threads'
import type { Worker } from 'node:worker_threads'
import { startLimitedWorker, WORKER_MEMORY_CODES } from '@samsa/node-runtime'
import type { Clock, Timer } from '@samsa/ports'
import { CallLink } from '@samsa/stdx'
import type { CallMessage } from '@samsa/stdx'
import type { Supervision } from '../config/worker-config.ts'
import type { LinkToTask } from '../task/calls.ts'
import { listTransferables, recordsIn, TASK_ERRORS } from '../task/link.ts'
import { NODE_FLAGS, TASK_ENTRY } from './isolate.ts'
import type { Isolate, IsolateEvents } from './isolate.ts'

const YOUNG_GENERATION_MB = 48
/** Checks are counted instead of time, so that a stall of the whole process blames no thread. */
const CHECK_MS = 500
const BLOCKED_CHECKS = 20
const BUSY_CHECKS = 4
/** The share of the time in which the event loop of a busy thread does not wait. */
const BUSY_UTILIZATION = 0.7

interface Tenant {
  readonly connector: string
  readonly events: IsolateEvents
  /** Since the last check. */
  records: number
  /** The checks in a row before which it has moved records. */
  activeChecks: number
}

/**
 * A thread with one task or several. If several cannot go on together, it asks them to move
 * (docs/internals/adr/0070).
 */
export class TaskThread {
  /** Resolves when its last task has left, and it was told to end. */
  readonly emptied: Promise<void>
  readonly #worker: Worker
  readonly #clock: Clock
  readonly #tenants = new Set<Tenant>()
  readonly #empty = Promise.withResolvers<void>()
  #state: 'open' | 'emptying' | 'ended' = 'open'
  #hasShared = false
  #unansweredChecks = 0
  #busyChecks = 0
  #activeMs = 0
  #checkedAtMs: number
  #timer: Timer

  constructor(limits: Supervision, clock: Clock) {
    const { 'task.heap.max.mb': heapMb, 'task.memory.max.mb': buffersMb } = limits
    const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB }
    const reasons: Readonly<Record<string, string>> = {
      [WORKER_MEMORY_CODES.heap]: `The task has used up its heap of ${heapMb} MiB (task.heap.max.mb)`,
      [WORKER_MEMORY_CODES.buffers]: `The task has used up its memory of ${buffersMb} MiB (task.memory.max.mb)`,
    }
    this.emptied = this.#empty.promise
    this.#clock = clock
    this.#checkedAtMs = clock.monotonicMs()
    this.#timer = clock.after(CHECK_MS, () => this.#check())
    this.#worker = startLimitedWorker(
      TASK_ENTRY,
      { heapMb, buffersMb },
      { resourceLimits, execArgv: NODE_FLAGS },
    )
      .on('message', (message: 'pong' | 'tainted') => {
        if (message === 'pong') this.#unansweredChecks = 0
        else this.#evacuate('A task that has ended still throws errors in its thread')
      })
      .on('error', (error: NodeJS.ErrnoException) =>
        this.#end(reasons[error.code ?? ''] ?? String(error.stack)),
      )
      .on('exit', (code) => this.#end(`The thread of the task has ended with exit code ${code}`))
  }

  /** The name of the connector of each task. */
  get connectors(): string[] {
    return Array.from(this.#tenants, ({ connector }) => connector)
  }

  /** Whether it can take another task: it responds, and its tasks leave it time. */
  get hasRoom(): boolean {
    const isResponsive = this.#unansweredChecks < BLOCKED_CHECKS / 2
    return this.#state === 'open' && isResponsive && this.#busyTenants().length === 0
  }

  add(connector: string, events: IsolateEvents): Isolate {
    const tenant: Tenant = { connector, events, records: 0, activeChecks: 0 }
    const { port1: port, port2: taskPort } = new MessageChannel()
    const count = (message: CallMessage): void =>
      void (tenant.records += recordsIn(message)?.count ?? 0)
    const link: LinkToTask = new CallLink((message) => {
      count(message)
      port.postMessage(message, listTransferables(message))
    }, TASK_ERRORS)
    port.on('message', count).on('message', link.receive)
    this.#worker.postMessage(taskPort, [taskPort])
    this.#tenants.add(tenant)
    this.#hasShared ||= this.#tenants.size > 1
    return {
      link,
      release: async (hasStopped) => {
        port.close()
        this.#tenants.delete(tenant)
        if (this.#tenants.size === 0) return this.#terminate()
        if (hasStopped) return
        this.#evacuate(`A task of ${connector} in the same thread has not stopped cleanly`)
        await this.emptied
      },
    }
  }

  #check(): void {
    const [nowMs, { active }] = [
      this.#clock.monotonicMs(),
      this.#worker.performance.eventLoopUtilization(),
    ]
    const isBusy = active - this.#activeMs > BUSY_UTILIZATION * (nowMs - this.#checkedAtMs)
    ;[this.#checkedAtMs, this.#activeMs] = [nowMs, active]
    this.#busyChecks = isBusy ? this.#busyChecks + 1 : 0
    for (const tenant of this.#tenants) {
      tenant.activeChecks = tenant.records > 0 ? tenant.activeChecks + 1 : 0
      tenant.records = 0
    }
    this.#timer = this.#clock.after(CHECK_MS, () => this.#check())
    if (this.#unansweredChecks++ === 0) this.#worker.postMessage('ping')
    if (this.#tenants.size < 2) return
    if (this.#unansweredChecks > BLOCKED_CHECKS)
      this.#end(`The thread has not responded for ${BLOCKED_CHECKS * CHECK_MS} ms`)
    else this.#spread()
  }

  /** Of several busy tasks the latest moves, since it has probably filled the thread. */
  #spread(): void {
    const [latest, other] = this.#busyTenants().sort((a, b) => a.activeChecks - b.activeChecks)
    if (other === undefined) return
    this.#busyChecks = 0
    latest?.events.move('own', 'It shares its thread with another busy task')
  }

  #busyTenants(): Tenant[] {
    if (this.#busyChecks < BUSY_CHECKS) return []
    return [...this.#tenants].filter(({ activeChecks }) => activeChecks >= BUSY_CHECKS)
  }

  /** The tasks stop in order and commit. The thread ends after the last. */
  #evacuate(reason: string): void {
    if (this.#state !== 'open') return
    this.#state = 'emptying'
    for (const { events } of this.#tenants) events.move('shared', reason)
  }

  /** Any task that has run here may be the cause. It fails again when it has its own thread. */
  #end(reason: string): void {
    if (this.#state === 'ended') return
    this.#terminate()
    for (const { events } of this.#tenants) {
      if (this.#hasShared) events.move('own', `Its shared thread has failed: ${reason}`)
      events.ended(reason)
    }
  }

  #terminate(): void {
    this.#state = 'ended'
    this.#timer.cancel()
    void this.#worker.terminate()
    this.#empty.resolve()
  }
}
