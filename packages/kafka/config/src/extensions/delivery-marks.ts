// Which records of a queue have been delivered. They leave in the order of their places, so a few
// marks describe millions of them.

/** The place of a record in the order of delivery. */
export interface Place {
  readonly dueMs: number
  readonly offset: number
}

/** All records below `endOffset` are delivered up to this place. */
export interface Mark extends Place {
  readonly endOffset: number
}

export function comparePlaces(a: Place, b: Place): number {
  return a.dueMs - b.dueMs || a.offset - b.offset
}

export function isDelivered(marks: readonly Mark[], record: Place): boolean {
  return marks.some((mark) => record.offset < mark.endOffset && comparePlaces(record, mark) <= 0)
}

/**
 * Adds a mark, and removes those that it includes. More than one remains while records are overdue
 * that were read after later ones had left.
 */
export function withMark(marks: readonly Mark[], added: Mark): Mark[] {
  return [
    ...marks.filter((mark) => mark.endOffset > added.endOffset || comparePlaces(mark, added) > 0),
    added,
  ]
}

/**
 * The progress of one partition of a queue. `DELAY_STATE_TOPIC` has it as JSON under the key
 * `QUEUE_ID/PARTITION`.
 */
export interface QueueProgress {
  /** The queue is not needed below this offset. */
  readonly startOffset: number
  /** They include the outbox. */
  readonly marks: readonly Mark[]
  /** The offsets of the records that are being delivered, in order. */
  readonly outbox: readonly number[]
}

/**
 * The progress at the source of a link, as the metadata of an offset in `DELAY_HANDOVER_GROUP`. The
 * topic has the copies of all later deliveries from that offset on.
 */
export interface Handover extends Omit<QueueProgress, 'outbox'> {
  /** The topic id of the mirror of the queue. */
  readonly queueId: string
  /** When it was committed. It tells one handover from another. */
  readonly atMs: number
}
