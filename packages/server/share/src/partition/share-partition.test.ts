import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { errorByCode } from '@samsa/protocol'
import type { StateBatch } from '../state-batches.ts'
import { ACCEPT, areWellFormed, REJECT, RELEASE, RENEW } from './acknowledgements.ts'
import type { AcquiredRange, Demand } from './acquisition.ts'
import { SharePartition } from './share-partition.ts'
import type { DeadLetters, SharePartitionSettings } from './share-partition.ts'

/** A share partition over a log with batches of ten records, and its stored state. */
class Queue {
  log = Array.from({ length: 6 }, (_, at) => ({
    firstOffset: at * 10,
    lastOffset: at * 10 + 9,
    isAborted: false,
  }))
  logStartOffset = 0
  nowMs = 0
  readonly letters: DeadLetters[] = []
  readonly stored = { startOffset: 0, completeCount: 0, batches: [] as StateBatch[] }
  readonly #settings: SharePartitionSettings
  partition: SharePartition

  constructor(settings: Partial<SharePartitionSettings> = {}) {
    this.#settings = {
      maxRecordLocks: 100,
      deliveryCountLimit: 5,
      lockDurationMs: 1000,
      mayRenew: true,
      deadLetterTopic: '',
      ...settings,
    }
    this.partition = this.load()
  }

  load(): SharePartition {
    return (this.partition = new SharePartition(
      this.stored.startOffset,
      this.stored.batches,
      () => this.#settings,
    ))
  }

  store(): void {
    if (!this.partition.hasChanged) return
    const change = this.partition.takeChange()
    Object.assign(this.stored, {
      startOffset: change.startOffset,
      completeCount: change.deliveryCompleteCount,
    })
    this.stored.batches.push(...change.stateBatches)
    this.letters.push(...change.deadLetters)
  }

  acquire(memberId: string, maxRecords: number, more: Partial<Demand> = {}): AcquiredRange[] {
    const demand = { maxRecords, batchSize: 500, isExact: false, ...more }
    const plan = this.partition.plan({ firstOffset: this.logStartOffset, lastOffset: 59 }, demand)
    const indexOf = (offset: number): number =>
      this.log.findIndex(({ lastOffset }) => lastOffset >= offset)
    const acquired =
      plan &&
      this.partition.acquire(
        this.nowMs,
        memberId,
        demand,
        plan.firstOffset,
        this.log.slice(indexOf(plan.firstOffset), indexOf(plan.lastOffset) + 1),
      )
    this.store()
    return acquired ?? []
  }

  fetch(memberId: string, maxRecords: number, more: Partial<Demand> = {}): string {
    return this.acquire(memberId, maxRecords, more)
      .map((range) => `${range.firstOffset}-${range.lastOffset}#${range.deliveryCount}`)
      .join(' ')
  }

  acknowledge(
    memberId: string,
    firstOffset: number,
    lastOffset: number,
    ...acknowledgeTypes: number[]
  ): string {
    const rejection = this.partition.acknowledge(this.nowMs, memberId, [
      { firstOffset, lastOffset, acknowledgeTypes },
    ])
    this.store()
    return errorByCode(rejection?.errorCode ?? 0).name
  }
}

test('a fetch gets whole batches or exactly its limit, and released records first', () => {
  const queue = new Queue()
  assert.equal(queue.fetch('a', 3), '0-9#1')
  assert.equal(queue.fetch('b', 3, { isExact: true }), '10-12#1')
  assert.equal(queue.fetch('b', 20, { batchSize: 10 }), '13-29#1 30-39#1')
  queue.acknowledge('a', 0, 4, ACCEPT, RELEASE, RELEASE, REJECT, RELEASE)
  assert.equal(queue.fetch('c', 1, { isExact: true }), '1-1#2')
  assert.equal(queue.fetch('c', 3), '2-2#2 4-4#2 40-49#1')
  assert.equal(queue.stored.completeCount, 2)
})

test('deliveries run ahead of the start offset by the number of locks only', () => {
  const queue = new Queue({ maxRecordLocks: 20 })
  assert.equal(queue.fetch('a', 500), '0-19#1')
  queue.acknowledge('a', 1, 19, ACCEPT)
  assert.equal(queue.fetch('b', 500), '')
  queue.partition.releaseAll('a')
  assert.equal(queue.fetch('b', 500), '0-0#2')
  queue.acknowledge('b', 0, 0, ACCEPT)
  assert.equal(queue.fetch('b', 500), '20-39#1')
})

test('acknowledgements are applied all or not at all', () => {
  const queue = new Queue({ mayRenew: false })
  assert.equal(queue.acknowledge('a', 0, 0, ACCEPT), 'INVALID_RECORD_STATE')
  queue.fetch('a', 10)
  queue.fetch('b', 10)
  assert.equal(queue.acknowledge('a', 0, 10, ACCEPT), 'INVALID_RECORD_STATE')
  assert.equal(queue.acknowledge('b', 10, 20, ACCEPT), 'INVALID_REQUEST')
  assert.equal(queue.acknowledge('a', 0, 1, ACCEPT, RENEW), 'INVALID_RECORD_STATE')
  assert.deepEqual(queue.stored.batches, [])
  assert.deepEqual(
    [1, 2].map(() => queue.acknowledge('b', 10, 19, ACCEPT)),
    ['NONE', 'INVALID_RECORD_STATE'],
  )
  assert.deepEqual(
    [1, 2].map(() => queue.acknowledge('a', 0, 9, ACCEPT)),
    ['NONE', 'NONE'],
  )
})

test('malformed acknowledgements are recognised', () => {
  const check = (...batches: number[][]): boolean =>
    areWellFormed(
      batches.map(([firstOffset = 0, lastOffset = 0, ...acknowledgeTypes]) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes,
      })),
      false,
    )
  assert.ok(check([0, 5, 0], [6, 7, 1, 3]))
  assert.ok(!check([0, 5, 1], [5, 7, 1]))
  for (const batch of [
    [1, 0, 1],
    [0, 1],
    [0, 2, 1, 1],
    [0, 0, -1],
    [0, 0, RENEW],
  ])
    assert.ok(!check(batch), batch.join())
})

test('a lock ends unless it is renewed', () => {
  const queue = new Queue()
  queue.fetch('a', 10)
  queue.nowMs = 600
  queue.acknowledge('a', 0, 4, RENEW)
  assert.deepEqual(
    [999, 1000].map((nowMs) => queue.partition.expireLocks(nowMs)),
    [1000, 1600],
  )
  assert.equal(queue.fetch('b', 1), '5-9#2')
})

test('records that fail again and again come in smaller groups, and become dead letters that outlive the leader', () => {
  const queue = new Queue({ deadLetterTopic: 'dlq.a' })
  const deliveries = [10, 10, 10, 500, 500, 500].map((maxRecords) => {
    const fetched = queue.fetch('a', maxRecords)
    queue.partition.releaseAll('a')
    return fetched
  })
  assert.deepEqual(deliveries, ['0-9#1', '0-9#2', '0-9#3', '0-4#4', '0-0#5', '1-1#5'])
  const letter = { firstOffset: 0, lastOffset: 0, deliveryCount: 5, isRejected: false }
  queue.load()
  queue.store()
  assert.deepEqual(queue.letters, [letter, letter])
  queue.partition.archive(letter)
  queue.store()
  assert.equal(queue.load().hasChanged, false)
})

test('deleted, compacted and aborted records are passed over', () => {
  const queue = new Queue({ maxRecordLocks: 10 })
  queue.log = queue.log.map((batch, at) => ({ ...batch, isAborted: at === 4 })).toSpliced(1, 2)
  queue.logStartOffset = 5
  assert.equal(queue.fetch('a', 5), '5-9#1')
  queue.acknowledge('a', 0, 9, ACCEPT)
  assert.equal(queue.fetch('a', 10), '30-39#1')
  queue.acknowledge('a', 30, 39, ACCEPT)
  assert.deepEqual(
    [1, 2].map(() => queue.fetch('a', 10)),
    ['', '50-59#1'],
  )
})

test('a record has one holder, is delivered until it is complete, and never again, through changes of the leader', async () => {
  const step = fc.tuple(
    fc.constantFrom('fetch', 'fetch', 'acknowledge', 'acknowledge', 'leave', 'load'),
    fc.constantFrom('a', 'b'),
    fc.nat(25),
  )
  const property = fc.property(fc.array(step, { minLength: 30 }), (steps) => {
    const queue = new Queue({ maxRecordLocks: 25, deliveryCountLimit: 4 })
    const records = Array.from({ length: 60 }, (_, offset) => ({
      offset,
      holder: '',
      count: 0,
      isComplete: false,
    }))
    const fetch = (member: string, number: number): void => {
      for (const { firstOffset, lastOffset, deliveryCount } of queue.acquire(member, number + 1, {
        isExact: number % 2 === 0,
      })) {
        for (const record of records.slice(firstOffset, lastOffset + 1)) {
          assert.ok(
            record.holder === '' && !record.isComplete && deliveryCount === record.count + 1,
          )
          record.holder = member
        }
      }
    }
    const end = (member: string, every: number, type: number, sends = true): void => {
      for (const record of records.filter(
        ({ holder, offset }) => holder === member && offset % every === 0,
      )) {
        if (sends)
          assert.equal(queue.acknowledge(member, record.offset, record.offset, type), 'NONE')
        Object.assign(record, { holder: '', isComplete: ++record.count === 4 || type !== RELEASE })
      }
    }
    for (const [action, member, number] of [...steps, ['load', '', 0] as const]) {
      if (action === 'fetch') fetch(member, number)
      else if (action === 'acknowledge') end(member, 1 + (number % 4), 1 + (number % 3))
      else if (action === 'leave') {
        queue.partition.releaseAll(member)
        end(member, 1, RELEASE, false)
        queue.store()
      } else {
        queue.load()
        for (const record of records) record.holder = ''
      }
    }
    for (const { offset } of records) {
      fetch('a', offset)
      end('a', 1, ACCEPT)
    }
    assert.ok(records.every(({ isComplete }) => isComplete))
  })
  await fc.assert(property, { numRuns: 150 })
})
