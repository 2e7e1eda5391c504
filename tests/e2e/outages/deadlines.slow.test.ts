// Each call is made several times during an outage, and must end at its own deadline or signal.
import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { test } from 'node:test'
import { table } from './calls.ts'
import type { Row } from './calls.ts'
import { Site } from './site.ts'
import type { Fault } from './site.ts'

const LIMITS = ['its default', 'timeoutMs', 'a signal', 'an aborted signal'] as const
const CALLS = 5
const GAP_MS = 100
const TIMEOUT_MS = 4000
/** A call does not begin a back-off that would end too late, and batches expire once a second. */
const SLACK_MS = 1500
/** Longer than a back-off; for a registry that hangs, than all attempts of one request. */
const SETTLE_MS = { broker: 1500, registry: 45_000 }

async function check(
  site: Site,
  row: Row,
  fault: Fault,
  limit: (typeof LIMITS)[number],
): Promise<void> {
  const subject = await row.open(site)
  site.fail(row.service ?? 'broker', fault)
  subject.prime?.()
  const controller = new AbortController()
  const { signal } = controller
  if (limit === 'an aborted signal') controller.abort()
  const given = limit === 'timeoutMs' ? { timeoutMs: TIMEOUT_MS, signal } : { signal }
  const abortAtMs = site.clock.monotonicMs() + TIMEOUT_MS
  if (limit === 'a signal') site.clock.after(TIMEOUT_MS, () => controller.abort())

  const call = async (index: number): Promise<void> => {
    await site.sleep(index * GAP_MS)
    const startMs = site.clock.monotonicMs()
    const [outcome] = await Promise.allSettled([subject.call(limit === 'its default' ? {} : given)])
    const tookMs = site.clock.monotonicMs() - startMs
    const dueMs = {
      'its default': row.defaultMs ?? 60_000,
      timeoutMs: TIMEOUT_MS,
      'a signal': abortAtMs - startMs,
      'an aborted signal': 0,
    }[limit]
    const error: unknown = outcome.status === 'rejected' ? outcome.reason : undefined
    const report = `${fault}, ${limit}: call ${index} ended after ${tookMs} ms with ${String(error)}`
    assert.ok(Math.abs(tookMs - dueMs) < (signal.aborted ? 50 : SLACK_MS), report)
    if (row.resolves === true && error === undefined) return
    assert.ok(signal.aborted ? error === signal.reason : /TimeoutError/.test(String(error)), report)
  }
  await Promise.all(Array.from({ length: row.isExclusive ? 1 : CALLS }, (_, index) => call(index)))
  await site.sleep(5)
  assert.equal(getEventListeners(signal, 'abort').length, 0, `${fault}, ${limit}: listeners`)
  await subject.close()
  await site.sleep(SETTLE_MS[row.service === 'registry' ? 'registry' : 'broker'])
  assert.equal(site.timers.size, 0, `${fault}, ${limit}: timers`)
}

for (const row of table)
  test(row.name, async () => {
    for (const fault of ['refuses', 'hangs'] as const)
      for (const limit of LIMITS) await Site.run((site) => check(site, row, fault, limit))
  })
