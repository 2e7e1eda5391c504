import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

import { StreamsBuilder } from '../dsl/streams-builder.ts'
import { TopologyRunner } from './topology-runner.ts'

/** Runs what `define` builds on the two partitions of `words`. */
async function startRunner(define: (builder: StreamsBuilder) => void) {
  const builder = new StreamsBuilder()
  define(builder)
  const directory = mkdtempDisposableSync(join(tmpdir(), 'runner-'))
  const config = { applicationId: 'runner', stateDir: directory.path, statestoreCacheMaxBytes: 0 }
  const runner = new TopologyRunner(builder.build(), config, new Map([['words', 2]]))
  await runner.start()
  return {
    runner,
    files: () => readdirSync(directory.path),
    /** Adds records such as `key=value@timestamp` as the last ones of a partition. */
    finish(partition: number, ...records: string[]): void {
      const input = runner.inputs[partition] ?? assert.fail()
      for (const [offset, record] of records.entries()) {
        const [key = '', value = '', timestamp] = record.split(/[=@]/)
        const bytes = { key: Buffer.from(key), value: Buffer.from(value) }
        input.add({ ...bytes, offset, timestamp: Number(timestamp), headers: [] })
      }
      input.hasMore = false
      while (runner.step());
    },
    [Symbol.dispose]: () => directory.remove(),
  }
}

test('a runner merges its partitions by time, repartitions, and deletes its stores', async () => {
  const results: string[] = []
  using run = await startRunner((builder) =>
    builder
      .stream('words')
      .groupBy((_key, value) => value)
      .count()
      .toStream()
      .foreach((key, count) => void results.push(`${key}=${count}`)),
  )
  run.finish(0, 'a=x@1', 'a=d@3')
  assert.deepEqual(results, [], 'the other partition may have an older record')
  run.finish(1, 'b=x@2', 'b=d@4')
  assert.deepEqual(results, ['x=1', 'x=2', 'd=1', 'd=2'])
  assert.deepEqual(run.files(), ['runner'])
  run.runner.close()
  assert.deepEqual(run.files(), [])
})

test('each partition of a runner has its own stream time, and counts its late records', async () => {
  const results: string[] = []
  using run = await startRunner((builder) =>
    builder
      .stream('words')
      .groupByKey()
      .windowedBy({ sizeMs: 10, graceMs: 0 })
      .count()
      .toStream()
      .foreach(({ key, start }) => void results.push(`${key}@${start}`)),
  )
  run.finish(0, 'a=@50', 'a=@1')
  run.finish(1)
  run.finish(1, 'b=@2')
  assert.deepEqual(results, ['a@50', 'b@0'])
  const late = run.runner.metrics().filter(({ name }) => name === 'late-records-total')
  assert.deepEqual(
    late.map(({ value }) => value),
    [1, 0],
  )
  run.runner.close()
})
