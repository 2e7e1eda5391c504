// Finds out how far the tasks of an application have come, wherever they run. It reads the committed
// offsets first and the end offsets after them. So all that a task had written before its commit
// lies before these ends.
import type { CommittedOffset, TopicPartition } from '@samsa/client'
import { partitionName, present } from '@samsa/stdx'

import { layOut } from '../assignment/task-layout.ts'
import { partitionCounts, sourceTopics } from '../group/topic-setup.ts'
import type { Application } from '../runtime/application.ts'
import { decodeOffsetMetadata } from '../runtime/offset-metadata.ts'
import type { ThreadClients } from '../runtime/thread-clients.ts'
import { reads, sourcesOf } from '../task/source-topics.ts'
import type { Flow } from './flow.ts'
import { Marks } from './marks.ts'
import { UNKNOWN_WRITER, writerId } from './stamp.ts'

/** What is known about the records that a writer has yet to write. */
export interface Progress {
  /** None has a lower partition time. */
  readonly timeMs: number
  /** None stems from a record that a source topic had at this time, on the monotonic clock. */
  readonly completeAtMs: number
  /** The time of its slowest source partition; -1 if unknown, and Infinity if all are empty. */
  readonly watermarkMs: number
  /** Whether that is just the time of a source partition, and the writer holds no results. */
  readonly isSource: boolean
  /** The partition that keeps `completeAtMs` back. */
  readonly slowest?: TopicPartition | undefined
}

/** By the id of the writer. */
export type Writers = ReadonlyMap<number, Progress>

export interface SurveyResult {
  /** By `topic-partition`. */
  readonly endOffsets: ReadonlyMap<string, number>
  /** By topic. Their progress holds for a reader that has got to the end offset. */
  readonly writers: ReadonlyMap<string, Writers>
  /** That of the slowest task. */
  readonly completeAtMs: number
}

interface Input extends TopicPartition {
  readonly key: string
  readonly reader: number
  readonly feeds: readonly string[]
  readonly isInternal: boolean
  readonly isOnCycle: boolean
  /** The `completeAtMs` of a reader that has committed an offset. */
  readonly marks: Marks<number>
}

export const NO_PROGRESS: Progress = {
  timeMs: -1,
  completeAtMs: -Infinity,
  watermarkMs: -1,
  isSource: false,
}
export const ENDED: Progress = {
  timeMs: Infinity,
  completeAtMs: Infinity,
  watermarkMs: Infinity,
  isSource: true,
}

export function slower(one: Progress, other: Progress): Progress {
  return {
    timeMs: Math.min(one.timeMs, other.timeMs),
    completeAtMs: Math.min(one.completeAtMs, other.completeAtMs),
    watermarkMs: Math.min(one.watermarkMs, other.watermarkMs),
    isSource: one.isSource && other.isSource,
    slowest: (other.completeAtMs < one.completeAtMs ? other : one).slowest,
  }
}

export class Survey {
  /** Set it when the partitions may have changed. */
  isLayoutStale = true
  readonly #app: Application
  readonly #clients: ThreadClients
  readonly #flow: Flow
  #inputs: readonly Input[] = []

  constructor(app: Application, clients: ThreadClients, flow: Flow) {
    this.#app = app
    this.#clients = clients
    this.#flow = flow
  }

  /** Calls must not overlap. */
  async take(): Promise<SurveyResult> {
    if (this.isLayoutStale) {
      this.isLayoutStale = false
      this.#inputs = await this.#findInputs()
    }
    const clients = this.#clients
    const inputs = this.#inputs
    const [committed, upstream] = await Promise.all([this.#committed(), this.#askUpstream()])
    const atMs = this.#app.world.clock.monotonicMs()
    // The offsets of a transaction can be visible before its records, so the ends of our own topics
    // include open transactions. Those of other producers must not hold anything back.
    const groups = Map.groupBy(inputs, ({ topic, isInternal }) =>
      isInternal || upstream.has(topic) ? 'read_uncommitted' : clients.isolationLevel,
    )
    const ends = await Promise.all(
      [...groups].map(async ([level, group]) => [
        ...(await clients.offsets(group, 'latest', level)),
      ]),
    )
    const writers = new Map<string, Writers>()
    for (const { topic, isInternal } of inputs) {
      if (isInternal) continue
      const completeAtMs = Math.min(atMs, upstream.get(topic) ?? atMs)
      writers.set(topic, new Map([[UNKNOWN_WRITER, { ...ENDED, timeMs: -1, completeAtMs }]]))
    }
    return evaluate(inputs, committed, new Map(ends.flat()), writers)
  }

  async #findInputs(): Promise<Input[]> {
    const { plan } = this.#app
    const { tasks } = layOut(plan, partitionCounts(await sourceTopics(this.#clients.admin, plan)))
    const sources = plan.subtopologies.flatMap(sourcesOf)
    const marks = new Map(this.#inputs.map((input) => [input.key, input.marks]))
    return tasks.flatMap(({ id, inputs }) =>
      inputs.map((input) => {
        const key = partitionName(input)
        const source = present(
          sources.find((candidate) => reads(candidate, input.topic)),
          `the source of ${input.topic}`,
        )
        return {
          ...input,
          key,
          reader: writerId(id),
          feeds: this.#flow.topicsFedBy(source),
          isInternal: source.isInternal === true,
          isOnCycle: this.#flow.isOnCycle(source),
          marks: marks.get(key) ?? new Marks(),
        }
      }),
    )
  }

  /** A partition without an offset counts as unread. */
  async #committed(): Promise<Committed> {
    const committed: Committed = await this.#clients.committed(this.#inputs, false)
    const unread = this.#inputs.filter(({ key }) => !committed.has(key))
    for (const [key, offset] of await this.#clients.offsets(unread, 'earliest'))
      committed.set(key, { offset, metadata: '' })
    return committed
  }

  async #askUpstream(): Promise<Map<string, number>> {
    const topics = new Set(this.#inputs.flatMap((input) => (input.isInternal ? [] : input.topic)))
    const timesMs = new Map<string, number>()
    const ask = async (topic: string): Promise<void> => {
      const timeMs = await this.#app.config.watermarkUpstream?.(topic)
      if (timeMs !== undefined) timesMs.set(topic, timeMs)
    }
    await Promise.all([...topics].map(ask))
    return timesMs
  }
}

type Committed = Map<string, Pick<CommittedOffset, 'offset' | 'metadata'>>

/** `writers` has those of the source topics, and gets those of the repartition topics. */
function evaluate(
  inputs: readonly Input[],
  committed: Committed,
  endOffsets: ReadonlyMap<string, number>,
  writers: Map<string, Writers>,
): SurveyResult {
  const progress = new Map<Input, Progress>()
  const combined = new Map<string, Progress>()
  const ofTopic = (topic: string): Progress => {
    const known = combined.get(topic)
    if (known !== undefined) return known
    const found = new Map(writers.get(topic))
    for (const input of inputs)
      if (input.feeds.includes(topic))
        found.set(input.reader, slower(found.get(input.reader) ?? ENDED, ofReader(input)))
    const slowest = found.values().reduce(slower, ENDED)
    writers.set(topic, found)
    combined.set(topic, slowest)
    return slowest
  }
  const ofReader = (input: Input): Progress => {
    const { key } = input
    const found =
      progress.get(input) ??
      readProgress(
        input,
        ofTopic(input.topic),
        present(committed.get(key), key),
        present(endOffsets.get(key), key),
      )
    progress.set(input, found)
    return found
  }
  const { completeAtMs } = inputs.map(ofReader).reduce(slower, ENDED)
  return { endOffsets, writers, completeAtMs }
}

function readProgress(
  { topic, partition, marks, isInternal, isOnCycle }: Input,
  upstream: Progress,
  { offset, metadata }: Pick<CommittedOffset, 'offset' | 'metadata'>,
  endOffset: number,
): Progress {
  const { partitionTimeMs, merge } = decodeOffsetMetadata(metadata)
  const isUnused = offset >= endOffset && partitionTimeMs < 0 && upstream.watermarkMs === Infinity
  marks.add(endOffset, upstream.completeAtMs)
  return {
    // Feedback is older than the records that were processed while it was on its way.
    timeMs: isOnCycle ? -1 : partitionTimeMs,
    completeAtMs: marks.reach(offset) ?? -Infinity,
    watermarkMs: isUnused ? Infinity : (merge?.watermarkMs ?? -1),
    isSource: !isInternal && merge?.watermarkMs === partitionTimeMs,
    slowest: (offset >= endOffset && upstream.slowest) || { topic, partition },
  }
}
