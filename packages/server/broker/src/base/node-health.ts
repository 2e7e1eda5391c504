import type { Clock } from '@samsa/ports'
import type { NodeCondition, NodeReport } from '@samsa/protocol'
import type { Finding } from '@samsa/health'

/** A node with one of these serves clients from metadata that may be out of date. */
const NOT_READY: ReadonlySet<string> = new Set(['quorum', 'fenced'])

/** Keeps a report small, whatever the size of the cluster. */
const MAX_CONDITIONS = 50

/**
 * What is wrong with this node, as its components see it. It is the only source for
 * `/health/ready`, and for the node's report to `samsa cluster status`, `samsa doctor` and the
 * console.
 */
export class NodeHealth {
  readonly nodeId: number
  readonly #clock: Clock
  readonly #checks: (() => Iterable<NodeCondition>)[] = []

  constructor(nodeId: number, clock: Clock) {
    this.nodeId = nodeId
    this.#clock = clock
  }

  /** `check` is called for each report. It must only read what its component already knows. */
  add(check: () => Iterable<NodeCondition>): void {
    this.#checks.push(check)
  }

  report(): NodeReport {
    const conditions = this.#conditions().slice(0, MAX_CONDITIONS)
    return { nodeId: this.nodeId, clockMs: this.#clock.nowMs(), conditions }
  }

  /** The causes for which clients should not be sent to this node. */
  unreadyCauses(): string[] {
    return this.#conditions()
      .map(({ cause }) => cause)
      .filter((cause) => NOT_READY.has(cause))
  }

  #conditions(): NodeCondition[] {
    return this.#checks.flatMap((check) => [...check()])
  }
}

/** `peer` is the `host:port` of another node that is involved. */
export function condition(cause: string, finding: Finding, peer = ''): NodeCondition {
  return { cause, ...finding, peer }
}
