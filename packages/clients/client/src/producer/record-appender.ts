import type { Cluster } from '../cluster.ts'
import { withoutStaleSchemaHeaders } from '../schema-headers.ts'
import { traceSend, watchesSends } from '../tracing.ts'
import type { Transactions } from '../transaction/transactions.ts'
import type { Delivery } from './delivery.ts'
import type { BatchRecord, OutgoingHeader } from './records/outgoing-record.ts'
import type { ProducerValues } from './producer-settings.ts'
import { checkSize } from './records/record-checks.ts'
import { RecordPlacement } from './record-placement.ts'
import type { RoomQueue } from './batches/room-queue.ts'
import type { Sender } from './sender.ts'
import type { TopicQueues } from './batches/topic-queues.ts'

/** Values that are looked up once for all records that are added in the same turn. */
export interface Turn {
  readonly monotonicMs: number
  readonly isWatched: boolean
  /** Whether several records are sent by one call. */
  readonly isBulk: boolean
}

interface Dependencies {
  readonly cluster: Cluster
  readonly sender: Sender
  readonly room: RoomQueue
  readonly transactions: Transactions | undefined
  readonly bulkBytes: number
}

export const CLOSED = 'The producer is closed'
const NO_HEADERS: readonly OutgoingHeader[] = []

/**
 * The last step of every way to send: adds a serialized record to the open batch of its partition.
 */
export class RecordAppender {
  readonly #dependencies: Dependencies
  readonly #placement: RecordPlacement
  readonly #maxRequestBytes: number
  readonly #hasSpans: boolean
  isClosed = false

  constructor(values: ProducerValues, dependencies: Dependencies) {
    this.#dependencies = dependencies
    this.#placement = new RecordPlacement(values)
    this.#maxRequestBytes = values.maxRequestSize
    this.#hasSpans = values.enableTracing
  }

  turn(topic: TopicQueues, isBulk = false): Turn {
    topic.refresh()
    return {
      monotonicMs: this.#dependencies.cluster.world.clock.monotonicMs(),
      isWatched: watchesSends(),
      isBulk,
    }
  }

  add(
    topic: TopicQueues,
    record: BatchRecord<unknown, unknown>,
    key: Uint8Array | null,
    value: Uint8Array | null,
    timestampMs: number,
    turn: Turn,
    delivery: Delivery,
    headers: readonly OutgoingHeader[] | undefined = record.headers,
  ): void {
    const { cluster, sender, room, transactions, bulkBytes } = this.#dependencies
    if (this.isClosed) throw new Error(CLOSED)
    let sent = headers ?? NO_HEADERS
    if (sent.length > 0) sent = withoutStaleSchemaHeaders(sent, key, value)
    checkSize(key, value, sent, this.#maxRequestBytes)
    const queue = topic.queue(this.#placement.partition(topic, record, key, value))
    transactions?.core.use(queue.key)
    const trace = turn.isWatched
      ? traceSend(topic.name, sent, cluster.clientId, this.#hasSpans)
      : undefined
    if (trace !== undefined) sent = trace.headers
    const receiver = trace === undefined ? delivery : traced(delivery, trace)
    const bytes = queue.add(key, value, sent, timestampMs, turn.monotonicMs, receiver, turn.isBulk)
    if (record.partition === undefined)
      this.#placement.placed(topic, key, bytes, queue, turn.isBulk ? bulkBytes : 0)
    room.take(bytes)
    sender.added(queue)
  }
}

function traced(delivery: Delivery, trace: NonNullable<ReturnType<typeof traceSend>>): Delivery {
  return {
    call: delivery.call,
    settle(error, place) {
      trace.ended(place.partition, place.firstOffset, error)
      delivery.settle(error, place)
    },
  }
}
