// The suites `cdc-postgresql-promotion` and `cdc-postgresql-failover` have real servers.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SourcePosition } from '@samsa/connect'
import { findObstacle, judge, needsProof } from './continuity.ts'
import type { ServerState } from './continuity.ts'
import { parseTimelines } from './history.ts'
import { parsePosition } from './lsn.ts'
import type { Slot } from './slot.ts'

/** Timeline 1 ends at 256, and timeline 3 at 512. */
const timelines = parseTimelines('1\t0/100\tno target\n\n3\t0/200\tbefore 2026-01-01\n', 4)
const slotAt = (confirmedLsn: number, more = {}): Slot =>
  ({ confirmedLsn, isLost: false, isCopy: false, ...more }) as Slot
const server: ServerState = {
  history: { systemId: '7', timelines, endLsn: 1000, serverStart: 'now' },
  isStandby: false,
  version: 180_000,
  isOneOfMany: false,
  newestTimeline: 0,
  slotName: 's',
  slot: slotAt(100),
}
const FIRST = { system_id: '7', timeline: 1, timeline_lsn: 0, server_start: 'then' }

/** The kind of the verdict, and the LSN and timeline at which the log can continue. */
function verdictOn(offset: SourcePosition, change: Partial<ServerState> = {}): string {
  const verdict = judge({ ...server, ...change }, parsePosition(offset))
  const next = 'position' in verdict ? verdict.position : 'fork' in verdict && verdict.fork
  return next ? `${verdict.kind} ${next['lsn']}/${next['timeline']}` : verdict.kind
}

test('an offset has diverged if its last event is after the end of its timeline', () => {
  assert.equal(verdictOn({ ...FIRST, lsn: 256, last_lsn: 255 }), 'continues 256/3')
  assert.equal(verdictOn({ ...FIRST, lsn: 300, last_lsn: 256 }), 'diverged 256/3')
  assert.equal(verdictOn({ ...FIRST, lsn: 300, last_lsn: 256 }, { slot: undefined }), 'diverged')
  const third = { ...FIRST, timeline: 3, timeline_lsn: 256, lsn: 600 }
  assert.equal(verdictOn({ ...third, last_lsn: 400 }), 'continues 401/3')
  assert.equal(verdictOn({ ...third, last_lsn: 550 }), 'diverged 512/4')
})

test('lost WAL without events is read again, unless a snapshot depends on it', () => {
  const idle = { ...FIRST, lsn: 2000, last_lsn: 150 }
  assert.equal(verdictOn(idle), 'continues 151/1')
  assert.equal(verdictOn(idle, { slot: slotAt(200) }), 'continues 200/1')
  assert.equal(verdictOn({ ...idle, read_at: 256 }), 'continues 256/3')
  assert.equal(verdictOn({ ...idle, read_at: 257 }), 'diverged 256/3')
})

test('an offset within a transaction needs its commit', () => {
  assert.equal(verdictOn({ ...FIRST, lsn: 255, ordinal: 9 }), 'continues 255/1')
  assert.equal(verdictOn({ ...FIRST, lsn: 256, ordinal: 9 }), 'diverged 256/3')
})

test('another cluster, another branch and a shorter WAL have diverged', () => {
  assert.equal(verdictOn({ ...FIRST, lsn: 200, system_id: '8' }), 'diverged')
  for (const [timeline, start] of [
    [2, 256],
    [3, 250],
    [5, 600],
  ] as const)
    assert.equal(verdictOn({ ...FIRST, lsn: 700, timeline, timeline_lsn: start }), 'diverged 100/1')
  const late = { ...FIRST, timeline: 4, timeline_lsn: 512, lsn: 1001 }
  assert.equal(verdictOn(late), 'diverged 100/1')
  assert.equal(verdictOn(late, { isStandby: true }), 'behind')
  assert.equal(verdictOn({ ...late, timeline: 5 }, { isOneOfMany: true }), 'behind')
})

test('an offset without a timeline is on that of its slot', () => {
  assert.equal(verdictOn({ lsn: 200 }), 'continues 200/1')
  assert.equal(verdictOn({ lsn: 600 }), 'diverged 256/3')
  assert.equal(verdictOn({ lsn: 600 }, { slot: slotAt(520) }), 'continues 600/4')
  assert.equal(verdictOn({ lsn: 600 }, { slot: undefined }), 'gap')
})

test('the last commit is looked up after a restart, unless the slot has confirmed it', () => {
  const position = { ...FIRST, lsn: 200, last_lsn: 100, last_us: 5 }
  assert.ok(needsProof(server, position))
  assert.ok(!needsProof(server, { ...position, last_lsn: 99 }))
  assert.ok(!needsProof(server, { ...position, server_start: 'now' }))
})

test('a standby is only read as the one host, with a slot of its own', () => {
  const standby = { ...server, isStandby: true }
  assert.equal(findObstacle(standby), undefined)
  for (const change of [
    { isOneOfMany: true },
    { version: 150_000 },
    { slot: slotAt(1, { isCopy: true }) },
  ])
    assert.match(findObstacle({ ...standby, ...change }) ?? '', /not been promoted/)
  assert.equal(verdictOn({ ...FIRST, lsn: 200 }, { isStandby: true, slot: undefined }), 'behind')
  assert.match(findObstacle({ ...server, newestTimeline: 5 }) ?? '', /promoted to timeline 5/)
})
