// Loaded into a node with `--import`. Its threads collect the garbage from time to time, and write
// the bytes that remain to a file. With HEAP_PROBE_SNAPSHOTS=10,30 they also write snapshots at the
// tenth and thirtieth time. It is JavaScript, so that no thread has to load the stripper of types.
import { renameSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { getHeapSpaceStatistics, getHeapStatistics, writeHeapSnapshot } from 'node:v8'
import { threadId } from 'node:worker_threads'

const { HEAP_PROBE_DIR, HEAP_PROBE_EVERY_MS, HEAP_PROBE_SNAPSHOTS = '' } = process.env
const isWithoutCode = process.env.HEAP_PROBE_WITHOUT_CODE === '1'
const name = threadId === 0 ? 'main' : `${basename(process.argv[1] ?? '')} ${threadId}`
let times = 0

/** Machine code and bytecode, which HEAP_PROBE_WITHOUT_CODE=1 leaves out. */
function compiledBytes() {
  return getHeapSpaceStatistics()
    .filter(({ space_name: space }) => /^(code|trusted)_/.test(space))
    .reduce((sum, { space_used_size: bytes }) => sum + bytes, 0)
}

function measure() {
  globalThis.gc?.()
  const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics()
  const bytes = heapBytes + externalBytes - (isWithoutCode ? compiledBytes() : 0)
  try {
    writeFileSync(`${HEAP_PROBE_DIR}/${threadId}.tmp`, `${bytes} ${name}`)
  } catch (error) {
    // A suite may take the descriptors away, and that must not end the node.
    if (error.code === 'EMFILE') return
    throw error
  }
  renameSync(`${HEAP_PROBE_DIR}/${threadId}.tmp`, `${HEAP_PROBE_DIR}/${threadId}`)
  times++
  if (HEAP_PROBE_SNAPSHOTS.split(',').includes(`${times}`))
    writeHeapSnapshot(`${HEAP_PROBE_DIR}/${threadId}-${times}.heapsnapshot`)
}

// The threads for single jobs come and go. Their memory only counts as resident.
if (!name.includes('compute-worker')) setInterval(measure, Number(HEAP_PROBE_EVERY_MS)).unref()
