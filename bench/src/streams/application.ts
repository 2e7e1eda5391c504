#!/usr/bin/env node
// Samsa's side of streams.ts; java/StreamsBench.java is the same program.
import { readFileSync } from 'node:fs'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'

const [row = '', bootstrapServers = '', applicationId = '', stateDir = ''] = process.argv.slice(2)
const total = Number(process.argv[6])
const out = `${applicationId}-out`
const done = Promise.withResolvers<void>()
let [seen, marks] = [0, 0]

/** Prints records, seconds and CPU seconds at the start, the middle and the end. */
function advance(records: number): void {
  seen += records
  if (seen * 2 < total * marks) return
  const { user, system } = process.cpuUsage()
  console.log(`mark ${seen} ${performance.now() / 1e3} ${(user + system) / 1e6}`)
  if (++marks === 3) done.resolve()
}

const builder = new StreamsBuilder()
const counted = (topic: string) => builder.stream(topic).peek(() => advance(1))
const topologies: Record<string, () => unknown> = {
  map: () =>
    counted('restore-s-changelog')
      .mapValues((value) => value.toUpperCase())
      .to(out),
  count: () => counted('events').groupByKey().count().toStream().to(out),
  window: () =>
    counted('events')
      .groupByKey()
      .windowedBy({ sizeMs: 60_000, graceMs: 10_000 })
      .count()
      .toStream()
      .to(out),
  regroup: () =>
    counted('events')
      .selectKey((key) => key.slice(1))
      .repartition()
      .peek(() => advance(1))
      .groupByKey()
      .windowedBy({ sizeMs: 60_000, graceMs: 300_000 })
      .count()
      .toStream()
      .to(out),
  'table-join': () =>
    counted('events')
      .join(builder.table('users'), (a, b) => a + b)
      .to(out),
  'stream-join': () =>
    counted('left')
      .join(counted('right'), (a, b) => a + b, { timeDifferenceMs: 10_000 })
      .to(out),
  restore: () => builder.table('empty', { store: 's' }),
}
topologies[row]?.()

const streams = new KafkaStreams(builder.build(), {
  bootstrapServers,
  applicationId,
  stateDir,
  'producer.batch.size': 65_536,
})
const restoredOf = new Map<number, number>()
if (row === 'restore')
  streams.setGlobalStateRestoreListener(({ partition, restored }) => {
    advance(restored - (restoredOf.get(partition) ?? 0))
    restoredOf.set(partition, restored)
  })
await streams.start()
await Promise.race([done.promise, streams.stopped()])
console.log(readFileSync('/proc/self/status', 'utf8'))
await streams.close()
