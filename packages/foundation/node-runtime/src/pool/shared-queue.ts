// The memory that the event loop shares with the threads of a pool. The loop writes inputs into
// it, a thread claims the next one, and writes its output over it.

import { asBuffer } from '@samsa/stdx'

/** The most calls that can be in the queue. A power of two. */
export const SLOTS = 256
/** The memory for inputs. Only the pages that were used count. */
export const QUEUE_BYTES = 8 * 1024 * 1024

/** The calls that were submitted, and those that a thread has begun. Both counters wrap around. */
export const SUBMITTED = 0
export const CLAIMED = 1
/** The number of threads that have loaded the job. */
export const READY = 2
/** 1 while a message that announces outputs is on its way to the loop. */
export const IS_ANNOUNCED = 3
/** 1 when the threads must end. */
export const IS_STOPPED = 4
const COUNTERS = 5

/** In `outputLengths`: the call has not finished. */
export const PENDING = -1

export interface SharedQueue {
  readonly counters: Int32Array
  /** For each slot: where its input begins in `bytes`, and its length. */
  readonly starts: Int32Array
  readonly inputLengths: Int32Array
  readonly workMicroseconds: Int32Array
  /** For each slot: the count of numbers in its output. Written last. */
  readonly outputLengths: Int32Array
  /** Two views of the memory for inputs and outputs. */
  readonly bytes: Uint8Array
  readonly numbers: Float64Array
}

export function createSharedQueue(): SharedQueue {
  const integers = (count: number): Int32Array => new Int32Array(new SharedArrayBuffer(4 * count))
  const memory = new SharedArrayBuffer(QUEUE_BYTES)
  return {
    counters: integers(COUNTERS),
    starts: integers(SLOTS),
    inputLengths: integers(SLOTS),
    workMicroseconds: integers(SLOTS),
    outputLengths: integers(SLOTS),
    bytes: new Uint8Array(memory),
    numbers: new Float64Array(memory),
  }
}

/**
 * Copies into or out of shared memory. V8 does `set` and `copy` there with atomic operations, which
 * take seven times as long. `source` must not be empty.
 */
export function copyBytes(source: Uint8Array, target: Uint8Array, start: number): void {
  asBuffer(target).fill(source, start, start + source.length)
}

/** The calls that wait for a thread. */
export function backlog({ counters }: SharedQueue): number {
  return (Atomics.load(counters, SUBMITTED) - Atomics.load(counters, CLAIMED)) | 0
}
