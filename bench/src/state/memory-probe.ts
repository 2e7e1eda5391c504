// Loaded into a node with `--import`. On SIGUSR2 the main thread collects its garbage, and writes
// the bytes that remain inside and outside its heap to a file.
import { renameSync, writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { getHeapSpaceStatistics } from 'node:v8'

/** Machine code and bytecode come and go by the megabyte. The JVM has them outside its heap. */
const CODE_SPACE = /code|trusted/

async function report(): Promise<void> {
  // Array buffers are freed in the background after the collection that finds them.
  for (let round = 0; round < 3; round++) {
    globalThis.gc?.()
    await setTimeout(20)
  }
  let bytes = process.memoryUsage().external
  for (const { space_name: name, space_used_size: usedBytes } of getHeapSpaceStatistics())
    if (!CODE_SPACE.test(name)) bytes += usedBytes
  writeFileSync('live-bytes.tmp', `${bytes}`)
  renameSync('live-bytes.tmp', 'live-bytes')
}

process.on('SIGUSR2', () => void report())
