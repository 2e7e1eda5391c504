import type { TopicImage } from '@samsa/metadata'
import type { Logger } from '@samsa/ports'
import { apis, BatchReader, errorByCode, RecordBatch } from '@samsa/protocol'
import type { FetchResponse } from '@samsa/protocol'
import { exponentialDelayMs } from '@samsa/stdx'
import { decodeEvent, METADATA_TOPIC } from '@samsa/log/tier'
import type { SegmentEvent } from '@samsa/log/tier'
import { code } from '../../base/error-codes.ts'
import { inTurns } from '../../base/in-turns.ts'
import { BrokerCalls, POINTS } from './broker-calls.ts'
import type { TieredSettings } from './settings.ts'
import type { Timers } from './tasks.ts'
import type { TieredDependencies } from './tiered-dependencies.ts'

const MAX_WAIT_MS = 5000
const PARTITION_MAX_BYTES = 256 * 1024
const MAX_RETRY_MS = 2000
/** A change of the leader explains shorter failures. */
const WARN_AFTER_MS = 30_000

export interface ReaderDependencies extends TieredDependencies {
  readonly settings: TieredSettings
  readonly timers: Timers
  readonly logger: Logger
}

export interface ReaderEvents {
  readonly read: (event: SegmentEvent) => void
  /** Called after each response. `hasLoaded`: a partition has become complete with it. */
  readonly advanced: (hasLoaded: boolean) => void
}

/** How far a partition of the metadata topic is read. */
interface Cursor {
  readonly index: number
  /** The next offset; undefined until the leader has reported its first one. */
  position: number | undefined
  /** The end of the partition when reading began. */
  loadedAt: number
}

/**
 * Reads all partitions of `__remote_log_metadata` from their start, and then follows them, with one
 * waiting fetch for each leader.
 */
export class MetadataReader {
  readonly topicId: string
  readonly #dependencies: ReaderDependencies
  readonly #events: ReaderEvents
  readonly #cursors: readonly Cursor[]
  /** The connections for the present leaders. Replacing them ends the loops that use them. */
  #calls: BrokerCalls | undefined

  constructor(dependencies: ReaderDependencies, topic: TopicImage, events: ReaderEvents) {
    this.topicId = topic.id
    this.#dependencies = dependencies
    this.#events = events
    this.#cursors = topic.partitions.map((_, index) => ({
      index,
      position: undefined,
      loadedAt: Infinity,
    }))
  }

  get partitionCount(): number {
    return this.#cursors.length
  }

  /** Whether all events are read that were committed before this reader began. */
  isLoaded(index: number): boolean {
    return this.hasRead(index, (this.#cursors[index]?.loadedAt ?? Infinity) - 1)
  }

  hasRead(index: number, offset: number): boolean {
    return (this.#cursors[index]?.position ?? -Infinity) > offset
  }

  /** Begins again with the leaders of this image of the topic. */
  follow({ partitions }: TopicImage): void {
    const { settings, config } = this.#dependencies
    this.stop()
    const calls = new BrokerCalls(
      this.#dependencies,
      settings.listenerName,
      `__remote_log_metadata_client_${config.static.nodeId}_consumer`,
    )
    this.#calls = calls
    for (const [leaderId, cursors] of Map.groupBy(
      this.#cursors,
      ({ index }) => partitions[index]?.leader ?? -1,
    )) {
      const epochOf = ({ index }: Cursor): number => partitions[index]?.leaderEpoch ?? -1
      // It rejects only when the node stops.
      if (leaderId >= 0) this.#loop({ calls, leaderId, epochOf }, cursors).catch(() => {})
    }
  }

  stop(): void {
    this.#calls?.close()
    this.#calls = undefined
  }

  async #loop(leader: Leader, cursors: readonly Cursor[]): Promise<void> {
    const { timers, settings, logger } = this.#dependencies
    const backoff = {
      firstMs: settings.retryIntervalMs,
      largestMs: Math.max(settings.retryIntervalMs, MAX_RETRY_MS),
    }
    let failedMs = 0
    let failures = 0
    while (this.#calls === leader.calls) {
      const problem = await this.#poll(leader, cursors).catch((error: Error) => error.message)
      if (problem === undefined) {
        failedMs = failures = 0
        continue
      }
      const delayMs = exponentialDelayMs(failures++, backoff)
      failedMs += delayMs
      if (failedMs >= WARN_AFTER_MS)
        logger.warn(`Cannot read ${METADATA_TOPIC}`, { leaderId: leader.leaderId, reason: problem })
      failedMs %= WARN_AFTER_MS
      await timers.sleep(delayMs)
    }
  }

  /** Returns the name of an error if there is one and nothing was read. */
  async #poll(leader: Leader, cursors: readonly Cursor[]): Promise<string | undefined> {
    const countLoaded = (): number => cursors.filter(({ index }) => this.isLoaded(index)).length
    const loadedBefore = countLoaded()
    let errorCode = await this.#locate(leader, cursors)
    const partitions = cursors.flatMap((cursor) => {
      const asked = {
        partition: cursor.index,
        currentLeaderEpoch: leader.epochOf(cursor),
        partitionMaxBytes: PARTITION_MAX_BYTES,
      }
      return cursor.position === undefined ? [] : [{ ...asked, fetchOffset: cursor.position }]
    })
    const maxWaitMs = loadedBefore === cursors.length ? MAX_WAIT_MS : 0
    const topics = [{ topic: METADATA_TOPIC, topicId: this.topicId, partitions }]
    const api = apis.Fetch
    const response = await leader.calls.send(leader.leaderId, api, {
      maxWaitMs,
      minBytes: 1,
      maxBytes: 4 * PARTITION_MAX_BYTES,
      topics,
    })
    const results = response.responses[0]?.partitions ?? []
    await new Promise<void>((resolve) =>
      inTurns(this.#dependencies, this.#take(leader, results), resolve),
    )
    this.#events.advanced(countLoaded() > loadedBefore)
    if (results.some(({ records }) => (records?.length ?? 0) > 0)) return undefined
    errorCode ||=
      response.errorCode || (results.find((result) => result.errorCode !== 0)?.errorCode ?? 0)
    if (errorCode !== 0) return errorByCode(errorCode).name
    return countLoaded() < cursors.length ? 'the leader does not return all records' : undefined
  }

  /**
   * Finds both ends of the partitions without a position. A new leader rejects a consumer's request
   * until its high watermark is current (KIP-207).
   */
  async #locate({ calls, leaderId, epochOf }: Leader, cursors: readonly Cursor[]): Promise<number> {
    const lost = cursors.filter(({ position }) => position === undefined)
    if (lost.length === 0) return 0
    const asked = lost.map((cursor) => ({
      partitionIndex: cursor.index,
      currentLeaderEpoch: epochOf(cursor),
    }))
    const starts = await calls.listOffsets(leaderId, -1, METADATA_TOPIC, asked, POINTS.earliest)
    const ends = await calls.listOffsets(leaderId, -1, METADATA_TOPIC, asked, POINTS.latest)
    for (const cursor of this.#calls === calls ? lost : []) {
      const [start, end] = [starts, ends].map((results) =>
        results.find(({ partitionIndex }) => partitionIndex === cursor.index),
      )
      if (start?.errorCode !== 0 || end?.errorCode !== 0) continue
      cursor.position = start.offset
      cursor.loadedAt = end.offset
    }
    return [...starts, ...ends].find(({ errorCode }) => errorCode !== 0)?.errorCode ?? 0
  }

  *#take(
    { calls }: Leader,
    results: FetchResponse['responses'][number]['partitions'],
  ): Generator<void, void> {
    for (const { partitionIndex, errorCode, records } of results) {
      const cursor = this.#cursors[partitionIndex]
      if (cursor === undefined || this.#calls !== calls) return
      // Events can be applied again: they lead to the same state.
      if (errorCode === code.OFFSET_OUT_OF_RANGE) cursor.position = undefined
      const batches = new BatchReader(records ?? new Uint8Array())
      for (
        let found = batches.next();
        found !== undefined && this.#calls === calls;
        found = batches.next()
      ) {
        const batch = new RecordBatch(found.buffer, found.start)
        this.#apply(batch, cursor)
        cursor.position = batch.lastOffset + 1
        yield
      }
    }
  }

  /**
   * Any client that may write to the topic can put anything there. That must not stop the reading.
   */
  #apply(batch: RecordBatch, { index: partition }: Cursor): void {
    const skipping = (offset: number, read: () => void): void => {
      try {
        read()
      } catch (error) {
        this.#dependencies.logger.error(`Skipping a malformed record of ${METADATA_TOPIC}`, {
          partition,
          offset,
          reason: String(error),
        })
      }
    }
    const take = (value: Uint8Array | null): void => {
      const event = decodeEvent(value ?? new Uint8Array())
      if (event !== undefined) this.#events.read(event)
    }
    skipping(batch.baseOffset, () => {
      if (!batch.isControlBatch)
        for (const { offset, value } of batch.records()) skipping(offset, () => take(value))
    })
  }
}

interface Leader {
  readonly calls: BrokerCalls
  readonly leaderId: number
  readonly epochOf: (cursor: Cursor) => number
}
