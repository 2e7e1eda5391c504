import { isDeepStrictEqual } from 'node:util'

import type { OperatorContext } from '../processor/processor.ts'
import type { ValueAndTimestamp } from '../state/store.ts'

type Row = ValueAndTimestamp<unknown>

interface PassingChange {
  readonly store: string
  readonly key: unknown
  /** Undefined if no operator has asked for old values. */
  readonly oldRow: Row | null | undefined
  /** The last row that each side of a join has got meanwhile. */
  received?: Map<string, Row | null>
}

const SHARED_KEY = '@passing-changes'

/**
 * The changes that the stores of a task are forwarding right now. If both sides of a join stem from
 * one table, its store already has a change when that reaches the first side. That side must still
 * meet the other's old row.
 */
export class PassingChanges {
  /** Set by such a join. */
  isNeeded = false
  /** From the outermost to the innermost. */
  readonly #changes: PassingChange[] = []

  static of({ shared }: OperatorContext): PassingChanges {
    const known = shared.get(SHARED_KEY)
    const changes = known instanceof PassingChanges ? known : new PassingChanges()
    shared.set(SHARED_KEY, changes)
    return changes
  }

  during(change: PassingChange, forward: () => void): void {
    this.#changes.push(change)
    try {
      forward()
    } finally {
      this.#changes.pop()
    }
  }

  oldRow(store: string, key: unknown): Row | null | undefined {
    return this.#changes.find(
      (change) => change.store === store && isDeepStrictEqual(change.key, key),
    )?.oldRow
  }

  /** Undefined unless a change of the key is passing. */
  received(key: unknown): PassingChange['received'] {
    const outermost = this.#changes.find((change) => isDeepStrictEqual(change.key, key))
    if (outermost !== undefined) outermost.received ??= new Map()
    return outermost?.received
  }
}
