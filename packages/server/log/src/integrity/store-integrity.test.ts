import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchAt, batchesAt, FIELD, follow, replicaWith } from '../../test/placed-batches.ts'
import { FIRST, FOLDER, Replica } from '../../test/replica.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'

const suspectsOf = ({ suspects }: Replica): number[] =>
  Array.from(suspects, ({ baseOffset }) => baseOffset)

test('a store that does not check its reads has no segments to scan', () => {
  const world = new StoreWorld(['/data'])
  const log = world.create('words', 0, TOPIC_ID)
  append(world, log, 'value')
  log.roll(world.clock.timeMs)
  assert.deepEqual(world.store.integrity.closedSegments(log), [])
})

test('damage that was met before anyone watched is reported to the first watcher only', () => {
  const replica = new Replica()
  replica.close(1)
  replica.volume.corrupt(`${FIRST}.log`, FIELD.checksum)
  const { integrity } = replica.open()
  replica.bytes(0)
  replica.pass(0)
  const heard: string[] = []
  for (const name of ['first', 'second'])
    integrity.watch(({ path }) => void heard.push(`${name} ${path}`))
  assert.deepEqual(heard, [`first ${FIRST}.log`])
})

test('damage in a closed segment does not roll the active one', () => {
  const replica = new Replica().restart()
  replica.volume.corrupt(`${FIRST}.log`, FIELD.checksum)
  replica.bytes(0)
  replica.pass(0)
  assert.deepEqual(replica.store.integrity.closedSegments(replica.log), [replica.segment])
  assert.deepEqual(suspectsOf(replica), [0])
})

test('damage that a truncation removes before its report is forgotten', () => {
  const replica = replicaWith([[batchAt(0)], [batchAt(1)]])
  replica.volume.corrupt(`${FOLDER}/00000000000000000001.log`, FIELD.checksum)
  assert.equal(replica.bytes(1).length, 0)
  replica.log.truncateTo(1)
  // An empty segment is not rolled, so the report needs no disk.
  replica.volume.fault = () => 'EIO'
  replica.clock.advanceOne()
  replica.volume.fault = undefined
  follow(replica.log, [batchAt(1)])
  assert.deepEqual([suspectsOf(replica), replica.bytes(1)], [[], batchAt(1)])
})

test('the damage of a log is that of its segments, from the log start offset on', () => {
  const replica = replicaWith([batchesAt(0, 1), [batchAt(2)], [batchAt(3)]])
  const { log, store } = replica
  for (const segment of store.integrity.closedSegments(log)) {
    replica.volume.corrupt(segment.path, FIELD.checksum)
    replica.wait((done) => segment.examine(done))
  }
  const damaged = (): number[] => store.integrity.damageOf(log).map((range) => range.firstOffset)
  assert.deepEqual(damaged(), [0, 2])
  log.deleteRecordsBefore(1)
  assert.deepEqual(damaged(), [2])
})

test('damage in an active segment that cannot be rolled now is reported by the next read', () => {
  const replica = replicaWith([batchesAt(0)])
  replica.volume.corrupt(`${FIRST}.log`, FIELD.checksum)
  for (const code of ['EMFILE', undefined]) {
    replica.bytes(0)
    replica.volume.fault = (action) => (action === 'open' ? code : undefined)
    replica.pass(0)
    replica.volume.fault = undefined
    assert.deepEqual(suspectsOf(replica), code === undefined ? [0] : [])
  }
})
