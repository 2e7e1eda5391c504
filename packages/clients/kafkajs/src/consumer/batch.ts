import type { ConsumerRecord, PartitionRecords, RecordHeader } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import type { Batch, KafkaMessage } from './types.ts'
import type { IHeaders } from '../producer/types.ts'

type NativeRecord = ConsumerRecord<Buffer | null, Buffer | null>

/**
 * The offsets of a batch. `eachMessage` needs no more: messages that are all created at once
 * outlive the young generation, which is slow.
 */
export class BatchOffsets {
  readonly topic: string
  readonly partition: number
  readonly highWatermark: string
  /** The offset after all records of the batch, including transaction markers. */
  readonly nextOffset: number
  readonly #endOffset: number
  readonly #firstOffset: string | null

  constructor(records: PartitionRecords) {
    this.topic = records.topic
    this.partition = records.partition
    this.highWatermark = String(records.endOffset)
    const [first] = records
    this.#firstOffset = first === undefined ? null : String(first.offset)
    this.nextOffset = records.nextOffset
    this.#endOffset = records.endOffset
  }

  isEmpty(): boolean {
    return this.firstOffset() === null
  }

  firstOffset(): string | null {
    return this.#firstOffset
  }

  lastOffset(): string {
    return String(this.nextOffset - 1)
  }

  /** The number of messages after the last one of this batch. */
  offsetLag(): string {
    return String(Math.max(0, this.#endOffset - this.nextOffset))
  }

  /** The number of messages after the first one of this batch. */
  offsetLagLow(): string {
    const first = this.firstOffset()
    return first === null ? '0' : String(Math.max(0, this.#endOffset - 1 - Number(first)))
  }
}

/** The batch that a handler receives: messages of one partition. */
export class KafkaJsBatch extends BatchOffsets implements Batch {
  readonly messages: KafkaMessage[]

  constructor(records: PartitionRecords) {
    super(records)
    this.messages = records.toArray().map(toMessage)
  }

  override firstOffset(): string | null {
    return this.messages[0]?.offset ?? null
  }
}

export function toMessage(record: NativeRecord): KafkaMessage {
  return {
    key: record.key,
    value: record.value,
    timestamp: String(record.timestamp),
    magicByte: 2,
    attributes: 0,
    isControlRecord: false,
    offset: String(record.offset),
    headers: record.headers.length === 0 ? {} : convertHeaders(record),
  }
}

function convertHeaders(record: NativeRecord): IHeaders {
  const copies = record.headers.map(({ key, value }) => ({
    key,
    value: value && Buffer.from(value),
  }))
  return headersByName(toolkit.bindSchemaHeaders(copies, record))
}

/**
 * A header that occurs several times is a list. A header without a value is null, as in kafkajs,
 * although its types do not include null.
 */
export function headersByName(headers: readonly RecordHeader[]): IHeaders {
  const byName = Map.groupBy(headers, ({ key }) => key)
  const entries = Array.from(byName, ([name, given]) => {
    const values = given.map(({ value }) => value)
    return [name, values.length === 1 ? values[0] : values]
  })
  const found: IHeaders = Object.fromEntries(entries)
  return found
}
