import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { after, before, test } from 'node:test'
import { Cluster } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import type { ObjectStore } from '@samsa/ports'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { backUp, restore, verifyBackup } from '../src/index.ts'
import type { BackupOptions, RestoreOptions } from '../src/index.ts'

const KEEPING = { config: { 'log.retention.ms': -1 } }
const world = createNodeWorld()
let source: TestKafka
let target: TestKafka
let clusters: Record<'source' | 'target', Cluster>

before(async () => {
  ;[source, target] = await Promise.all([startKafka(KEEPING), startKafka(KEEPING)])
  const connect = ({ bootstrapServers }: TestKafka): Cluster => new Cluster({ world, bootstrapServers })
  clusters = { source: connect(source), target: connect(target) }
})

after(async () => {
  for (const each of [clusters.source, clusters.target, source, target, world]) await each.close()
})

/** One topic with a store of its own, in memory. */
class Case implements ObjectStore {
  readonly url = 'memory:'
  readonly objects = new Map<string, Uint8Array>()
  readonly topic: string
  putsLeft = Infinity

  constructor(topic: string) {
    this.topic = topic
  }

  async put(key: string, content: Uint8Array): Promise<void> {
    if (this.putsLeft-- <= 0) throw new Error('killed')
    this.objects.set(key, content)
  }
  get = async (key: string) => this.objects.get(key)
  list = async (prefix: string) => this.keys(prefix).map((key) => ({ key, sizeBytes: 0 }))
  delete = async (key: string) => void this.objects.delete(key)
  close(): void {}

  keys(prefix = 'topics/'): string[] {
    return [...this.objects.keys()].filter((key) => key.startsWith(prefix)).sort()
  }

  backUp(options: BackupOptions = {}) {
    return backUp(clusters.source, this, { topics: [this.topic], chunkBytes: 200, ...options })
  }

  restore(options: RestoreOptions = {}) {
    return restore(clusters.target, this, options)
  }

  /** Restores under a new name, and returns the values. */
  async values(name: string, options: RestoreOptions = {}): Promise<string[]> {
    await this.restore({ ...options, names: new Map([[this.topic, name]]) })
    return (await target.records(name)).map(({ value }) => String(value))
  }

  async write(...values: string[]): Promise<void> {
    for (const value of values) await source.produce(this.topic, { partition: 0, value })
  }

  async transaction(id: string, ...values: string[]) {
    const producer = source.client().producer({ transactionalId: `${this.topic}-${id}` })
    await producer.initTransactions()
    producer.beginTransaction()
    for (const value of values) await producer.send({ topic: this.topic, partition: 0, value })
    return producer
  }

  async commit(group: string, offset: number): Promise<void> {
    const offsets = [{ topic: this.topic, partition: 0, offset, metadata: 'note' }]
    ;(await source.client().admin().alterConsumerGroupOffsets(group, offsets)).all()
  }
}

async function newCase(topic: string, options = {}): Promise<Case> {
  await source.createTopic(topic, options)
  return new Case(topic)
}

async function contents(kafka: TestKafka, topic: string): Promise<unknown[]> {
  const records = await kafka.records(topic, { isolation: 'read_committed' })
  return records.map(({ offset: _offset, ...record }) => record)
}

async function ownConfigs(kafka: TestKafka, name: string): Promise<unknown> {
  const entries = (
    await kafka
      .client()
      .admin()
      .describeConfigs([{ type: 'TOPIC', name }])
  ).one(`TOPIC ${name}`)
  return [...entries.values()]
    .filter(({ source: from }) => from === 'DYNAMIC_TOPIC_CONFIG')
    .map((entry) => `${entry.name}=${entry.value}`)
    .sort()
}

/** A time that lies strictly between what was written before and what is written next. */
async function moment(): Promise<number> {
  const pause = (): Promise<void> => new Promise((resolve) => world.clock.after(3, resolve))
  await pause()
  const timeMs = world.clock.nowMs()
  await pause()
  return timeMs
}

test('keys, values, headers, timestamps, partitions and configs come back, with every codec and size of batch', async () => {
  const it = await newCase('all', { partitions: 3, configs: { 'retention.ms': '-1', 'max.message.bytes': '300000' } })
  for (const compressionType of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
    await using producer = source.client().producer({ compressionType })
    for (const [at, bytes] of [0, 10, 200_000, 20, 90_000, 90_000, 90_000, 90_000].entries()) {
      const headers = [
        { key: 'h', value: 'one' },
        { key: 'h', value: null },
      ]
      const value = bytes === 0 ? null : randomBytes(bytes)
      await producer.send({
        topic: 'all',
        partition: at < 2 ? 1 : 0,
        key: at === 1 ? null : `k${at}`,
        value,
        headers,
        timestampMs: 5000 - at,
      })
    }
  }
  await it.backUp({ chunkBytes: 500_000 })
  assert.partialDeepStrictEqual(await it.restore(), { topics: [{ partitions: 3, records: 40, written: 40 }], warnings: [] })
  assert.deepEqual(await target.records('all'), await source.records('all'))
  assert.deepEqual(await ownConfigs(target, 'all'), await ownConfigs(source, 'all'))
})

test('log-append times are kept, and the topic gets its timestamp type afterwards', async () => {
  const it = await newCase('stamped', { configs: { 'message.timestamp.type': 'LogAppendTime' } })
  await it.write('a', 'b')
  await it.backUp()
  await moment()
  await it.restore()
  const times = async (kafka: TestKafka) => (await kafka.records('stamped')).map(({ timestampMs }) => timestampMs)
  assert.deepEqual(await times(target), await times(source))
  assert.deepEqual(await ownConfigs(target, 'stamped'), ['message.timestamp.type=LogAppendTime'])
})

test('aborted and deleted records are left out, and each group continues with the same record', async () => {
  const it = await newCase('gaps')
  await source.produce('gaps', [{ value: 'deleted' }, { value: 'a' }])
  await (await it.transaction('1', 'aborted')).abortTransaction()
  await (await it.transaction('1', 'b', 'c')).commitTransaction()
  await source.produce('gaps', [{ value: 'd' }, { value: 'e' }])
  ;(
    await source
      .client()
      .admin()
      .deleteRecords([{ topic: 'gaps', partition: 0, beforeOffset: 1 }])
  ).all()
  const expected = [0, 0, 1, 1, 1, 2, 3, 3, 4, 5]
  for (const offset of expected.keys()) await it.commit(`at${offset}`, offset)
  ;(
    await source
      .client()
      .admin()
      .alterShareGroupOffsets('queue', [{ topic: 'gaps', partition: 0, offset: 7 }])
  ).all()
  assert.deepEqual((await it.backUp()).warnings, [])
  assert.deepEqual((await it.restore()).failures, [])
  assert.deepEqual(await contents(target, 'gaps'), await contents(source, 'gaps'))
  for (const [old, offset] of expected.entries()) {
    assert.partialDeepStrictEqual(await target.groups.offsets(`at${old}`), [{ offset, metadata: 'note' }])
  }
  const shares = await target.client().admin().listShareGroupOffsets({ queue: null })
  assert.equal(shares.one('queue').one('gaps-0')?.startOffset, 3)
})

test('a run adds only what is new, also after a kill at any object', async () => {
  const it = await newCase('growing')
  await it.write(...'abcdefgh'.split(''))
  do it.putsLeft = 1
  while ((await it.backUp().catch((error: Error) => assert.match(error.message, /killed/))) === undefined)
  it.putsLeft = Infinity
  const first = it.keys()
  await it.write('i')
  assert.equal((await it.backUp()).topics[0]?.records, 1)
  assert.deepEqual(it.keys().slice(0, -1), first)
  assert.deepEqual(await verifyBackup(it), { runs: 2, chunks: 4, records: 9, problems: [] })
  assert.deepEqual(await it.values('growing'), 'abcdefghi'.split(''))
})

test('a point in time has the transactions that were committed by then, and the groups of the run before', async () => {
  const it = await newCase('timed')
  await it.write('a')
  await it.commit('reader', 1)
  const { timeMs: runMs } = await it.backUp()
  const long = await it.transaction('long', 'long1')
  await (await it.transaction('short', 'short')).commitTransaction()
  await it.write(...'bcdefg'.split(''))
  const atMs = await moment()
  await long.send({ topic: 'timed', value: 'long2' })
  await long.commitTransaction()
  await it.write('h')
  await it.commit('reader', 12)
  await it.backUp()
  assert.deepEqual(await it.values('then', { atMs }), ['a', 'short', ...'bcdefg'.split('')])
  assert.partialDeepStrictEqual(await target.groups.offsets('reader'), [{ topic: 'then', offset: 1 }])
  assert.deepEqual(await it.values('now'), ['a', 'long1', 'short', ...'bcdefg'.split(''), 'long2', 'h'])
  assert.deepEqual(await it.values('first', { runMs }), ['a'])
  await assert.rejects(it.values('then'), /then-0 has the records of a restore from another run or time/)
})

test('a backup waits for an open transaction, and restores it only from the run that has its commit', async () => {
  const it = await newCase('open')
  await it.write('a')
  const open = await it.transaction('1', 'half')
  await it.write('b')
  assert.match((await it.backUp({ waitMs: 0 })).warnings.join(), /open-0 is backed up only to offset 1 of 3/)
  // This run has read its end offsets when it saves the first record.
  it.objects.clear()
  let ending: Promise<void> | undefined
  await it.backUp({ onProgress: () => void (ending ??= open.send({ topic: 'open', value: 'rest' }).then(() => open.commitTransaction())) })
  assert.deepEqual(await it.values('open'), ['a', 'b'])
  await it.backUp()
  assert.deepEqual(await it.values('closed'), ['a', 'half', 'b', 'rest'])
})

test('a restore that is interrupted after each batch writes every record once, and moves no group back', async () => {
  const it = await newCase('again', { configs: { 'max.message.bytes': '400' } })
  await it.write(...Array.from({ length: 12 }, (_, at) => `${at}`.padEnd(80)))
  await it.commit('worker', 2)
  await it.backUp()
  const kill = (): never => assert.fail('killed')
  let attempts = 1
  while ((await it.restore({ onProgress: kill }).catch((error: Error) => assert.match(error.message, /killed/))) === undefined) attempts++
  assert.ok(attempts > 3)
  assert.deepEqual(await target.records('again'), await source.records('again'))
  assert.deepEqual(await ownConfigs(target, 'again'), ['max.message.bytes=400'])
  ;(
    await target
      .client()
      .admin()
      .alterConsumerGroupOffsets('worker', [{ topic: 'again', partition: 0, offset: 9 }])
  ).all()
  assert.equal((await it.restore()).topics[0]?.written, 0)
  assert.equal((await target.groups.offsets('worker'))[0]?.offset, 9)
})

test('two restores at once, like a killed one with requests in flight, duplicate nothing', async () => {
  const it = await newCase('twice', { configs: { 'max.message.bytes': '400' } })
  await it.write(...Array.from({ length: 12 }, (_, at) => `${at}`.padEnd(80)))
  await it.backUp()
  await target.createTopic('twice', { configs: { 'max.message.bytes': '400' } })
  await Promise.all([it.restore(), it.restore()])
  assert.deepEqual(await target.records('twice'), await source.records('twice'))
})

test('damaged and missing objects are named, and the next run fills a hole', async () => {
  const it = await newCase('hurt')
  await it.write(...'abcdefgh'.split(''))
  await it.backUp()
  const [first = '', second = ''] = it.keys()
  const bytes = it.objects.get(second) ?? assert.fail()
  it.objects.set(
    second,
    bytes.map((byte, at) => (at === 7 ? byte ^ 1 : byte)),
  )
  assert.match((await verifyBackup(it)).problems.join(), new RegExp(`${second} is damaged`))
  await assert.rejects(it.restore(), /its checksum does not match/)
  it.objects.delete(first)
  it.objects.delete(second)
  await assert.rejects(it.restore(), /lost the object with the records of hurt-0 from offset 0/)
  await it.backUp()
  assert.deepEqual(await it.values('hurt'), 'abcdefgh'.split(''))
})

test('a topic in use and the backup of another cluster are refused, and deleted records are reported', async () => {
  const it = await newCase('used')
  await it.write('a')
  await it.backUp()
  await assert.rejects(restore(clusters.source, it), /used-0 has been written to.*--rename used=NAME/)
  await target.createTopic('used', { partitions: 2 })
  await assert.rejects(it.restore(), /exists with 2 partitions, not 1/)
  await assert.rejects(backUp(clusters.target, it, { topics: ['used'] }), /has the backup of the cluster/)
  await assert.rejects(it.restore({ topics: ['other'] }), /no topic other. It has: used/)
  await it.write('b', 'c')
  ;(
    await source
      .client()
      .admin()
      .deleteRecords([{ topic: 'used', partition: 0, beforeOffset: 2 }])
  ).all()
  assert.match((await it.backUp()).warnings.join(), /offsets 1 to 1 of used-0 were deleted/)
  assert.deepEqual(await it.values('unused'), ['a', 'c'])
})

test('a topic that was deleted and created again has two histories', async () => {
  const it = await newCase('reborn')
  await it.write('old1', 'old2')
  await it.backUp()
  const atMs = await moment()
  await source.deleteTopic('reborn')
  await source.createTopic('reborn')
  await it.write('new')
  await it.backUp()
  assert.deepEqual([await it.values('second'), await it.values('former', { atMs })], [['new'], ['old1', 'old2']])
})

test('without names, the topics of services that the target has already are left alone', async () => {
  const it = await newCase('_schemas')
  await it.write('theirs')
  await it.backUp()
  await target.produce('_schemas', { value: 'ours' })
  assert.partialDeepStrictEqual(await it.restore(), { topics: [], failures: [] })
  assert.match((await it.restore()).warnings.join(), /_schemas was left out/)
  await assert.rejects(it.restore({ topics: ['_schemas'] }), /has been written to/)
})
