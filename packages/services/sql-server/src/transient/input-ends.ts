import { sleep, unlessAborted } from '@samsa/ports'
import { listSteps, planSources } from '@samsa/streaming-sql'
import type { QueryPlan, Source } from '@samsa/streaming-sql'
import type { RunnerInput } from '@samsa/streams'
import type { Context } from '../context.ts'
import { waitsForWindows } from '../diagnostics.ts'
import { findDelayedTopics, OF_PRODUCERS } from '../persistent/upstream.ts'
import type { Cursor, TopicReader } from './topic-reader.ts'

interface Feed {
  readonly input: RunnerInput
  readonly cursor: Cursor
}

const SHORTEST_INTERVAL_MS = 40
const LONGEST_INTERVAL_MS = 1000

/**
 * Tells a push query up to when its partitions are complete. That a fetch has brought nothing does
 * not show it: the records of another broker may be newer, or an earlier query may be behind.
 */
export class InputEnds {
  readonly #context: Context
  readonly #reader: TopicReader
  readonly #sources: readonly Source[]
  readonly #feeds: readonly Feed[]
  readonly #closesWindows: boolean
  /** It grows while an earlier query is behind. */
  #intervalMs = SHORTEST_INTERVAL_MS
  #checkedAtMs = -Infinity

  constructor(context: Context, plan: QueryPlan, reader: TopicReader, feeds: readonly Feed[]) {
    const dependsOnTime = listSteps(plan.step).some(
      (step) => step.kind === 'join' || (step.kind === 'aggregate' && step.window !== undefined),
    )
    const hasDelayedSource = findDelayedTopics(context.commands.state.catalog, { plan }).length > 0
    this.#context = context
    this.#sources = planSources(plan)
    this.#reader = reader
    this.#feeds = dependsOnTime ? feeds : []
    this.#closesWindows = dependsOnTime && (waitsForWindows(plan) || hasDelayedSource)
    for (const { input, cursor } of this.#feeds)
      input.noteEnd(cursor.range.end, { ...OF_PRODUCERS, completeAtMs: -Infinity })
  }

  /** Whether open windows need a check although no record waits. */
  get isDue(): boolean {
    const sinceMs = this.#context.world.clock.monotonicMs() - this.#checkedAtMs
    return this.#closesWindows && sinceMs >= LONGEST_INTERVAL_MS
  }

  async check(signal: AbortSignal): Promise<void> {
    const { world, queries } = this.#context
    const delayMs = this.#checkedAtMs + this.#intervalMs - world.clock.monotonicMs()
    if (delayMs > 0) await sleep(world.clock, delayMs, signal)
    const startedAtMs = world.clock.monotonicMs()
    const checkTopic = async (source: Source): Promise<number> => {
      const { topic } = source
      const feeds = this.#feeds.filter(({ cursor }) => cursor.topic === topic)
      const written = await unlessAborted(queries.progressOf(source), signal)
      const cursors = feeds.map(({ cursor }) => cursor)
      // The offsets of a transaction can be visible before its records.
      await this.#reader.findEnds(topic, cursors, { withOpenTransactions: written !== undefined })
      const completeAtMs = Math.min(startedAtMs, written?.completeAtMs ?? Infinity)
      for (const { input, cursor } of feeds)
        input.noteEnd(cursor.knownEnd, { ...(written ?? OF_PRODUCERS), completeAtMs })
      return startedAtMs - completeAtMs
    }
    const lagMs = Math.max(...(await Promise.all(this.#sources.map(checkTopic))))
    this.#intervalMs =
      lagMs > LONGEST_INTERVAL_MS
        ? Math.min(1.5 * this.#intervalMs, LONGEST_INTERVAL_MS)
        : SHORTEST_INTERVAL_MS
    this.#checkedAtMs = world.clock.monotonicMs()
  }
}
