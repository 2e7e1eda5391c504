import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { assignWork } from './assignor.ts'
import type { Member, Plan } from './assignor.ts'
import { workId } from './work.ts'

const tasks = (count: number) => Array.from({ length: count }, (_, task) => workId('c', task))
const fresh = (id: string, url = id): Member => ({ id, url, owned: [] })
const membersAfter = ({ shares }: Plan): Member[] =>
  shares.map(({ member, kept, assigned }) => ({ ...member, owned: [...kept, ...assigned] }))
const round = (count: number, members: readonly Member[], previous?: Plan, nowMs = 0) =>
  assignWork({ nowMs, maxDelayMs: 100, configured: new Set(tasks(count)), members, previous })

test('from any state, work is only assigned when no worker has it, and two rounds balance it', async () => {
  await fc.assert(
    fc.property(
      fc.nat(12),
      fc.array(fc.subarray(tasks(12)), { minLength: 1, maxLength: 5 }),
      (count, owners) => {
        const first = round(
          count,
          owners.map((owned, at) => ({ ...fresh(String(at)), owned })),
        )
        for (const { assigned } of first.shares)
          assert.ok(!assigned.some((id) => owners.flat().includes(id)))
        const second = round(count, membersAfter(first), first)
        const sizes = membersAfter(second).map(({ owned }) => owned.length)
        assert.deepEqual(
          membersAfter(second)
            .flatMap(({ owned }) => owned)
            .sort(),
          tasks(count).sort(),
        )
        assert.ok(Math.max(...sizes) - Math.min(...sizes) <= 1)
      },
    ),
  )
})

test('the work of a missing worker waits for its return or for the deadline', () => {
  const before = round(4, [fresh('a'), fresh('b')])
  const [stayed = fresh(''), left] = membersAfter(before)
  const waiting = round(4, [stayed], before, 10)
  const assignedAt = (nowMs: number, ...others: Member[]) =>
    round(4, [stayed, ...others], waiting, nowMs).shares.map(({ assigned }) => assigned)
  assert.equal(waiting.deadlineMs, 110)
  assert.deepEqual(assignedAt(109, fresh('c')), [[], []])
  assert.deepEqual(assignedAt(20, fresh('b again', 'b')), [[], left?.owned])
  assert.deepEqual(assignedAt(110), [left?.owned])
})
