import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'

const PROGRAM = `
import { getHeapSpaceStatistics } from 'node:v8'
import { limitYoungGeneration } from '${import.meta.resolve('./v8-flags.ts')}'
async function mibAfterWork() {
  const survivors = []
  for (let round = 0; round < 400; round++) {
    survivors[round % 100] = new Array(8000).fill(round)
    await new Promise(setImmediate)
  }
  return getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size / 2 ** 20
}
const [first, second] = [limitYoungGeneration(), limitYoungGeneration()]
first()
first()
const limited = await mibAfterWork()
second()
console.log(JSON.stringify({ limited, released: await mibAfterWork() }))`

test('the young generation stays small until the last caller releases it', () => {
  const output = execFileSync(process.execPath, ['--input-type=module', '--eval', PROGRAM], {
    encoding: 'utf8',
  })
  const { limited, released } = JSON.parse(output)
  assert.ok(limited <= 8 && released > 8, output)
})

test('the heap limit of a thread can apply although the process has a larger one', () => {
  const program = `
    import { once } from 'node:events'
    import { Worker } from 'node:worker_threads'
    import { honorThreadHeapLimits } from '${import.meta.resolve('./v8-flags.ts')}'
    const resourceLimits = { maxOldGenerationSizeMb: 24, maxYoungGenerationSizeMb: 3 }
    async function limitMb() {
      const worker = new Worker('setInterval(() => {}, 1000)', { eval: true, execArgv: [], resourceLimits })
      await once(worker, 'online')
      const { heap_size_limit } = await worker.getHeapStatistics()
      await worker.terminate()
      return heap_size_limit / 2 ** 20
    }
    const before = await limitMb()
    honorThreadHeapLimits()
    console.log(JSON.stringify([before, await limitMb()]))`
  const flags = ['--max-old-space-size=900', '--input-type=module']
  const output = execFileSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' })
  const [before, after] = JSON.parse(output)
  assert.ok(before >= 900 && after < 32, output)
})

test('a heap that grows by a third after a quiet time needs no full collection', () => {
  const fullCollections = (setUp: string): number => {
    const program = `
      import { GCProfiler } from 'node:v8'
      import { collectLessOften } from '${import.meta.resolve('./v8-flags.ts')}'
      ${setUp}
      globalThis.live = Array.from({ length: 1e6 }, (_, id) => ({ id }))
      gc({ type: 'major', execution: 'sync', flavor: 'last-resort' })
      const profiler = new GCProfiler()
      profiler.start()
      for (let round = 0; round < 60; round++) {
        globalThis.survivor = new Array(32768).fill(round)
        gc({ type: 'minor' })
        await new Promise(setImmediate)
      }
      const full = profiler.stop().statistics.filter(({ gcType }) => gcType !== 'Scavenge')
      console.log(String(full.length))`
    const flags = ['--expose-gc', '--max-semi-space-size=4', '--no-memory-reducer']
    const args = [...flags, '--input-type=module', '--eval', program]
    return Number(execFileSync(process.execPath, args, { encoding: 'utf8' }))
  }
  assert.ok(fullCollections('') > 0)
  assert.equal(fullCollections('collectLessOften()'), 0)
})

test('this V8 knows each flag; it would ignore another one, with a message', () => {
  const known = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' })
  const source = readFileSync(new URL('./v8-flags.ts', import.meta.url), 'utf8')
  const flags = [...source.matchAll(/setFlagsFromString\(.--(?:no-)?([\w-]+)/g)]
  assert.ok(flags.length > 0)
  for (const [, flag] of flags) assert.ok(known.includes(`  --${flag} (`), flag)
})
