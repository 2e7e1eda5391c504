import { LimitError } from './sql-error.ts'
import type { Row, Value } from './types/value.ts'

const SCALAR_BYTES = 8
/** What a string, a list or a decimal takes besides its content. */
const OBJECT_BYTES = 32

let maxRowBytes = 16 * 1024 * 1024

/** Changes the limit for all queries of this thread. */
export function setRowLimit(bytes: number): void {
  maxRowBytes = bytes
}

/**
 * Estimates the memory of a row or a value. It stops counting beyond `most`, since a small value
 * can contain the same list any number of times.
 */
export function sizeInMemory(value: Value, most = maxRowBytes): number {
  if (typeof value === 'string') return OBJECT_BYTES + value.length
  if (value === null || typeof value !== 'object') return SCALAR_BYTES
  return sizeOfObject(value, most)
}

/** It is apart so that V8 inlines the cases of most columns. */
function sizeOfObject(value: Value & object, most: number): number {
  if (value instanceof Uint8Array) return OBJECT_BYTES + value.length
  let bytes = OBJECT_BYTES
  if (!(Symbol.iterator in value)) return bytes
  // The items of a Map are pairs.
  for (const item of value) {
    bytes += sizeInMemory(item, most - bytes)
    if (bytes > most) break
  }
  return bytes
}

/** Throws a LimitError if a row may not have this size. */
export function checkRowSize(bytes: number): void {
  if (bytes <= maxRowBytes) return
  throw new LimitError(`The query makes a row or a value of more than ${maxRowBytes} bytes.`, {
    suggestion: 'Use fewer or shorter values. A server has the setting max.row.bytes.',
  })
}

/** Returns a function that makes a row, and throws a LimitError as soon as that is too large. */
export function limitedRow(parts: readonly ((row: Row) => Value)[]): (row: Row) => Row {
  return (row) => {
    let bytes = 0
    return parts.map((evaluate) => {
      const value = evaluate(row)
      bytes += sizeInMemory(value)
      checkRowSize(bytes)
      return value
    })
  }
}
