import type { MetricRegistry } from '@samsa/metrics'
import type { Clock, Heap, Logger, MemoryUsage, Timer } from '@samsa/ports'
import type { NodeCondition } from '@samsa/protocol'
import { critical, warning } from '@samsa/health'
import { formatBytes } from '@samsa/stdx'
import { condition } from './node-health.ts'

/** What a node rejects when its heap is full. Each is new state that would stay in the heap. */
const LOADS = [
  'partitions',
  'groups',
  'producers',
  'transactional-ids',
  'fetch-sessions',
  'connections',
  'members',
  'offsets',
] as const
export type Load = (typeof LOADS)[number]

/** Applications that are already running need these, so they are rejected last. */
const SHED_LAST: ReadonlySet<Load> = new Set(['members', 'offsets'])

/**
 * Fractions of the heap's limit. From 0.8 on, V8 aborts if a few collections in a row take most of
 * the time. `last` is compared with the heap including its garbage, so it also stops a burst that
 * is faster than a collection.
 */
const HEAP = { warning: 0.6, resume: 0.65, full: 0.7, last: 0.78 }
/** Fractions of the container's limit. */
const CONTAINER = { warning: 0.8, resume: 0.85, full: 0.9 }
/** Above `HEAP.full`, this much growth starts the next collection. */
const GROWTH = 0.03
const CHECK_MS = 1000
/** Above `HEAP.warning`, a heap that does not grow is collected at most this often. */
const COLLECT_MS = 5000

const ADVICE =
  'Give it more memory, add brokers, or delete topics and groups. See "Memory" in docs/operate/production.md.'

export interface HeapGuardOptions {
  readonly nodeId: number
  readonly clock: Clock
  /** Without it nothing is shed. */
  readonly heap: Heap | undefined
  readonly logger: Logger
  readonly registry: MetricRegistry
}

/**
 * Watches the heap, and tells the handlers when to reject new state. V8 aborts the process at the
 * limit, and the same state would then abort the next start and the node that takes over.
 */
export class HeapGuard {
  /** The brokers whose heap is full, from the last response to a heartbeat. */
  fullBrokerIds: readonly number[] = []
  readonly #options: HeapGuardOptions
  readonly #shed = new Map<Load, { count: number; lastMs: number }>()
  readonly #listeners: (() => void)[] = []
  #usage: MemoryUsage = { usedBytes: 0, limitBytes: Infinity }
  #container: MemoryUsage | undefined
  /** The lowest use since the last collection of this guard; 0 before the first. */
  #liveBytes = 0
  #collection = { endedMs: -Infinity, tookMs: 0 }
  #isCollecting = false
  #level: 'normal' | 'warning' | 'full' = 'normal'
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: HeapGuardOptions) {
    this.#options = options
    if (options.heap === undefined) return
    this.#addMetrics()
    this.#check()
  }

  /** By how much the heap may grow until it is full. 0 if it is, and Infinity without a limit. */
  roomBytes(): number {
    this.#measure()
    const { usedBytes, limitBytes } = this.#usage
    if (this.#level === 'full') return 0
    // Above the warning level, garbage is collected often and would hide most of the room.
    const bytes = Math.min(usedBytes, Math.max(this.#liveBytes, HEAP.warning * limitBytes))
    return Math.max(1, Math.floor(HEAP.full * limitBytes - bytes))
  }

  /** Whether new state of this kind must be rejected now. Counts the rejection. */
  sheds(load: Load): boolean {
    const isShed = this.isShedding(load)
    if (isShed) this.count(load)
    return isShed
  }

  /** The same without counting. */
  isShedding(load: Load): boolean {
    this.#measure()
    const { usedBytes, limitBytes } = this.#usage
    return usedBytes >= HEAP.last * limitBytes || (this.#level === 'full' && !SHED_LAST.has(load))
  }

  /** Counts a rejection, and logs it unless one of its kind was logged in the last minute. */
  count(load: Load): void {
    const nowMs = this.#options.clock.monotonicMs()
    const { count, lastMs } = this.#shed.get(load) ?? { count: 0, lastMs: -Infinity }
    this.#shed.set(load, { count: count + 1, lastMs: nowMs })
    if (Math.floor(nowMs / 60_000) === Math.floor(lastMs / 60_000)) return
    this.#options.logger.warn('Rejecting new load with a retriable error: a heap is nearly full', {
      load,
      total: count + 1,
    })
  }

  /** The time since the last rejection of this kind; Infinity if there was none. */
  sinceShedMs(load: Load): number {
    return this.#options.clock.monotonicMs() - (this.#shed.get(load)?.lastMs ?? -Infinity)
  }

  /** Calls `listener` when the heap has become full, and when it has room again. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  *conditions(): Generator<NodeCondition> {
    if (this.#level === 'normal') return
    const problem = `Node ${this.#options.nodeId} is near its memory limit: ${this.#describe()}.`
    const effect = 'It rejects new partitions, groups and producers with retriable errors.'
    yield condition(
      'heap',
      this.#level === 'full' ? critical(`${problem} ${effect}`, ADVICE) : warning(problem, ADVICE),
    )
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #check(): void {
    this.#container = this.#options.heap?.containerUsage()
    this.#measure()
    this.#updateLevel()
    this.#timer = this.#options.clock.after(CHECK_MS, () => this.#check())
  }

  #measure(): void {
    const { heap, clock } = this.#options
    if (heap === undefined || this.#isStopped) return
    this.#usage = heap.usage()
    this.#liveBytes = Math.min(this.#liveBytes, this.#usage.usedBytes)
    if (!this.#needsCollection()) return
    this.#isCollecting = true
    const startedMs = clock.monotonicMs()
    heap.collect(() => {
      const endedMs = clock.monotonicMs()
      this.#isCollecting = false
      this.#collection = { endedMs, tookMs: endedMs - startedMs }
      this.#usage = heap.usage()
      this.#liveBytes = this.#usage.usedBytes
      if (!this.#isStopped) this.#updateLevel()
    })
  }

  /** Only a collection tells state from garbage. They take at most a third of the time. */
  #needsCollection(): boolean {
    const { usedBytes, limitBytes } = this.#usage
    if (this.#isCollecting || usedBytes < HEAP.warning * limitBytes) return false
    const { endedMs, tookMs } = this.#collection
    const sinceMs = this.#options.clock.monotonicMs() - endedMs
    const hasGrown =
      usedBytes >= Math.max(HEAP.full * limitBytes, this.#liveBytes + GROWTH * limitBytes)
    return sinceMs >= (hasGrown ? 2 * tookMs : Math.max(COLLECT_MS, 20 * tookMs))
  }

  #updateLevel(): void {
    const before = this.#level
    const full = before === 'full' ? 'resume' : 'full'
    this.#level = this.#isAbove(full) ? 'full' : this.#isAbove('warning') ? 'warning' : 'normal'
    if (this.#level === before) return
    const { logger } = this.#options
    const fields = { memory: this.#describe() }
    if (this.#level === 'full')
      logger.error(`Memory is nearly used up, so new load is rejected. ${ADVICE}`, fields)
    else if (before === 'full') logger.info('There is memory for new load again', fields)
    else if (this.#level === 'warning') logger.warn(`Memory is near its limit. ${ADVICE}`, fields)
    if (before === 'full' || this.#level === 'full')
      for (const listener of this.#listeners) listener()
  }

  #isAbove(level: keyof typeof CONTAINER): boolean {
    const { usedBytes, limitBytes } = this.#container ?? { usedBytes: 0, limitBytes: Infinity }
    return (
      this.#liveBytes >= HEAP[level] * this.#usage.limitBytes ||
      usedBytes >= CONTAINER[level] * limitBytes
    )
  }

  #describe(): string {
    const part = ({ usedBytes, limitBytes }: MemoryUsage): string =>
      `${formatBytes(usedBytes)} of ${formatBytes(limitBytes)}`
    const heap = `its heap holds ${part({ ...this.#usage, usedBytes: this.#heldBytes })}`
    if (this.#container === undefined) return heap
    return `${heap}, and the process has ${part(this.#container)} of its container`
  }

  /** Below the warning level this includes garbage, but then never reaches that level. */
  get #heldBytes(): number {
    const { usedBytes, limitBytes } = this.#usage
    return usedBytes < HEAP.warning * limitBytes ? usedBytes : this.#liveBytes
  }

  #addMetrics(): void {
    const { registry } = this.#options
    const gauge = (name: string, read: () => number): void =>
      registry.gauge(`samsa.memory:type=${name}`, read)
    gauge('Heap,name=limit-bytes', () => this.#usage.limitBytes)
    gauge('Heap,name=held-bytes', () => this.#heldBytes)
    gauge('Container,name=limit-bytes', () => this.#container?.limitBytes ?? NaN)
    gauge('Container,name=used-bytes', () => this.#container?.usedBytes ?? NaN)
    gauge('Guard,name=shedding', () => Number(this.#level === 'full'))
    registry.collect((into) => {
      const help = 'Requests and connections that were rejected because a heap was nearly full.'
      for (const load of LOADS) {
        const count = this.#shed.get(load)?.count ?? 0
        into.add('samsa_memory_guard_rejections_total', 'counter', help, { load }, count)
      }
    })
  }
}
