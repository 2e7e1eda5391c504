// The checks of `NodeHealth` that need the quorum, the metadata, the log directories or the event
// loop.
import { adviceOn } from '@samsa/log'
import type { MetadataImage } from '@samsa/metadata'
import type { Clock, DiskError } from '@samsa/ports'
import type { NodeCondition } from '@samsa/protocol'
import { note, warning } from '@samsa/health'
import { condition } from '../base/node-health.ts'
import type { QuorumHost } from '../controller/quorum/quorum-host.ts'

export function* membershipConditions(
  nodeId: number,
  quorum: QuorumHost,
  image: MetadataImage,
): Generator<NodeCondition> {
  if (!quorum.hasContact) {
    const problem = `Node ${nodeId} has no contact with an active controller.`
    yield condition('quorum', warning(problem, 'Check the controllers and the network to them.'))
  }
  if (image.cluster.brokers.get(nodeId)?.fenced === true) {
    const problem = `The controller has fenced broker ${nodeId}, although it is running.`
    yield condition('fenced', warning(problem, 'If this lasts, read the logs of both.'))
  }
}

export function directoryCondition(nodeId: number, path: string, error: DiskError): NodeCondition {
  const problem = `Broker ${nodeId} has taken ${path} offline after this error: ${error.message}`
  return condition('log-directory', warning(problem, adviceOn(error)))
}

/** Half of the default `broker.session.timeout.ms`. */
const LONG_PAUSE_MS = 4500
const PAUSE_REPORT_MS = 120_000

/** Remembers the last time that the event loop stood still for long enough to risk a fencing. */
export class LongPauses {
  readonly #nodeId: number
  readonly #clock: Clock
  #last = { blockedMs: 0, endedMs: -Infinity }

  constructor(nodeId: number, clock: Clock) {
    this.#nodeId = nodeId
    this.#clock = clock
  }

  add(blockedMs: number): void {
    if (blockedMs >= LONG_PAUSE_MS) this.#last = { blockedMs, endedMs: this.#clock.monotonicMs() }
  }

  *conditions(): Generator<NodeCondition> {
    const { blockedMs, endedMs } = this.#last
    const agoMs = this.#clock.monotonicMs() - endedMs
    if (agoMs > PAUSE_REPORT_MS) return
    const [seconds, ago] = [Math.round(blockedMs / 1000), Math.round(agoMs / 1000)]
    const problem = `Node ${this.#nodeId} stood still for ${seconds} s, until ${ago} s ago.`
    const advice = 'Look for a slow disk, swapping, a CPU limit, or a paused machine.'
    yield condition('pause', note(problem, advice))
  }
}
