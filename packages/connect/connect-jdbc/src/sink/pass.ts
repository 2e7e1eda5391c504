import type { Cascades } from './cascades.ts'
import type { Step } from './changes.ts'
import { isFromPostgresql, keyOf, partitionOf } from './order.ts'
import type { RunRules } from './order.ts'

/** Each step that waits costs a failed statement in each pass. */
const MAX_DEFERRED = 1000

const rowOf = (step: Step): string =>
  `${partitionOf(step.record)} ${step.table} ${step.kind === 'truncate' ? '' : keyOf(step)}`

/**
 * One attempt to write steps in their order. A step that violates a constraint is deferred. The
 * changes of other rows overtake it, since one of them may resolve the conflict.
 */
export class Pass {
  readonly #steps: readonly Step[]
  readonly #operation: RunRules['operation']
  readonly #cascades: Cascades
  readonly #byRow: ReadonlyMap<string, readonly Step[]>
  readonly #byPartition: ReadonlyMap<string, readonly Step[]>
  /** The steps that are neither finished nor waiting, in order. */
  readonly #open: Set<Step>
  readonly #waiting = new Set<Step>()
  readonly #deferred = new Map<string, { count: number; hasForeignKey: boolean }>()

  constructor(steps: readonly Step[], operation: RunRules['operation'], cascades: Cascades) {
    this.#steps = steps
    this.#operation = operation
    this.#cascades = cascades
    this.#byRow = Map.groupBy(steps, rowOf)
    this.#byPartition = Map.groupBy(steps, ({ record }) => partitionOf(record))
    this.#open = new Set(steps)
  }

  /** The deferred steps and those that must not overtake them, in order. */
  get waiting(): Step[] {
    return this.#steps.filter((step) => this.#waiting.has(step))
  }

  /** Up to `count` steps to write next. None at the end of the pass. */
  next(count: number): Step[] {
    return this.#open.values().take(count).toArray()
  }

  finish(steps: readonly Step[]): void {
    for (const step of steps) this.#open.delete(step)
  }

  /** What is deferred in the partition of the step. */
  deferredBefore({ record }: Step): { isFull: boolean; hasForeignKey: boolean } {
    const { count = 0, hasForeignKey = false } = this.#deferred.get(partitionOf(record)) ?? {}
    return { isFull: count >= MAX_DEFERRED, hasForeignKey }
  }

  /**
   * If a later change of the row has the same result without this step, finishes and returns the
   * changes of the row up to that one.
   */
  dropIfReplaced(step: Step): Step[] {
    // A repeated insert is not harmless, so the steps after a waiting one must not be written.
    if (this.#operation === 'insert') return []
    const ofRow = this.#byRow.get(rowOf(step))!
    const changes = ofRow.slice(ofRow.indexOf(step))
    const end = changes.findIndex(
      (later, index) =>
        index > 0 && changes.slice(0, index).every((earlier) => this.#replaces(later, earlier)),
    )
    const dropped = changes.slice(0, Math.max(end, 0))
    for (const change of dropped) this.#waiting.delete(change)
    this.finish(dropped)
    return dropped
  }

  defer(step: Step, isForeignKey: boolean): void {
    const partition = partitionOf(step.record)
    const { isFull, hasForeignKey } = this.deferredBefore(step)
    const count = this.#deferred.get(partition)?.count ?? 0
    this.#deferred.set(partition, {
      count: count + 1,
      hasForeignKey: hasForeignKey || isForeignKey,
    })
    this.#hold(this.#byRow.get(rowOf(step))!)
    const stopsPartition = isFull || this.#operation === 'insert'
    if (count > 0 && !stopsPartition) return
    const ofPartition = this.#byPartition.get(partition)!
    const rest = ofPartition.slice(ofPartition.indexOf(step))
    // What reaches other rows neither overtakes, nor is it overtaken.
    const from = stopsPartition
      ? 0
      : rest.findIndex((later) => this.#cascades.mayReachOthers(later))
    if (from >= 0) this.#hold(rest.slice(from))
  }

  #hold(steps: readonly Step[]): void {
    for (const step of steps) if (this.#open.delete(step)) this.#waiting.add(step)
  }

  #replaces(later: Step, earlier: Step): boolean {
    if (later.kind === 'truncate' || earlier.kind === 'truncate') return false
    // Only PostgreSQL's log is known to have the changes of a cascade.
    if (this.#cascades.existFor(earlier) && !isFromPostgresql(earlier.record)) return false
    if (later.kind === 'delete') return true
    if (later.unchanged !== undefined) return false
    return earlier.kind === 'delete'
      ? this.#operation === 'upsert'
      : later.layout === earlier.layout
  }
}
