// The columns of table.ts that wait: broker down, expiring credentials, and blocked event loop. All
// their cells run at the same time, so even CI can afford the real minute.
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { BATCH } from '../consumers.ts'
import { CRITICAL } from '../programs.ts'
import { openSite } from '../site.ts'
import type { Site } from '../site.ts'
import { hasOutput, isShared } from '../table.ts'
import type { ConsumerName, ProducerName } from '../table.ts'
import { numberIn, range, until, WAIT_MS, without } from '../values.ts'
import { runBlocked } from './blocked.ts'
import type { Plan } from './blocked.ts'
import { inChild } from './child.ts'
import { startConsuming } from './consumption.ts'
import { createMeeting } from './meeting.ts'
import { recordSends } from './sends.ts'
import type { Sends } from './sends.ts'
import { cellsIn, CONSUMING, PRODUCING } from './table.ts'
import type { Cell, Column } from './table.ts'
import { OAUTH_BROKER, startTokenProvider, TOKEN_LIFETIME_MS } from './token-provider.ts'

/** A little longer than `default.api.timeout.ms` and `max.block.ms`. */
const OUTAGE_MS = 63_000
const SENDS_IN_OUTAGE = 20
const OPTIONS = { concurrency: true, timeout: 360_000 }

interface Outage {
  readonly site: Site
  /** For so long the programs work before it. */
  readonly leadMs: number
  /** Resolves when no client can use the broker. */
  begin(): Promise<unknown>
  end(): unknown
}

const provider = await startTokenProvider()
const sites = {
  down: await openSite(),
  oauth: await openSite(OAUTH_BROKER),
  alone: await openSite(),
  pairs: await openSite(),
}
after(async () => {
  provider.close()
  for (const site of Object.values(sites)) await site.close()
})

describe('outages', OPTIONS, ({ signal }) => {
  testOutage('broker down', {
    site: sites.down,
    leadMs: 0,
    begin: () => sites.down.broker.stop(),
    end: () => sites.down.broker.start(),
  })
  const bootstrapServers = sites.oauth.broker.bootstrapServersOf('SASL_PLAINTEXT')
  testOutage('expiring credentials', {
    site: {
      ...sites.oauth,
      connection: { ...sites.oauth.connection, bootstrapServers, tokenUrl: provider.url },
    },
    leadMs: TOKEN_LIFETIME_MS,
    async begin() {
      provider.isDown = true
      await sleep(TOKEN_LIFETIME_MS)
    },
    end: () => (provider.isDown = false),
  })
  testBlock(sites.alone, 1, signal)
  testBlock(sites.pairs, 2, signal)
})

function testOutage(column: Column, outage: Outage): void {
  const { site, leadMs } = outage
  const takePart = createMeeting(async () => {
    await outage.begin()
    return { ended: sleep(OUTAGE_MS).then(() => outage.end()) }
  })

  async function produce(cell: Cell<ProducerName>): Promise<void> {
    using seat = takePart()
    await site.broker.createTopic(cell.topic)
    const outcome = await recordSends(cell, site.connection, async (sendNext, sends) => {
      await sendNext()
      await sleep(leadMs)
      await sendNext()
      // With acks=0, a record is lost if it is on its way when the connection breaks.
      await site.broker.records(cell.topic, {
        atLeast: sends.begun,
        isolation: 'read_uncommitted',
        timeoutMs: WAIT_MS,
      })
      const { ended } = await seat.arrive()
      let settled = 0
      for (let sent = 0; sent < SENDS_IN_OUTAGE; sent++) {
        await sleep(1000)
        void sendNext().then(() => settled++)
      }
      await ended
      assert.ok(await until(() => settled === SENDS_IN_OUTAGE), 'sends still wait after the outage')
      await sendNext()
    })
    await checkWritten(site, cell, outcome)
  }

  async function consume(cell: Cell<ConsumerName>): Promise<void> {
    using seat = takePart()
    const { name, topic } = cell
    const handled: number[] = []
    await site.prepareGroup(cell)
    {
      await using program = await startConsuming(name, {
        ...site.connection,
        topic,
        async handle(value) {
          // The commit of this record falls into the outage.
          if (numberIn(value) === CRITICAL) await seat.arrive()
          handled.push(numberIn(value))
        },
      })
      const hasHandled = (count: number) => () => new Set(handled).size >= count
      await site.append(topic, [BATCH])
      await program.until('it has started', hasHandled(BATCH))
      await sleep(leadMs)
      await site.append(topic, [BATCH])
      await program.until('the outage begins', hasHandled(CRITICAL + 1), 3 * WAIT_MS)
      await (
        await seat.arrive()
      ).ended
      await site.append(topic, [BATCH / 2, BATCH / 2])
      // A new member may have to wait until the session of the old one has ended.
      await program.until('it goes on after the outage', hasHandled(3 * BATCH), 2 * WAIT_MS)
      await program.until('it has committed', () => hasCommitted(site, cell), 2 * WAIT_MS)
    }
    await checkHandled(site, cell, handled)
  }

  for (const cell of cellsIn(PRODUCING, column)) test(cell.title, OPTIONS, () => produce(cell))
  for (const cell of cellsIn(CONSUMING, column)) test(cell.title, OPTIONS, () => consume(cell))
}

function testBlock(site: Site, groupSize: 1 | 2, signal: AbortSignal): void {
  const plan: Plan = { ...site.connection, groupSize, producing: [], consuming: [] }
  const takePart = createMeeting(() => inChild('blocked.ts', runBlocked, plan, signal))
  const isAlone = groupSize === 1
  for (const cell of isAlone ? cellsIn(PRODUCING, 'blocked event loop') : []) {
    test(cell.title, OPTIONS, async () => {
      using seat = takePart()
      await site.broker.createTopic(cell.topic)
      // The response to a send then arrives during the block.
      site.broker.faults.delay('Produce', { topic: cell.topic, ms: 100, next: Infinity })
      plan.producing.push(cell)
      await checkWritten(site, cell, (await seat.arrive()).sent[cell.topic] ?? assert.fail())
    })
  }
  for (const cell of cellsIn(CONSUMING, 'blocked event loop')) {
    // The locks of a share group expire, whatever becomes of its members.
    if (isShared(cell) && !isAlone) continue
    test(`${cell.title}, ${isAlone ? 'alone' : 'with a second member'}`, OPTIONS, async () => {
      using seat = takePart()
      await site.prepareGroup(cell)
      plan.consuming.push(cell)
      const { numbers, members, failure } =
        (await seat.arrive()).handled[cell.topic] ?? assert.fail()
      assert.ifError(failure)
      // A single member may join again, as long as it repeats nothing.
      if (!isAlone)
        assert.deepEqual(members[1], members[0], 'the member was removed from its group')
      await checkHandled(site, cell, numbers)
    })
  }
}

async function checkWritten(site: Site, { topic, promised }: Cell, sends: Sends): Promise<void> {
  assert.ok(sends.begun > 0, sends.failure)
  if (promised === 'atomic' && sends.failure !== undefined)
    return assert.deepEqual(await site.valuesIn(topic), [], 'a failed transaction is visible')
  assert.ifError(sends.failure)
  assert.ok(sends.resolved.includes(sends.begun - 1), `it has not recovered: ${sends.rejection}`)
  // With acks=0 the broker may still be reading.
  await until(async () => (await site.valuesIn(topic)).includes(sends.begun - 1))
  const written = await site.valuesIn(topic)
  assert.deepEqual(without(sends.resolved, written), [], 'these records are lost')
  if (promised === 'resolved') return
  assert.ifError(sends.rejection)
  assert.deepEqual(written, range(sends.begun), 'records are repeated or out of order')
}

async function checkHandled(site: Site, cell: Cell, handled: number[]): Promise<void> {
  assert.ok(await until(() => hasCommitted(site, cell)), 'it has not committed all records')
  const input = await site.valuesIn(cell.topic)
  const finished = hasOutput(cell) ? await site.valuesIn(`${cell.topic}-out`) : handled
  assert.deepEqual(without(input, finished), [], 'these records are lost')
  if (cell.promised === 'none')
    assert.equal(finished.length, input.length, `records are repeated: ${finished.join()}`)
}

async function hasCommitted({ broker, admin }: Site, cell: Cell): Promise<boolean> {
  const { topic } = cell
  if (!isShared(cell)) return (await broker.groups.lag(topic, topic)) === 0
  const offsets = (await admin.listShareGroupOffsets({ [topic]: null })).one(topic)
  return offsets.one(`${topic}-0`)?.lag === 0
}
