import { setImmediate } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'

import type { PoolJobFactory, PoolJobFunction, SystemCodec } from '@samsa/ports'

import { loadIsalCrc32c } from '../native/isal.ts'
import { loadSystemCodec } from '../native/system-codecs.ts'
import {
  CLAIMED,
  copyBytes,
  IS_ANNOUNCED,
  IS_STOPPED,
  READY,
  SLOTS,
  SUBMITTED,
} from './shared-queue.ts'
import type { SharedQueue } from './shared-queue.ts'

/** Addons may leave their clean-up to the thread's event loop, which runs this often. */
const TURN_MS = 5

const { queue, module }: { queue: SharedQueue; module: string } = workerData
const { counters } = queue
/** Native codecs do not take shared memory, so the job gets a copy. */
let scratch = Buffer.allocUnsafeSlow(0)

// Packed, this is CommonJS, which has no `await` at its top level.
void import(module).then((loaded) => serve(loaded.default))

async function serve(createJob: PoolJobFactory): Promise<void> {
  const codecs: (SystemCodec | undefined)[] = []
  const job = createJob({
    loadCrc32c: loadIsalCrc32c,
    loadCodec(name) {
      codecs.push(loadSystemCodec(name))
      return codecs.at(-1)
    },
  })
  Atomics.add(counters, READY, 1)
  let turnEndsMs = 0
  for (;;) {
    if (performance.now() >= turnEndsMs) {
      await setImmediate()
      turnEndsMs = performance.now() + TURN_MS
    }
    const claimed = Atomics.load(counters, CLAIMED)
    const submitted = Atomics.load(counters, SUBMITTED)
    if (Atomics.load(counters, IS_STOPPED) === 1) break
    if (claimed === submitted) {
      Atomics.wait(counters, SUBMITTED, submitted)
    } else if (Atomics.compareExchange(counters, CLAIMED, claimed, claimed + 1) === claimed) {
      run(job, claimed & (SLOTS - 1))
      // One message covers all outputs until the loop has looked.
      if (Atomics.exchange(counters, IS_ANNOUNCED, 1) === 0) parentPort?.postMessage(null)
    }
  }
  for (const codec of codecs) codec?.free?.()
}

function run(job: PoolJobFunction, slot: number): void {
  const startedMs = performance.now()
  const start = queue.starts[slot]!
  const length = queue.inputLengths[slot]!
  if (scratch.length < length) scratch = Buffer.allocUnsafeSlow(2 * length)
  copyBytes(queue.bytes.subarray(start, start + length), scratch, 0)
  const output = job(scratch.subarray(0, length))
  const fits = 8 * output.length <= length
  if (fits) queue.numbers.set(output, start / 8)
  queue.workMicroseconds[slot] = (performance.now() - startedMs) * 1000
  Atomics.store(queue.outputLengths, slot, fits ? output.length : 0)
}
