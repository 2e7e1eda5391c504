import type { RecordSlice } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import type { RecordCursor } from '@samsa/protocol'

import { NO_HEADERS } from '../processor/record.ts'
import type { Headers } from '../processor/record.ts'

/** The current record of a cursor. Views of its key and value are only created when they are read. */
export class CursorRecord {
  readonly cursor: RecordCursor
  offset = -1
  timestamp = -1
  headers: Headers = NO_HEADERS

  constructor(cursor: RecordCursor) {
    this.cursor = cursor
  }

  get key(): Buffer | null {
    return this.cursor.key()
  }

  get value(): Buffer | null {
    return this.cursor.value()
  }

  /** Call it after the cursor has moved. */
  load(offset: number, timestamp: number): void {
    this.offset = offset
    this.timestamp = timestamp
    this.headers = this.cursor.headerCount === 0 ? NO_HEADERS : this.#copyHeaders()
  }

  #copyHeaders(): Headers {
    const copies = toolkit
      .readHeaders(this.cursor)
      .map(({ key, value }) => ({ key, value: value && Buffer.from(value) }))
    return toolkit.bindSchemaHeaders(copies, { keyBytes: this.key, valueBytes: this.value })
  }
}

/** The current record of a fetched batch. */
export class FetchedRecord extends CursorRecord {
  readonly slice: RecordSlice

  constructor(slice: RecordSlice) {
    super(slice.cursor())
    this.slice = slice
  }

  /** Returns false at the end of the batch, and if it is malformed. */
  next(): boolean {
    const { slice, cursor } = this
    if (!cursor.next()) return false
    this.load(slice.baseOffset + cursor.offsetDelta, timestampOf(slice, cursor))
    return true
  }
}

export function timestampOf(slice: RecordSlice, cursor: RecordCursor): number {
  return slice.logAppendTime >= 0
    ? slice.logAppendTime
    : slice.baseTimestamp + cursor.timestampDelta
}
