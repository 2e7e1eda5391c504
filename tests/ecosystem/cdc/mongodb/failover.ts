// Both sources for MongoDB, while the replica set elects, stalls, or loses committed writes.
import assert from 'node:assert/strict'
import { cpSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { testConnect } from '@samsa/connect'
import type { Properties, TestConnect } from '@samsa/connect'
import { mongodbConnector } from '@samsa/connect-cdc'
import { mongoSource } from '@samsa/connect-mongodb'
import { startKafka } from '@samsa/testing'
import { MongoClient } from 'mongodb'
import { eventually } from '../../../harness/eventually.ts'
import type { Suite } from '../../../harness/suite.ts'
import { allRecords } from '../setup.ts'
import { Pair } from './replica-set.ts'
import { mongoConfig, untilMetric, untilWarned } from './setup.ts'

const DIVERGED = /history of the database has diverged/

/** Each connector captures the database with its name. That of `raw` is MongoSource. */
class Captures {
  readonly pair: Pair
  readonly connect: TestConnect
  readonly #bootstrap: string

  constructor(pair: Pair, connect: TestConnect, bootstrap: string) {
    this.pair = pair
    this.connect = connect
    this.#bootstrap = bootstrap
  }

  async run(name: string, more: Properties = {}, uri = this.pair.uri): Promise<void> {
    const raw = {
      'connector.class': 'MongoSource',
      'connection.uri': uri,
      'startup.mode': 'copy_existing',
      'topic.prefix': 'm',
      database: name,
    }
    const capture = {
      ...mongoConfig('', 'm'),
      'mongodb.connection.string': uri,
      'capture.scope': 'database',
      'capture.target': name,
      'retriable.restart.connector.wait.ms': '500',
    }
    await this.connect.run(name, { ...(name === 'raw' ? raw : capture), ...more })
  }

  async write(id: string, ...names: string[]): Promise<void> {
    await using client = new MongoClient(
      `mongodb://${this.pair.primary.host}/?directConnection=true`,
    )
    for (const name of names)
      await client.db(name).collection<{ _id: string }>('items').insertOne({ _id: id })
  }

  /** Waits until the topics have these ids, and no others. */
  async expect(ids: string, ...names: string[]): Promise<void> {
    for (const name of names)
      await eventually(`${name} has ${ids}`, async () => {
        const records = await allRecords(this.#bootstrap, `m.${name}.items`)
        const found = new Set(records.map(({ key }) => /\\"([a-z])\\"/.exec(key ?? '')?.[1]))
        const logs = JSON.stringify(this.connect.logs.slice(-4))
        return [...found].join('') === ids ? undefined : `${[...found].join('')} ${logs}`
      })
  }

  /** Waits until the offset has passed a time at which nothing has happened. */
  async idle(name: string): Promise<void> {
    const { operationTime } = await this.pair.primary.run({ appendOplogNote: 1, data: {} })
    await this.connect.until(async () => {
      const { sec = 0, ord = 0 } = (await this.connect.offsets(name))[0]?.offset ?? {}
      return (BigInt(Number(sec)) << 32n) + BigInt(Number(ord)) >= operationTime.toBigInt()
    })
  }

  async fails(name: string, reason: RegExp): Promise<void> {
    await eventually(`${name} fails`, () =>
      this.connect.states(name).includes('FAILED') ? undefined : 'it runs',
    )
    const trace = await this.connect.failure(name)
    for (const text of [DIVERGED, reason]) assert.match(trace, text)
  }

  async acceptGap(name: string): Promise<void> {
    const { connect } = this
    await connect.stop(name)
    const offsets = (await connect.offsets(name)).map(({ partition, offset }) => ({
      partition,
      offset: { ...offset, accept_gap: true },
    }))
    assert.ok((await connect.request('PATCH', `/connectors/${name}/offsets`, { offsets })).ok)
    await connect.resume(name)
  }
}

/** The address has only the first primary, which is gone in the end. */
async function elections(captures: Captures): Promise<void> {
  const { pair, connect } = captures
  const first = `mongodb://${pair.primary.host}/?replicaSet=rs`
  await captures.write('a', 'calm', 'raw')
  await captures.run('calm', { 'server.silence.timeout.ms': '3000' }, first)
  await captures.run('raw', {}, first)
  await captures.expect('a', 'calm', 'raw')
  assert.match(await (await connect.request('GET', '/failover')).text(), /has one member/)

  await pair.primary.run({ replSetStepDown: 1, secondaryCatchUpPeriodSecs: 0, force: true })
  await untilWarned(connect, 'calm', /has no primary/)
  await pair.elect()
  await captures.write('b', 'calm', 'raw')
  await captures.expect('ab', 'calm', 'raw')

  process.kill(pair.primary.pid!, 'SIGSTOP')
  await untilWarned(connect, 'calm', /no server has responded for 3 s/)
  await untilMetric(connect, 'calm', 'milliseconds-behind-source', (ms) => ms > 3000)
  await pair.secondary.kill()
  process.kill(pair.primary.pid!, 'SIGCONT')
  await untilWarned(connect, 'calm', /^$/)
  await pair.secondary.start()
}

async function memberBehind(captures: Captures): Promise<void> {
  const { pair, connect } = captures
  await pair.secondary.becomes('secondary')
  await pair.detach()
  await pair.secondary.run({ fsync: 1, lock: true })
  await captures.write('c', 'calm', 'raw')
  await captures.expect('abc', 'calm', 'raw')
  await captures.run('calm', {}, `mongodb://${pair.secondary.host}/?directConnection=true`)
  await untilWarned(connect, 'calm', /the member is behind/)
  assert.match(await (await connect.request('GET', '/failover')).text(), /directly to one member/)
  await pair.secondary.run({ fsyncUnlock: 1 })
  await captures.write('d', 'calm', 'raw')
  await captures.expect('abcd', 'calm', 'raw')
  await captures.run('calm')
}

/** No write follows the promotion, so the server itself would accept each token. */
async function lossyPromotion(captures: Captures): Promise<void> {
  const { pair, connect } = captures
  await captures.write('a', 'idle', 'snapshot')
  await captures.run('idle')
  // Its stream stays before the lost write, which only its next snapshot reads.
  await captures.run('snapshot', { 'snapshot.mode': 'always', 'streaming.delay.ms': '3600000' })
  await captures.expect('a', 'idle', 'snapshot')
  await connect.stop('snapshot')
  await pair.primary.run({ appendOplogNote: 1, data: {}, writeConcern: { w: 2, j: true } })
  await pair.secondary.kill()
  await captures.write('x', 'idle', 'snapshot', 'raw')
  await connect.resume('snapshot')
  await captures.expect('ax', 'idle', 'snapshot')
  await captures.expect('abcdx', 'raw')
  await captures.idle('idle')
  await connect.stop('snapshot')
  await pair.force()

  await captures.fails('idle', /lacks the change.*samsa connect verify idle SINK --repair/)
  await captures.fails('raw', /lacks the change.*reset the offsets/)
  await captures.run('snapshot', { 'snapshot.mode': 'when_needed' }).catch(() => {})
  await captures.fails('snapshot', /lacks the change/)
  await captures.write('e', 'calm', 'idle')
  await captures.expect('abcde', 'calm')
  await captures.acceptGap('idle')
  await captures.expect('axe', 'idle')
  await captures.idle('idle')
  assert.doesNotMatch(JSON.stringify(await connect.offsets('idle')), /accept_gap/)
}

async function restores(captures: Captures): Promise<void> {
  const { pair, connect } = captures
  const { primary } = pair
  using backups = mkdtempDisposableSync(join(tmpdir(), 'samsa-interop-backups-'))
  const [older, newer] = [join(backups.path, 'older'), join(backups.path, 'newer')]
  const restore = async (folder: string): Promise<void> => {
    await primary.restore(folder)
    await primary.becomes('isWritablePrimary')
  }
  await connect.stop('calm')
  await primary.kill()
  cpSync(primary.dir, older, { recursive: true })
  await restore(older)
  await captures.write('y', 'calm', 'idle')
  await captures.expect('axey', 'idle')
  await primary.kill()
  cpSync(primary.dir, newer, { recursive: true })
  await restore(older)
  await captures.fails('idle', /lacks the change/)

  // Here the offset passes the time of a write that only the other history has.
  await connect.resume('calm')
  await eventually('a second has passed', async () => {
    const { uptimeMillis } = await primary.run({ serverStatus: 1 })
    return uptimeMillis > 1000 ? undefined : 'not yet'
  })
  await captures.idle('calm')
  await restore(newer)
  await captures.fails('calm', /has a change of .* that it did not have/)

  await primary.restore()
  await primary.run({ replSetInitiate: {} })
  await primary.becomes('isWritablePrimary')
  await captures.run('calm').catch(() => {})
  await captures.fails('calm', /replica set with the id/)
}

export const mongoFailover: Suite = {
  name: 'cdc-mongodb-failover',
  title: 'MongoDB elects, goes silent, promotes a member that is behind, and is restored',
  ownNode: true,
  async run() {
    await using stack = new AsyncDisposableStack()
    const pair = await Pair.start(stack)
    await using kafka = await startKafka()
    await using connect = await testConnect(kafka, { plugins: [mongodbConnector, mongoSource] })
    const captures = new Captures(pair, connect, kafka.bootstrapServers)
    for (const step of [elections, memberBehind, lossyPromotion, restores]) await step(captures)
  },
}
