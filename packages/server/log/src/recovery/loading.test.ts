import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'
import { ManualClock, manualCompute } from '../../test/log-world.ts'
import { sizedBatchAt } from '../../test/placed-batches.ts'
import { loadNow, runLoading, scan } from './loading.ts'
import type { Loading } from './loading.ts'
import type { ScanInput } from './recovery-scan.ts'

const SHORT_BYTES = 64 * 1024

function inputOf(path: string, end: number): ScanInput {
  return { path, position: 0, end, baseOffset: 0, nextOffset: 0, budgetBytes: end }
}

function diskWith(sizeBytes: number): MemoryDisk {
  const disk = new MemoryDisk()
  disk.writeFile('/log', sizedBatchAt(0, sizeBytes))
  return disk
}

const RUNS: Record<string, (disk: MemoryDisk, loading: Loading<void>) => void> = {
  'at once': loadNow,
  'in turns': (disk, loading) => {
    const clock = new ManualClock()
    let ends = 0
    const compute = manualCompute(clock, () => disk)
    runLoading(clock, compute, loading, () => void ends++)
    assert.equal(ends, 0)
    clock.advance(0)
    assert.equal(ends, 1)
  },
}

for (const [name, run] of Object.entries(RUNS)) {
  test(`a loading that runs ${name} gets the result of each scan, or its disk error`, () => {
    for (const sizeBytes of [100, SHORT_BYTES + 1]) {
      const disk = diskWith(sizeBytes)
      const results: unknown[] = []
      function* loading(): Loading<void> {
        for (const path of ['/missing', '/log']) {
          try {
            results.push((yield* scan(disk, inputOf(path, sizeBytes))).position)
          } catch (error) {
            results.push(error instanceof DiskError && `${error.code} ${error.path}`)
          }
          yield undefined
        }
      }
      run(disk, loading())
      assert.deepEqual(results, ['ENOENT /missing', sizeBytes])
    }
  })
}

test('only a scan of more than 64 KiB goes to a worker', () => {
  const isDoneAtOnce = (sizeBytes: number): boolean | undefined =>
    scan(diskWith(sizeBytes), inputOf('/log', sizeBytes)).next().done
  assert.deepEqual([SHORT_BYTES, SHORT_BYTES + 1].map(isDoneAtOnce), [true, false])
})

test('a loading that is stopped does not continue with the result of its scan', () => {
  const [clock, disk] = [new ManualClock(), diskWith(100)]
  function* loading(): Loading<void> {
    yield inputOf('/log', 100)
    assert.fail('it has continued')
  }
  const compute = manualCompute(clock, () => disk)
  const stop = runLoading(clock, compute, loading(), assert.fail)
  clock.advanceOne()
  assert.equal(clock.waiting, 1)
  stop()
  clock.advance(0)
})
