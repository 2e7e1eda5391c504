// The progress of delayed delivery. The scheduler takes it over after the cutover, and finds later
// deliveries in the topic itself (handover.ts of @samsa/delay).
import type { Admin, NewOffset } from '@samsa/client'
import { DELAY_STATE_TOPIC, queueOf } from '@samsa/config'
import type { Handover, QueueProgress } from '@samsa/config'
import { partitionKey } from '@samsa/stdx'
import { DELAY_HANDOVER_GROUP } from '@samsa/stdx/inventory'
import { readStatus } from './definitions.ts'
import { activeMirrors } from './round.ts'
import type { Round } from './round.ts'
import { SourceTable } from './source-table.ts'
import { describe, endOffsets } from './topics.ts'

/** Far less than `offsets.retention.minutes`. */
const RENEW_MS = 3_600_000

/** The progress of one partition at one time. It counts once the mirrors have all that it covers. */
interface Candidate {
  readonly progress: QueueProgress
  /** The topic has the copies of all later deliveries from this offset on. */
  readonly offset: number
  /** The source's end offsets after the outbox was delivered. */
  ends?: readonly (readonly [key: string, offset: number])[]
}

const NO_PROGRESS: QueueProgress = { startOffset: 0, marks: [], outbox: [] }

/** The mirrors whose queue is a mirror too. */
export function mirrorsWithQueue(round: Round): string[] {
  const mirrors = activeMirrors(round)
  return [...mirrors.keys()].filter((topic) => mirrors.has(queueOf(topic)))
}

export class DelayCopier {
  /** What the last round has found of the source's `DELAY_STATE_TOPIC`. */
  state: 'unknown' | 'denied' | 'readable' = 'unknown'
  readonly #states: SourceTable
  /** These two are by the partition key and the id of the queue here. */
  readonly #candidates = new Map<string, Candidate>()
  readonly #committed = new Map<string, { readonly text: string; readonly atMs: number }>()

  constructor(source: Admin) {
    this.#states = new SourceTable(source, DELAY_STATE_TOPIC)
  }

  async copy(round: Round, nowMs: number): Promise<void> {
    const topics = mirrorsWithQueue(round)
    if (topics.length === 0) return
    const theirs = await describe(round.source, [...topics, ...topics.map(queueOf)])
    const before = await endOffsets(round.source, theirs.values())
    const states = await this.#states.read()
    this.state = states === 'denied' ? states : 'readable'
    if (states === 'denied') return
    const after = await endOffsets(round.source, theirs.values())
    const { partitions } = await readStatus(round.target)
    const isHere = ([key, end]: readonly [string, number]): boolean => {
      const status = partitions.get(key)
      return status?.state === 'mirroring' && status.endOffset >= end
    }
    const commits = new Map<string, NewOffset & { text: string }>()
    for (const topic of topics) {
      const queue = theirs.get(queueOf(topic))
      const queueId = round.mirrors.get(queueOf(topic))?.topicId ?? ''
      for (const partition of queue?.partitions.keys() ?? []) {
        const keys = [topic, queueOf(topic)].map((name) => partitionKey(name, partition))
        const [key = ''] = keys
        const stored = states.get(`${queue?.topicId}/${partition}`) ?? undefined
        const progress: QueueProgress = stored === undefined ? NO_PROGRESS : JSON.parse(stored)
        const id = `${key} ${queueId}`
        // A source without progress may be a standby itself, whose topic has deliveries.
        const offset = stored === undefined ? 0 : (before.get(key) ?? 0)
        const candidate = this.#candidates.get(id) ?? { progress, offset }
        if (new Set(candidate.progress.outbox).isDisjointFrom(new Set(progress.outbox)))
          candidate.ends ??= keys.map((place) => [place, after.get(place) ?? 0])
        this.#candidates.set(id, candidate)
        if (candidate.ends?.every(isHere) === true) {
          this.#candidates.delete(id)
          const { startOffset, marks } = candidate.progress
          const text = JSON.stringify([candidate.offset, startOffset, marks])
          const last = this.#committed.get(id)
          if (last?.text === text && nowMs - last.atMs < RENEW_MS) continue
          const metadata = JSON.stringify({
            queueId,
            startOffset,
            marks,
            atMs: nowMs,
          } satisfies Handover)
          commits.set(id, { topic, partition, offset: candidate.offset, metadata, text })
        } else if (stored !== undefined && !this.#committed.has(id)) {
          const text = `The progress of delayed delivery to ${topic} has not been copied yet.`
          round.lose({ kind: 'delays', topic, text, isTemporary: true })
        }
      }
    }
    if (commits.size === 0) return
    await round.confirm()
    const offsets = Array.from(commits.values(), ({ text: _text, ...offset }) => offset)
    ;(await round.target.alterConsumerGroupOffsets(DELAY_HANDOVER_GROUP, offsets)).all()
    for (const [id, { text }] of commits) this.#committed.set(id, { text, atMs: nowMs })
  }
}
