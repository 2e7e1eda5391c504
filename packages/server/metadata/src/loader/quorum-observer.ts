import type { Moment, QuorumRequest, QuorumResponse, RaftEffect, RaftNode } from '@samsa/raft'
import { CommittedMetadata } from './committed-metadata.ts'
import type { MetadataLoader } from './metadata-loader.ts'

/**
 * Publishes committed metadata on a node without a controller. Handles the same events as
 * `QuorumController`.
 */
export class QuorumObserver {
  readonly #raft: RaftNode
  readonly #committed: CommittedMetadata
  #wakeAtMs = Infinity

  constructor(raft: RaftNode, loader: MetadataLoader) {
    this.#raft = raft
    this.#committed = new CommittedMetadata(raft, loader)
  }

  start(now: Moment): readonly RaftEffect[] {
    this.#committed.start(now)
    return this.#settle(now, this.#raft.start(now))
  }

  flushed(now: Moment, endOffset: number): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.flushed(now, endOffset))
  }

  request(now: Moment, request: QuorumRequest, to: number): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.request(now, request, to))
  }

  onResponse(
    now: Moment,
    id: number,
    response: QuorumResponse | undefined,
    isRejected = false,
  ): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.onResponse(now, id, response, isRejected))
  }

  tick(now: Moment): readonly RaftEffect[] {
    this.#wakeAtMs = Infinity
    this.#load(now)
    return this.#settle(now, this.#raft.tick(now))
  }

  #settle(now: Moment, effects: readonly RaftEffect[]): readonly RaftEffect[] {
    const out: RaftEffect[] = []
    for (const effect of effects) {
      if (effect.do === 'snapshot') this.#committed.loadSnapshot()
      else out.push(effect)
      if (effect.do === 'committed') this.#load(now, effect.highWatermark)
    }
    const wakeAtMs = this.#committed.nextWakeMs(now)
    if (wakeAtMs < this.#wakeAtMs) {
      this.#wakeAtMs = wakeAtMs
      out.push({ do: 'wake', atMs: wakeAtMs })
    }
    return out
  }

  #load(now: Moment, highWatermark?: number): void {
    this.#committed.load(highWatermark)
    this.#committed.maybeSnapshot(now)
  }
}
