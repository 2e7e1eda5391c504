// Loaded into a node with `--import`. On SIGUSR2 the main thread collects its garbage, and writes
// the bytes that remain inside and outside its heap to a file.
import { renameSync, writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'

async function report(): Promise<void> {
  // Array buffers are freed in the background after the collection that finds them.
  for (let round = 0; round < 3; round++) {
    globalThis.gc?.()
    await setTimeout(20)
  }
  const { heapUsed, external } = process.memoryUsage()
  writeFileSync('live-bytes.tmp', `${heapUsed + external}`)
  renameSync('live-bytes.tmp', 'live-bytes')
}

process.on('SIGUSR2', () => void report())
