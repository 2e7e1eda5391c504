import { threadId } from 'node:worker_threads'

import type { PoolJobFunction } from '@samsa/ports'

/** The first byte of an input that ends the thread, takes a while, or never returns. */
export const EXITS = 255
export const SLEEPS = 254
export const HANGS = 253

const wait = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)

/** Returns the sum of the bytes, its thread, and the calls whose later work has been done. */
export default function createJob(): PoolJobFunction {
  let cleanedUp = 0
  return (input) => {
    setImmediate(() => cleanedUp++)
    if (input[0] === EXITS) process.exit(3)
    if (input[0] === SLEEPS) wait(5)
    if (input[0] === HANGS) wait(Infinity)
    let sum = 0
    for (const byte of input) sum += byte
    return [sum, threadId, cleanedUp]
  }
}
