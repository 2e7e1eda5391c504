import type { Consumer } from '@samsa/client'
import { partitionName, present } from '@samsa/stdx'

import type { RecordQueue } from '../task/record-queue.ts'
import type { StreamTask } from '../task/stream-task.ts'
import { TaskInput } from '../task/task-input.ts'
import type { InputWait } from '../task/task-input.ts'
import type { TaskScope } from '../task/task-scope.ts'
import type { Flow } from './flow.ts'
import { isRecent, ownPart, patienceMs, sourcePart, Watermark } from './idleness.ts'
import type { Lane } from './lanes.ts'
import { Marks } from './marks.ts'
import { ENDED, NO_PROGRESS, slower } from './progress.ts'
import type { OutputProgress, Progress } from './progress.ts'
import type { Stage } from './stages.ts'
import { UNKNOWN_WRITER } from './stamp.ts'
import type { SurveyResult, Writers } from './survey.ts'

/** The inputs of a stage. */
interface Group {
  readonly stage: Stage
  readonly watermark: Watermark
  readonly inputs: Input[]
  /** By rank. */
  readonly feeds: Feed[]
  wait: { readonly feed: Feed; readonly sinceMs: number } | undefined
}

interface Input {
  readonly group: Group
  readonly queue: RecordQueue
  /** Among equal times the lower rank goes first, so a record finds a row of its own time. */
  readonly rank: number
  readonly isFeedback: boolean
  readonly movesTime: boolean
  readonly waitsForSlowProducers: boolean
  /** End offsets, with the monotonic time at which they were first seen. */
  readonly arrivals: Marks<number>
  /** Results of surveys, until the records before them have been received, and processed. */
  readonly received: Marks<Writers>
  readonly processed: Marks<Writers>
  readonly feeds: Map<number, Feed>
  writers: Writers | undefined
  /** As of the last survey, which may be ahead of `writers`. */
  writerIds: ReadonlySet<number> | undefined
  /** The lane of the records without a stamp. */
  readonly unstamped: Lane | undefined
}

/** Records whose order is kept: an input partition, or one of its lanes. */
interface Feed {
  readonly input: Input
  readonly lane: Lane | undefined
  progress: Progress
  /** The highest time of its records so far, and until when it counts as active after that one. */
  timeMs: number
  activeUntilMs: number
  /** When its next record began to wait for other feeds; Infinity once that has been logged. */
  heldSinceMs: number | undefined
}

/** The metadata of an offset is limited to 4 KiB, and may have an entry for each writer. */
const MOST_WRITERS = 300
const LONG_WAIT_MS = 60_000

type Positions = Pick<Consumer, 'currentPosition' | 'currentLag'>

/**
 * Chooses the record with the lowest partition time, once no feed can bring an earlier one
 * (ADR 0081).
 */
export class MergedInput extends TaskInput {
  readonly #scope: TaskScope
  readonly #consumer: Positions
  readonly #inputs: Input[] = []
  readonly #groups: readonly Group[]
  #monotonicMs = 0

  constructor({ scope, input, subtopology }: StreamTask, flow: Flow, consumer: Positions) {
    super(scope, undefined)
    this.#scope = scope
    this.#consumer = consumer
    this.#groups = flow.stages.of(subtopology).map((stage) => {
      const watermark = new Watermark(scope.config.watermarkIdleMs)
      return { stage, watermark, inputs: [], feeds: [], wait: undefined }
    })
    this.queues.push(...input.queues)
    for (const group of this.#groups)
      for (const queue of this.queues)
        if (group.stage.sources.includes(queue.source)) this.#addInput(group, queue, flow)
  }

  override get isReady(): boolean {
    return this.#inputs.some(({ group, queue }) => group.wait === undefined && queue.size > 0)
  }

  override get lacksInput(): boolean {
    return this.#groups.some(({ wait }) => wait !== undefined)
  }

  override get hasUpstreamLag(): boolean {
    const nowMs = this.#scope.clock.monotonicMs()
    const feeds = this.#groups.flatMap((group) => group.feeds)
    return !feeds.every(({ progress }) => isRecent(progress.completeAtMs, nowMs))
  }

  override get wait(): InputWait | undefined {
    const wait = this.#groups.find((group) => group.wait !== undefined)?.wait
    if (wait === undefined) return undefined
    const { feed, sinceMs } = wait
    const { topic, partition } = feed.progress.slowest ?? feed.input.queue
    return { topic, partition, waitMs: Math.round(this.#scope.clock.monotonicMs() - sinceMs) }
  }

  /** When a survey can confirm the next watermark of each stage, on the monotonic clock. */
  get confirmableAtMs(): number[] {
    return this.#groups.map(({ watermark }) => watermark.confirmableAtMs)
  }

  learn({ endOffsets, writers }: SurveyResult): void {
    for (const input of this.#inputs) {
      const { queue, arrivals, received, processed } = input
      const endOffset = endOffsets.get(queue.key)
      const known = writers.get(queue.topic)
      if (endOffset === undefined || known === undefined) continue
      if (endOffset > arrivals.lastOffset) arrivals.add(endOffset, this.#scope.clock.monotonicMs())
      received.add(endOffset, known)
      processed.add(endOffset, known)
      processed.reach(queue.processedOffset)
      if (known.size !== input.writerIds?.size) this.#expect(input, new Set(known.keys()))
    }
  }

  override refresh(): void {
    this.#monotonicMs = this.#scope.clock.monotonicMs()
    for (const input of this.#inputs) {
      const { queue, arrivals } = input
      const position = this.#consumer.currentPosition(queue) ?? -1
      const endOffset = position + (this.#consumer.currentLag(queue) ?? 0)
      if (endOffset > arrivals.lastOffset) arrivals.add(endOffset, this.#monotonicMs)
      const writers = input.received.reach(position)
      const hasNewLane = (queue.lanes?.byWriter.size ?? 1) > input.feeds.size
      if (writers === input.writers && !hasNewLane) continue
      input.writers = writers
      this.#updateFeeds(input)
    }
  }

  override next(): RecordQueue | undefined {
    for (const group of this.#groups) {
      const queue = this.#nextOf(group)
      if (queue !== undefined) return queue
    }
    return undefined
  }

  /** The time up to which a stage has processed the records of all source partitions, or -1. */
  takeWatermark(stage: Stage): number {
    const group = this.#groups.find((candidate) => candidate.stage === stage)
    const { inputs, watermark } = present(group, 'a stage of this task')
    const parts = new Map<string, OutputProgress>()
    for (const { queue, processed, movesTime } of inputs) {
      const writers = processed.reach(queue.processedOffset)
      if (writers === undefined) return -1
      for (const [writer, progress] of writers) {
        const part =
          writer === UNKNOWN_WRITER ? sourcePart(queue.partitionTimeMs, progress) : progress
        parts.set(`${writer} ${queue.key}`, movesTime ? part : ownPart(-1, progress.completeAtMs))
      }
    }
    return watermark.take(parts, this.#scope.clock.monotonicMs())
  }

  #addInput(group: Group, queue: RecordQueue, flow: Flow): void {
    const input: Input = {
      group,
      queue,
      rank: Number(flow.looksUp(queue.source)),
      isFeedback: flow.stages.feedback.includes(queue.source),
      movesTime: flow.graph.movesTime(queue.source),
      waitsForSlowProducers: flow.waitsForSlowProducers(queue.source),
      arrivals: queue.lanes?.arrivals ?? new Marks(),
      received: new Marks(),
      processed: new Marks(),
      feeds: new Map(),
      writers: undefined,
      writerIds: undefined,
      unstamped: queue.lanes?.of(UNKNOWN_WRITER),
    }
    this.#inputs.push(input)
    group.inputs.push(input)
    this.#updateFeeds(input)
  }

  #expect(input: Input, writerIds: ReadonlySet<number>): void {
    const { lanes, key } = input.queue
    input.writerIds = writerIds
    for (const writer of writerIds) lanes?.of(writer)
    this.#updateFeeds(input)
    if (hasTooManyLanes(input))
      this.#scope.logger?.warn(
        `${key} is not merged by time, because more than ${MOST_WRITERS} tasks write to it. On a backlog its records can be late`,
      )
  }

  #updateFeeds(input: Input): void {
    const { group, queue, writers, feeds } = input
    const { lanes } = queue
    for (const writer of lanes?.byWriter.keys() ?? [UNKNOWN_WRITER]) {
      if (feeds.has(writer)) continue
      const lane = lanes?.of(writer)
      const feed = {
        input,
        lane,
        progress: NO_PROGRESS,
        timeMs: -1,
        activeUntilMs: -Infinity,
        heldSinceMs: undefined,
      }
      feeds.set(writer, feed)
      group.feeds.push(feed)
    }
    group.feeds.sort((one, other) => one.input.rank - other.input.rank)
    for (const [writer, feed] of feeds) {
      if (lanes === undefined) feed.progress = writers?.values().reduce(slower) ?? NO_PROGRESS
      else if (input.writerIds?.has(writer) === false) feed.progress = ENDED
      else feed.progress = writers?.get(writer) ?? NO_PROGRESS
    }
  }

  #nextOf(group: Group): RecordQueue | undefined {
    for (;;) {
      group.wait = undefined
      const queue = this.#choose(group)
      if (queue === undefined || queue.peek() !== undefined) return queue
      if (queue.isWaiting) return undefined
    }
  }

  #choose(group: Group): RecordQueue | undefined {
    // A record that was chosen may have had to wait for its schema, or for asynchronous steps.
    for (const { queue } of group.inputs) if (queue.lanes?.chosen !== undefined) return queue
    let first: Feed | undefined
    let firstMs = Infinity
    for (const feed of group.feeds) {
      const timeMs = headTimeMs(feed)
      if (timeMs >= firstMs) continue
      first = feed
      firstMs = timeMs
    }
    if (first === undefined) return undefined
    const { input, lane } = first
    const { queue } = input
    const sinceMs = lane?.arrivalMs ?? input.arrivals.after(queue.headOffset) ?? this.#monotonicMs
    const partitionMs = lane === undefined ? Math.max(firstMs, queue.partitionTimeMs) : firstMs
    const dueMs = input.isFeedback
      ? -Infinity
      : Math.min(this.#dueMs(firstMs, sinceMs), this.#dueMs(partitionMs, sinceMs))
    // A record without a stamp may belong to any lane, so none may overtake another.
    const keepsOffsetOrder = (input.unstamped?.size ?? 0) > 0 || hasTooManyLanes(input)
    for (const feed of group.feeds) {
      if (keepsOffsetOrder && feed.input === input) continue
      if (!this.#mayBringEarlier(feed, input.rank, firstMs, dueMs)) continue
      feed.input.queue.isAwaited = true
      group.wait = { feed, sinceMs }
      first.heldSinceMs ??= this.#monotonicMs
      if (this.#monotonicMs - first.heldSinceMs >= LONG_WAIT_MS) this.#warnOfWait(first, feed)
      return undefined
    }
    first.heldSinceMs = undefined
    if (firstMs > first.timeMs && input.waitsForSlowProducers) {
      first.timeMs = firstMs
      first.activeUntilMs = dueMs
    }
    if (queue.lanes !== undefined && !keepsOffsetOrder) queue.lanes.chosen = lane
    return queue
  }

  #warnOfWait(held: Feed, { input, progress }: Feed): void {
    held.heldSinceMs = Infinity
    const cause = isRecent(progress.completeAtMs, this.#monotonicMs)
      ? 'which keeps getting earlier records. If those are not a load that will end, give them the time of their change'
      : 'which may have earlier records that are not processed yet'
    this.#scope.logger?.warn(
      `Task ${this.#scope.id} has held a record of ${partitionName(held.input.queue)} back for a minute. ` +
        `It waits for ${partitionName(progress.slowest ?? input.queue)}, ${cause}`,
    )
  }

  /** A record waits for what the source topics had at this time. */
  #dueMs(timeMs: number, arrivalMs: number): number {
    const { nowMs, config } = this.#scope
    const ageMs = nowMs - (this.#monotonicMs - arrivalMs) - timeMs
    return arrivalMs + patienceMs(ageMs, config)
  }

  #mayBringEarlier(feed: Feed, rank: number, timeMs: number, dueMs: number): boolean {
    const { input, lane, progress } = feed
    const { queue } = input
    if (lane === undefined ? queue.head !== undefined : lane.size > 0) return false
    if (queue.isWaiting) return true
    if (input.isFeedback) return this.#consumer.currentLag(queue) !== 0
    const boundMs = lane === undefined ? queue.partitionTimeMs : progress.timeMs
    const isPast = input.rank < rank ? boundMs > timeMs : boundMs >= timeMs
    if (isPast || dueMs === -Infinity) return false
    return progress.completeAtMs < Math.max(dueMs, feed.activeUntilMs)
  }
}

function hasTooManyLanes({ feeds }: Input): boolean {
  return feeds.size > MOST_WRITERS + 1
}

/**
 * A record that is out of order goes by its own time. It then directly follows the later record
 * before it, even if that one was processed early, because it was ahead of the clock.
 */
function headTimeMs({ input: { queue }, lane }: Feed): number {
  if (lane !== undefined) return lane.timeMs
  const head = queue.peek()
  return head === undefined ? Infinity : Math.min(head.timestamp, queue.timeAfter(head.timestamp))
}
