import { KafkaClientError, offsetsFor } from '@samsa/client'
import type { Cluster, OffsetPosition, TopicMetadata } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import type { Grant } from '../access/session.ts'
import type { Context } from '../context.ts'
import { toHttpError } from '../errors.ts'
import { freshTopic } from '../fresh-topic.ts'
import { usesSchemas } from '../records/formats.ts'
import type { Waiting } from './backlog.ts'
import type { Page } from './shared-fetches.ts'
import type { Encoding, StreamEvent } from './shared-writes.ts'
import { printPosition } from './stream-request.ts'
import type { StreamRequest } from './stream-request.ts'

interface Arrival {
  readonly partitions: readonly number[]
  readonly page?: Page
  readonly error?: unknown
}

const RETRY_MS = 250

/**
 * Reads a topic or a partition for one client. It has at most one page of each broker, and only
 * fetches the next when the client has taken the last, so the log is the buffer of a slow client.
 */
export class Subscription {
  readonly #context: Context
  readonly #grant: Grant
  readonly #request: StreamRequest
  readonly #cluster: Cluster
  readonly #stop = new AbortController()
  readonly #releases: (() => void)[] = []
  /** By partition. */
  readonly #nextOffsets = new Map<number, number>()
  /** The partitions whose page is on its way, or not sent yet. */
  readonly #busy = new Set<number>()
  readonly #arrivals: Arrival[] = []
  #wake: (() => void) | undefined
  #topicId: string | undefined

  /** It counts against the limits until `close`. Throws an HttpError. */
  constructor(context: Context, grant: Grant, request: StreamRequest) {
    const { owner, clients } = grant.session
    this.#context = context
    this.#grant = grant
    this.#request = request
    this.#cluster = clients.cluster
    grant.check('Read', request.topic)
    const uncount =
      context.streams.take(owner) ??
      rejectWith(429, 'Too many streams are open (max.streams, max.streams.per.user)')
    this.#releases.push(
      uncount,
      grant.lease.hold((reason) => this.close(reason)),
    )
  }

  get position(): string {
    return printPosition(this.#request, this.#nextOffsets)
  }

  /** Finds the first offsets. If it rejects, the subscription is closed. */
  async open(): Promise<void> {
    const { topic, partition, from, resume, formats } = this.#request
    try {
      if (usesSchemas(formats)) await this.#grant.session.clients.schemas()
      const named = Math.max(partition ?? 0, ...(resume?.keys() ?? []))
      const { partitions, topicId } = await freshTopic(this.#cluster, topic)
      if (named >= partitions.length)
        rejectWith(404, `The topic ${topic} has no partition ${named}`)
      this.#topicId = topicId
      const wanted = partition === undefined ? [...partitions.keys()] : [partition]
      // A partition that the position does not name was added later.
      const unknown = wanted.filter((topicPartition) => resume?.has(topicPartition) !== true)
      const found = await this.#offsetsAt(unknown, resume === undefined ? from : 'earliest')
      for (const topicPartition of wanted)
        this.#nextOffsets.set(
          topicPartition,
          resume?.get(topicPartition) ?? found.get(topicPartition) ?? 0,
        )
    } catch (error) {
      this.close()
      throw error
    }
  }

  /**
   * Each buffer is one write. Ends after `close()`, and throws an HttpError for every other end.
   * `disconnect` is called if it holds too much.
   */
  async *writes(encoding: Encoding, disconnect: () => void): AsyncGenerator<Buffer, void> {
    const { signal } = this.#stop
    const { clock, backlog } = this.#context
    const heldBytes = (): number =>
      this.#arrivals.reduce((sum, { page }) => sum + (page?.held.bytes ?? 0), 0)
    const waiting: Waiting = { sinceMs: 0, heldBytes, disconnect }
    this.#releases.push(() => backlog.waiting.delete(waiting))
    try {
      while (!signal.aborted) {
        this.#grant.check('Read', this.#request.topic)
        await this.#fetchIdlePartitions()
        if (this.#arrivals.length === 0 && !signal.aborted)
          await new Promise<void>((wake) => (this.#wake = wake))
        const [arrival] = this.#arrivals
        if (arrival === undefined) continue
        waiting.sinceMs = clock.monotonicMs()
        if (!signal.aborted) backlog.waiting.add(waiting)
        if (arrival.page === undefined) yield encoding.encode(await this.#skipDeleted(arrival))
        else yield* this.#pageWrites(arrival.page, encoding, waiting)
        backlog.waiting.delete(waiting)
        this.#arrivals.shift()
        for (const partition of arrival.partitions) this.#busy.delete(partition)
      }
      signal.throwIfAborted()
    } catch (error) {
      if (signal.reason !== 'closed') throw toHttpError(signal.reason ?? error)
    } finally {
      this.close()
    }
  }

  close(reason: unknown = 'closed'): void {
    this.#stop.abort(reason)
    this.#wake?.()
    for (const release of this.#releases.splice(0)) release()
  }

  async #fetchIdlePartitions(): Promise<void> {
    const { partitions, topicId } =
      this.#cluster.known(this.#request.topic) ?? (await this.#metadata())
    if (topicId !== this.#topicId)
      rejectWith(404, `The topic ${this.#request.topic} was deleted and created again`)
    if (this.#request.partition === undefined)
      for (
        let partitionCount = this.#nextOffsets.size;
        partitionCount < partitions.length;
        partitionCount++
      )
        this.#nextOffsets.set(partitionCount, 0)
    const idle = [...this.#nextOffsets].filter(([partition]) => !this.#busy.has(partition))
    for (const offsets of Map.groupBy(
      idle,
      ([partition]) => partitions[partition]?.leaderId,
    ).values()) {
      const asked = offsets.map(([partition]) => partition)
      const arrived = (outcome: Omit<Arrival, 'partitions'>): void => {
        this.#arrivals.push({ partitions: asked, ...outcome })
        this.#wake?.()
      }
      for (const partition of asked) this.#busy.add(partition)
      this.#grant.session.clients.fetches
        .fetch(this.#request, offsets, this.#context.newMasks)
        .then(
          (page) => arrived({ page }),
          (error: unknown) => arrived({ error }),
        )
    }
  }

  /** A stream outlasts a cluster that does not respond. */
  #metadata(): Promise<TopicMetadata> {
    const policy: RetryPolicy = {
      isRetriable: (error) => toHttpError(error).status >= 500,
      backoff: () => RETRY_MS,
      signal: this.#stop.signal,
    }
    return retry(this.#cluster.world, policy, () => this.#cluster.topic(this.#request.topic))
  }

  async *#pageWrites(page: Page, encoding: Encoding, waiting: Waiting): AsyncGenerator<Buffer> {
    const { clock, quotas, writes } = this.#context
    const reader = { request: this.#request, encoding, nextOffsets: this.#nextOffsets }
    for (let slice = await page.next(); slice !== undefined; slice = await page.next()) {
      page.next = slice.next
      await quotas.admit(
        this.#grant.session.user,
        'consumer_byte_rate',
        slice.bytes,
        this.#stop.signal,
      )
      for (let sent = 0; sent < slice.records.length;) {
        this.#stop.signal.throwIfAborted()
        this.#grant.check('Read', this.#request.topic)
        const { bytes, recordCount, nextOffsets } = writes.at(slice, sent, reader)
        for (const [partition, offset] of nextOffsets) this.#nextOffsets.set(partition, offset)
        sent += recordCount
        this.#context.totals.sent += recordCount
        yield bytes
        waiting.sinceMs = clock.monotonicMs()
      }
    }
    for (const [partition, offset] of page.nextOffsets) this.#nextOffsets.set(partition, offset)
  }

  /**
   * Reports the offsets that retention has deleted before the client read them, and continues
   * behind them.
   */
  async #skipDeleted({ partitions, error }: Arrival): Promise<StreamEvent[]> {
    if (!KafkaClientError.is(error, 'OFFSET_OUT_OF_RANGE')) throw error
    const gaps: StreamEvent[] = []
    for (const [partition, startOffset] of await this.#offsetsAt(partitions, 'earliest')) {
      const firstOffset = this.#nextOffsets.get(partition) ?? 0
      if (firstOffset >= startOffset) continue
      this.#nextOffsets.set(partition, startOffset)
      const gap = {
        topic: this.#request.topic,
        partition,
        firstOffset,
        lastOffset: startOffset - 1,
      }
      gaps.push({ type: 'gap', position: this.position, json: JSON.stringify(gap) })
    }
    return gaps.length > 0
      ? gaps
      : rejectWith(416, `${error.message}: the position is behind the end of the partition`)
  }

  async #offsetsAt(
    partitions: readonly number[],
    position: OffsetPosition,
  ): Promise<Map<number, number>> {
    const { topic, readCommitted } = this.#request
    const at = (wanted: OffsetPosition): Promise<Map<number, number>> =>
      offsetsFor(this.#cluster, topic, partitions, wanted, readCommitted ? 1 : 0)
    if (typeof position === 'string') return await at(position)
    // The end is read first: a record that arrives in between must not be skipped.
    const ends = await at('latest')
    return new Map(
      [...(await at(position))].map(([partition, offset]) => [
        partition,
        offset < 0 ? (ends.get(partition) ?? 0) : offset,
      ]),
    )
  }
}
