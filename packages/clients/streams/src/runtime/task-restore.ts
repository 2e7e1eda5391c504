import { OffsetOutOfRangeError } from '@samsa/client'
import type { RecordSlice, TopicPartition } from '@samsa/client'
import { confirmLeaders } from '@samsa/client/toolkit'
import { sleep } from '@samsa/ports'

import { partitionName } from '@samsa/stdx'
import { describeExisting } from '../group/topic-setup.ts'
import { hasExpiringChangelog } from '../state/changelog-config.ts'
import type { TaskState } from '../state/task-state.ts'
import type { WaitOutOutage } from '../task/outage.ts'
import { parseTaskId } from '../task/task-id.ts'
import type { TaskId } from '../task/task-id.ts'
import type { RestoreEvent } from './events.ts'
import { deleteRetentionMs, missedDeletesError } from './missed-deletes.ts'
import { decodeOffsetMetadata } from './offset-metadata.ts'
import { fill, fillingTask } from './reprocessing.ts'
import type { ThreadContext } from './thread-context.ts'
import { adoptTableTopics, adoptTopics } from './topic-identity.ts'
import type { TopicIdentities } from './topic-identity.ts'

type Changelog = TaskState['changelogs'][number]

/** How often a standby looks up how far it may read an input topic that is its changelog. */
const LIMIT_INTERVAL_MS = 2000

/**
 * Brings the stores of one task up to date: once for an active task, continuously for a standby.
 */
export class TaskRestore {
  /** The last event of each store. */
  readonly progress = new Map<string, RestoreEvent>()
  readonly waitOutOutage: WaitOutOutage
  /** The inputs and the changelogs, as `run` has found them. */
  topics: TopicIdentities = new Map()
  readonly #inputs: readonly TopicPartition[]
  readonly #topicNames: readonly string[]
  readonly #thread: ThreadContext
  readonly #id: TaskId
  readonly #state: TaskState
  readonly #changelogs: readonly Changelog[]
  readonly #signal: AbortSignal
  /** The number of stores that may contain records beyond their offsets. */
  #filling = 0

  constructor(
    thread: ThreadContext,
    id: TaskId,
    state: TaskState,
    inputs: readonly TopicPartition[],
    signal: AbortSignal,
  ) {
    this.#thread = thread
    this.#id = id
    this.#state = state
    this.#inputs = inputs
    this.#changelogs = state.changelogs.filter(
      ({ store, changelogTopic: topic }) =>
        !store.isSourceChangelog || inputs.some((input) => input.topic === topic),
    )
    this.#signal = signal
    this.#topicNames = [
      ...inputs.map((input) => input.topic),
      ...this.#changelogs.map((changelog) => changelog.changelogTopic),
    ]
    this.waitOutOutage = thread.clients.outageWaiter(id, signal)
  }

  /** The number of offsets that are left; Infinity until it is known. */
  get lag(): number {
    if (this.progress.size < this.#changelogs.length) return Infinity
    return this.progress
      .values()
      .reduce((sum, { offset, endOffset }) => sum + endOffset - offset, 0)
  }

  /** The partitions of the changelogs. */
  get places(): TopicPartition[] {
    return this.#changelogs.map((changelog) => this.#place(changelog))
  }

  /** Tells the stores where `places` ended at `timeMs`, by `topic-partition`. */
  noteEnds(endOffsets: ReadonlyMap<string, number>, timeMs: number): void {
    for (const changelog of this.#changelogs) {
      const endOffset = endOffsets.get(partitionName(this.#place(changelog)))
      if (endOffset !== undefined) this.#noteEnd(changelog, endOffset, timeMs)
    }
  }

  /** For a standby, which otherwise only writes checkpoints when it gets records. */
  checkpoint(): void {
    if (this.#filling === 0) this.#state.checkpoint()
  }

  /**
   * Rejects with an OffsetOutOfRangeError or a StaleStateError if the local state does not fit its
   * changelog.
   */
  async run(role: 'active' | 'standby'): Promise<void> {
    const { app, clients } = this.#thread
    const describe = async () => await describeExisting(clients.admin, this.#topicNames)
    this.topics = await clients.persist('describe the topics of a task', describe, this.#signal)
    adoptTopics(this.#state, this.topics)
    adoptTableTopics(this.#state, this.topics)
    const confirm = async () => await confirmLeaders(clients.admin.cluster, this.places)
    if (role === 'active') await clients.persist('look up the leaders', confirm, this.#signal)
    const mayBeAhead =
      !app.config.isExactlyOnce &&
      this.#changelogs.some(({ store }) => hasExpiringChangelog(store.builder.kind))
    if (mayBeAhead)
      await clients.persist('look up the committed time', () => this.#noteCommit(), this.#signal)
    await Promise.all([
      ...this.#changelogs.map(async (changelog) => await this.#restore(changelog, role)),
      mayBeAhead && role === 'standby' ? this.#followCommits() : undefined,
    ])
  }

  /** Tells the stores the stream time from which the task would continue. */
  async #noteCommit(): Promise<void> {
    const offsets = await this.#thread.clients.committed(this.#inputs, false)
    const timesMs = offsets
      .values()
      .map(({ metadata }) => decodeOffsetMetadata(metadata ?? '').partitionTimeMs)
    const timeMs = Math.max(-1, ...timesMs)
    for (const changelog of this.#changelogs) changelog.committedTimeMs = timeMs
  }

  async #followCommits(): Promise<void> {
    const { config, world } = this.#thread.app
    for (;;) {
      await sleep(world.clock, Math.max(LIMIT_INTERVAL_MS, config.commitIntervalMs), this.#signal)
      // With the time of an earlier commit, rows only expire later.
      await this.#noteCommit().catch(() => undefined)
    }
  }

  async #restore(changelog: Changelog, role: 'active' | 'standby'): Promise<void> {
    const { app, reader, listener } = this.#thread
    const place = this.#place(changelog)
    const { builder, isSourceChangelog } = changelog.store
    // A processor that restores the store writes with the store's serdes.
    if (changelog.store.reprocess !== undefined) await this.waitOutOutage(() => changelog.prepare())
    const timeMs = app.world.clock.nowMs()
    const { startOffset, endOffset, isEmptied } = await this.#range(changelog, place)
    await this.#checkAge(changelog, role, endOffset, timeMs)
    // No record will move the offset, and without one the assignor takes the whole log for lag.
    if (isEmptied) changelog.offset ??= endOffset
    let event: RestoreEvent = {
      ...place,
      type: 'start',
      role,
      store: builder.name,
      taskId: this.#id,
      startOffset,
      offset: startOffset,
      endOffset,
      restored: 0,
    }
    const report = (change: Partial<RestoreEvent>): void => {
      this.progress.set(builder.name, (event = { ...event, ...change }))
      listener.restored(event)
    }
    const readTo = async (toOffset: number): Promise<void> => {
      const progress = (offset: number, count: number, lag: number): void => {
        changelog.offset = offset
        this.#state.checkpoint()
        const restored = event.restored + Math.min(count, offset - event.offset)
        report({
          type: 'batch',
          offset,
          endOffset: toOffset === Infinity ? offset + lag : toOffset,
          restored,
        })
      }
      const apply = (slices: readonly RecordSlice[]): void | Promise<void> =>
        this.#apply(changelog, place, slices, toOffset)
      await reader.read(
        { ...place, fromOffset: event.offset, toOffset, apply, progress },
        this.#signal,
      )
    }
    report({})
    try {
      await readTo(role === 'standby' && !isSourceChangelog ? Infinity : endOffset)
      if (role === 'active') return report({ type: 'end' })
      for (;;) {
        await sleep(app.world.clock, LIMIT_INTERVAL_MS, this.#signal)
        await readTo((await this.#range(changelog, place)).endOffset)
      }
    } catch (error) {
      report({ type: 'suspended' })
      throw error
    }
  }

  /** Rejects with a StaleStateError if compaction may have removed tombstones before `toOffset`. */
  async #checkAge(
    changelog: Changelog,
    role: 'active' | 'standby',
    toOffset: number,
    timeMs: number,
  ): Promise<void> {
    const { app, clients } = this.#thread
    const { name, store, offset, caughtUp } = changelog
    const place = this.#place(changelog)
    const key = partitionName(place)
    const lookUp = async () => (await clients.offsets([place], 'latest')).get(key) ?? toOffset
    const endOffset = store.isSourceChangelog
      ? await clients.persist(`look up the end of ${key}`, lookUp, this.#signal)
      : toOffset
    this.#noteEnd(changelog, endOffset, timeMs)
    const behindMs = timeMs - caughtUp.timeMs(place.partition)
    if (offset === undefined || behindMs <= 0) return
    if (behindMs < (await deleteRetentionMs(clients, place.topic, this.#signal))) return
    if (offset < toOffset) throw missedDeletesError([changelog])
    // The store is at the commit. Its rows are the old values for the input that is still to come,
    // which joins and aggregations need, and which compaction may have removed from the topic.
    if (role === 'active')
      app.logger.warn(
        `Store ${name} may keep deleted rows, because the application is behind ${key} by more ` +
          'than delete.retention.ms. To build it again, reset the application with ' +
          'kafka-streams-application-reset and cleanUp()',
        { task: this.#id },
      )
  }

  #noteEnd(changelog: Changelog, endOffset: number, timeMs: number): void {
    const { partition } = this.#place(changelog)
    // After a commit the store is at the offset of its marker.
    const end = { partition, timeMs, endOffset: endOffset - Number(this.#hasMarkers(changelog)) }
    changelog.caughtUp.note(end, changelog.offset)
  }

  #hasMarkers({ store }: Changelog): boolean {
    return this.#thread.app.config.isExactlyOnce && !store.isSourceChangelog
  }

  #place({ changelogTopic }: Changelog): TopicPartition {
    return { topic: changelogTopic, partition: parseTaskId(this.#id).partition }
  }

  /** An input topic is restored up to the committed offset; the task processes the rest. */
  async #range(
    changelog: Changelog,
    place: TopicPartition,
  ): Promise<{ startOffset: number; endOffset: number; isEmptied: boolean }> {
    const { clients } = this.#thread
    const { store, offset } = changelog
    const key = partitionName(place)
    const hasMarkers = this.#hasMarkers(changelog)
    const start = async (): Promise<number | undefined> => {
      if (offset !== undefined && !hasMarkers) return offset
      const first = (await clients.offsets([place], 'earliest')).get(key)
      // After a commit the store is at the offset of its marker, which retention may have removed.
      return offset === undefined || first === offset + 1 ? first : offset
    }
    const lookUp = async (): Promise<(number | undefined)[]> => [
      await start(),
      store.isSourceChangelog
        ? (await clients.committed([place], true)).get(key)?.offset
        : (await clients.offsets([place], 'latest')).get(key),
    ]
    const [startOffset = 0, endOffset = 0] = await clients.persist(
      `look up the offsets of ${key}`,
      lookUp,
      this.#signal,
    )
    if (offset !== undefined && offset > endOffset) throw new OffsetOutOfRangeError(place, offset)
    const isEmptied = endOffset > 0 && startOffset === endOffset
    return { startOffset, endOffset: Math.max(startOffset, endOffset), isEmptied }
  }

  #apply(
    changelog: Changelog,
    place: TopicPartition,
    slices: readonly RecordSlice[],
    toOffset: number,
  ): void | Promise<void> {
    const { reprocess } = changelog.store
    if (reprocess === undefined)
      return slices.forEach((slice) => changelog.restoreSlice(slice, toOffset))
    const task = fillingTask(
      this.#thread.app,
      this.#id,
      this.#state,
      [reprocess],
      this.waitOutOutage,
    )
    this.#filling++
    return fill(
      task,
      place,
      slices.map((slice) => slice.before(toOffset)),
    ).finally(() => {
      this.#filling--
      task.close()
    })
  }
}
