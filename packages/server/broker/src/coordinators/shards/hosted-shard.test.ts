import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import { ProtocolError } from '@samsa/protocol'
import { simLogging } from '@samsa/sim'
import type { BatchProducer, CoordinatorEffect } from '@samsa/coordinator'
import { onLedPartition, openLog } from '../../../test/led-partition.ts'
import type { LedPartition } from '../../../test/led-partition.ts'
import { code } from '../../base/error-codes.ts'
import { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { CoordinatorShard } from './coordinator-shard.ts'
import { HostedShard } from './hosted-shard.ts'
import { HostedShards } from './hosted-shards.ts'

const LONGEST = 200_000

/** A shard that stores strings, and keeps those of open transactions separately. */
class Ledger implements CoordinatorShard<string> {
  readonly texts: string[] = []
  readonly #open = new Map<number, string[]>()

  apply(text: string, _offset: number, producerId: number): void {
    if (producerId < 0) this.texts.push(text)
    else this.#open.set(producerId, [...(this.#open.get(producerId) ?? []), text])
  }

  endTransaction(producerId: number, isCommitted: boolean): void {
    if (isCommitted) this.texts.push(...(this.#open.get(producerId) ?? []))
    this.#open.delete(producerId)
  }

  loaded(): readonly CoordinatorEffect<string>[] {
    return []
  }

  unloaded(): readonly CoordinatorEffect<string>[] {
    return []
  }

  wake(_nowMs: number, key: string): readonly CoordinatorEffect<string>[] {
    return this.put([`woken by ${key}`], () => {})
  }

  put(
    records: readonly string[],
    done: (errorCode: number) => void,
    producer?: BatchProducer,
  ): readonly CoordinatorEffect<string>[] {
    const finish = (_nowMs: number, errorCode: number): readonly CoordinatorEffect<string>[] => [
      { do: 'reply', send: () => done(errorCode), reject: done },
    ]
    return [
      {
        do: 'append',
        records,
        isSplittable: false,
        isApplied: true,
        done: finish,
        ...(producer === undefined ? {} : { producer }),
      },
    ]
  }

  read(done: (result: string) => void): readonly CoordinatorEffect<string>[] {
    const result = this.texts.join(' ')
    return [
      { do: 'reply', send: () => done(result), reject: (errorCode) => done(`error ${errorCode}`) },
    ]
  }
}

type HostedLedger = HostedShard<string, never, Ledger>

interface ShardScene extends LedPartition {
  /** Creates a shard for the log, which is not loaded yet. */
  readonly host: () => { readonly hosted: HostedLedger; readonly ledger: Ledger }
  /** What the shards have logged. */
  readonly lines: readonly string[]
}

async function onPartition(
  flushMessages: number,
  run: (scene: ShardScene) => Promise<void>,
): Promise<void> {
  await onLedPartition(flushMessages, async (scene) => {
    const { world, partition, turn } = scene
    const lines: string[] = []
    await run({
      ...scene,
      lines,
      host() {
        const ledger = new Ledger()
        const hosted: HostedLedger = new HostedShard(partition, {
          clock: world.clock,
          logger: simLogging((line) => void lines.push(line)).logger('test'),
          turn,
          shard: ledger,
          format: {
            encode: (text) => {
              if (text.length > LONGEST) throw new ProtocolError('Text', 0, 'text', 'is too long')
              return { key: Buffer.from(text), value: null }
            },
            decode: (key) => Buffer.from(key).toString(),
          },
          batches: {},
          subject: 'texts',
          count: () => ledger.texts.length,
          outside: () => {},
        })
        return { hosted, ledger }
      },
    })
  })
}

test('a shard stays loaded in the next leader epoch, and is loaded again after a skipped one', async () => {
  await onPartition(1_000_000, async ({ world, partition, elect, host }) => {
    const partitions = new HostedPartitions()
    partitions.add(partition)
    const shards = new HostedShards(partition.topic, partitions, () => host().hosted)
    const states = []
    for (const leaderEpoch of [3, 4, 6]) {
      elect(leaderEpoch)
      shards.metadataApplied(undefined)
      states.push(shards.get(0)?.state)
      await sleep(world.clock, 100)
    }
    assert.deepEqual(states, ['loading', 'active', 'loading'])
  })
})

test('loading continues after a temporary disk fault', async () => {
  await onPartition(1_000_000, async ({ world, fail, host }) => {
    const [first, next] = [host(), host()]
    first.hosted.load()
    await sleep(world.clock, 100)
    first.hosted.ask((shard) => shard.put(['a'], () => {}))
    fail('read', 'ENOMEM')
    next.hosted.load()
    await sleep(world.clock, 300)
    assert.equal(next.hosted.state, 'loading')
    fail(undefined)
    await sleep(world.clock, 300)
    assert.deepEqual([next.hosted.state, next.ledger.texts], ['active', ['a']])
  })
})

test('a log whose last records were compacted away is loaded', async () => {
  await onPartition(1_000_000, async ({ world, partition, log, host }) => {
    const [first, next] = [host(), host()]
    first.hosted.load()
    await sleep(world.clock, 100)
    first.hosted.ask((shard) => shard.put(['a'], () => {}))
    log.close()
    world.disk.writeFile('/ledger-0/00000000000000000005.log', new Uint8Array(0))
    const compacted = openLog(world, '/ledger-0', 1_000_000, ['compact'])
    partition.log = compacted
    compacted.updateHighWatermark(5)
    next.hosted.load()
    await sleep(world.clock, 300)
    assert.deepEqual(
      [compacted.logEndOffset, next.hosted.state, next.ledger.texts],
      [5, 'active', ['a']],
    )
  })
})

test('another shard loads the records, with committed transactions and without aborted and open ones', async () => {
  await onPartition(1_000_000, async ({ world, log, host }) => {
    const { hosted, ledger } = host()
    hosted.load()
    assert.equal(
      hosted.ask((shard) => shard.put(['early'], () => {})),
      code.COORDINATOR_LOAD_IN_PROGRESS,
    )
    await sleep(world.clock, 100)
    const errors: number[] = []
    const done = (errorCode: number): void => void errors.push(errorCode)
    const of = (producerId: number): BatchProducer => ({ producerId, producerEpoch: 0 })
    hosted.ask((shard) => shard.put(['a', 'b'], done))
    for (const producerId of [1, 2, 3])
      hosted.ask((shard) => shard.put([`from ${producerId}`], done, of(producerId)))
    for (const [producerId, commit] of [
      [1, true],
      [2, false],
    ] as const) {
      hosted.endTransaction(
        { producerId, producerEpoch: 0, coordinatorEpoch: 5, commit, transactionVersion: 0 },
        done,
      )
    }
    assert.deepEqual(errors, [0, 0, 0, 0, 0, 0])
    assert.deepEqual(ledger.texts, ['a', 'b', 'from 1'])
    assert.equal(log.highWatermark, log.logEndOffset)
    assert.deepEqual(
      log
        .activeProducers()
        .toArray()
        .map(({ producerId, coordinatorEpoch }) => [producerId, coordinatorEpoch]),
      [
        [1, 5],
        [2, 5],
        [3, -1],
      ],
    )
    hosted.endTransaction(
      { producerId: 1, producerEpoch: 0, coordinatorEpoch: 4, commit: true, transactionVersion: 0 },
      done,
    )
    assert.equal(errors.at(-1), code.TRANSACTION_COORDINATOR_FENCED)
    const next = host()
    next.hosted.load()
    await sleep(world.clock, 100)
    assert.deepEqual(next.ledger.texts, ledger.texts)
    next.hosted.endTransaction(
      { producerId: 3, producerEpoch: 0, coordinatorEpoch: 5, commit: true, transactionVersion: 0 },
      done,
    )
    assert.deepEqual(next.ledger.texts, ['a', 'b', 'from 1', 'from 3'])
  })
})

test('requests that wait for a flush get an error when the shard is unloaded', async () => {
  await onPartition(1, async ({ world, host }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const told: string[] = []
    const tell = (result: string): void => void told.push(result)
    hosted.ask((shard) => shard.put(['a'], (error) => tell(`a ${error}`)))
    hosted.ask((shard) => shard.read(tell))
    assert.equal(told.length, 0, 'there is no response before the flush')
    await sleep(world.clock, 1000)
    assert.deepEqual(told, ['a 0', 'a'])
    hosted.ask((shard) => shard.put(['b'], (error) => tell(`b ${error}`)))
    hosted.ask((shard) => shard.read(tell))
    hosted.unload()
    assert.deepEqual(told.slice(2), [`b ${code.NOT_COORDINATOR}`, `error ${code.NOT_COORDINATOR}`])
    await sleep(world.clock, 1000)
    assert.equal(told.length, 4, 'and told once')
    assert.equal(
      hosted.ask((shard) => shard.put(['c'], () => {})),
      code.NOT_COORDINATOR,
    )
    hosted.endTransaction(
      { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, commit: true, transactionVersion: 0 },
      (error) => told.push(String(error)),
    )
    assert.equal(told.at(-1), String(code.NOT_COORDINATOR))
  })
})

test('a response is sent when its own records are committed, even if others are written meanwhile', async () => {
  await onPartition(1, async ({ world, log, host }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const told: string[] = []
    const put = (text: string): void =>
      void hosted.ask((shard) =>
        shard.put([text], () =>
          told.push(`${text} of ${log.highWatermark}, safe ${log.recoveryPoint}`),
        ),
      )
    put('a')
    put('b')
    const marker = {
      producerId: 1,
      producerEpoch: 0,
      coordinatorEpoch: 0,
      commit: true,
      transactionVersion: 0,
    }
    hosted.endTransaction(marker, () => told.push(`marker of ${log.highWatermark}`))
    hosted.ask((shard) => shard.read((result) => told.push(`${result} of ${log.highWatermark}`)))
    await sleep(world.clock, 1000)
    assert.deepEqual(told, ['a of 1, safe 1', 'b of 3, safe 3', 'marker of 3', 'a b of 3'])
  })
})

test('after an unload, failed records cause no further writes', async () => {
  await onPartition(1, async ({ world, host, log }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const told: string[] = []
    hosted.ask((shard) => [
      {
        do: 'append',
        records: ['a'],
        isSplittable: false,
        isApplied: true,
        done: (_nowMs, error) => {
          told.push(`a ${error}`)
          return shard.put(['b'], (later) => told.push(`b ${later}`))
        },
      },
    ])
    hosted.unload()
    assert.deepEqual(told, [`a ${code.NOT_COORDINATOR}`, `b ${code.NOT_COORDINATOR}`])
    assert.equal(log.logEndOffset, 1)
  })
})

test('after a failed flush no response depends on the lost records', async () => {
  await onPartition(1, async ({ world, host, fail }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const told: string[] = []
    const tell = (result: string): void => void told.push(result)
    hosted.ask((shard) => shard.put(['a'], (error) => tell(`a ${error}`)))
    await sleep(world.clock, 1000)
    fail('sync')
    hosted.ask((shard) => shard.put(['b'], (error) => tell(`b ${error}`)))
    hosted.ask((shard) => shard.read(tell))
    await sleep(world.clock, 1000)
    assert.deepEqual(told, ['a 0', `b ${code.NOT_COORDINATOR}`, `error ${code.NOT_COORDINATOR}`])
    assert.equal(
      hosted.ask((shard) => shard.read(tell)),
      code.NOT_COORDINATOR,
    )
    hosted.unload()
    assert.equal(told.length, 3, 'and told once')
  })
})

test('a response is not delayed if the log rolls during the flush', async () => {
  await onPartition(1, async ({ world, log, host }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const told: number[] = []
    hosted.ask((shard) => shard.put(['a'], (error) => told.push(error)))
    log.roll(world.clock.nowMs())
    await sleep(world.clock, 1000)
    assert.deepEqual(told, [0])
    assert.equal(log.highWatermark, 1)
  })
})

test('a shard is loaded although its log is moved to another directory meanwhile', async () => {
  await onPartition(1_000_000, async ({ world, log, host, partition }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const texts = Array.from({ length: 5 }, (_, index) => `${index}`.repeat(100_000))
    for (const text of texts) hosted.ask((shard) => shard.put([text], () => {}))
    const moved = openLog(world, '/moved-0', 1_000_000)
    const all = log.read(0, 1_000_000, { isolation: 'logEnd', minOneMessage: true })
    assert.ok('records' in all)
    moved.appendAsFollower(all.records.bytes(), 3, 0)
    moved.updateHighWatermark(log.highWatermark)
    const next = host()
    next.hosted.load()
    await sleep(world.clock, 0)
    assert.ok(next.ledger.texts.length < texts.length, 'it is being loaded')
    partition.log = moved
    log.close()
    await sleep(world.clock, 100)
    assert.equal(next.hosted.state, 'active')
    assert.deepEqual(next.ledger.texts, texts)
  })
})

test('a string that is too long for a record is rejected', async () => {
  await onPartition(1_000_000, async ({ world, host }) => {
    const { hosted, ledger } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const errors: number[] = []
    const put = (...texts: string[]): void =>
      void hosted.ask((shard) => shard.put(texts, (error) => errors.push(error)))
    put('a', 'b'.repeat(LONGEST + 1))
    put('c')
    assert.deepEqual(errors, [code.UNKNOWN_SERVER_ERROR, 0])
    assert.deepEqual(ledger.texts, ['c'])
  })
})

test('requests that fail in the same way do not flood the log', async () => {
  await onPartition(1_000_000, async ({ world, host, fail, lines }) => {
    const { hosted } = host()
    hosted.load()
    await sleep(world.clock, 100)
    fail('write', 'ENOMEM')
    for (let requests = 0; requests < 200; requests++)
      for (const text of ['a', 'b'.repeat(LONGEST + 1)])
        hosted.ask((shard) => shard.put([text], () => {}))
    const warnings = lines.filter((line) => line.includes('cannot write records of texts'))
    assert.equal(warnings.length, 100)
  })
})

test('a shard of an older leader epoch writes nothing', async () => {
  await onPartition(1_000_000, async ({ world, log, host, elect, partition }) => {
    const { hosted, ledger } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const errors: number[] = []
    const put = (text: string): void =>
      void hosted.ask((shard) => shard.put([text], (error) => errors.push(error)))
    put('a')
    elect(4)
    put('b')
    hosted.endTransaction(
      { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, commit: true, transactionVersion: 0 },
      (error) => errors.push(error),
    )
    hosted.leaderEpoch = 4
    put('c')
    partition.isLeader = false
    put('d')
    partition.isLeader = true
    partition.minInSyncReplicas = 2
    partition.registration = { ...partition.registration, replicas: [1, 2] }
    put('e')
    const rejected = code.NOT_LEADER_OR_FOLLOWER
    const moved = code.NOT_COORDINATOR
    assert.deepEqual(errors, [0, moved, rejected, 0, moved, code.COORDINATOR_NOT_AVAILABLE])
    assert.deepEqual(ledger.texts, ['a', 'c'])
    assert.equal(log.logEndOffset, 2)
  })
})

test('a shard gets its timers, unless it has been unloaded', async () => {
  await onPartition(1_000_000, async ({ world, host }) => {
    const { hosted, ledger } = host()
    hosted.load()
    await sleep(world.clock, 100)
    const wake = (key: string, afterMs: number | undefined): void =>
      void hosted.ask(() => [{ do: 'wake', key, afterMs }])
    wake('a', 10)
    wake('b', 10)
    wake('b', undefined)
    wake('c', 500)
    await sleep(world.clock, 100)
    hosted.unload()
    await sleep(world.clock, 1000)
    assert.deepEqual(ledger.texts, ['woken by a'])
  })
})

test('after a passing fault a write is to be tried again here, and after a failed disk elsewhere', async () => {
  await onPartition(1, async ({ world, host, fail }) => {
    const { hosted, ledger } = host()
    hosted.load()
    const errors: number[] = []
    const faults = [['write', 'ENOMEM'], ['sync', 'ENOMEM'], [undefined], ['write', 'EIO']] as const
    for (const [index, [action, error]] of faults.entries()) {
      await sleep(world.clock, 1000)
      fail(action, error)
      hosted.ask((shard) => shard.put([`${index}`], (errorCode) => errors.push(errorCode)))
    }
    assert.deepEqual(errors, [code.COORDINATOR_NOT_AVAILABLE, 0, 0, code.NOT_COORDINATOR])
    assert.deepEqual(ledger.texts, ['1', '2'])
  })
})
