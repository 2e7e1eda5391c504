import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { BatchReader, Rejection } from '@samsa/protocol'
import { LogWorld } from '../../test/log-world.ts'

type Step =
  | {
      readonly do: 'append'
      readonly producer: number
      readonly count: number
      readonly transactional: boolean
    }
  | { readonly do: 'end'; readonly producer: number; readonly type: 'ABORT' | 'COMMIT' }
  | { readonly do: 'newProducerEpoch'; readonly producer: number }
  | { readonly do: 'newLeader' | 'roll' | 'flush' }

const producer = fc.integer({ min: 1, max: 3 })
const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        do: fc.constant('append' as const),
        producer,
        count: fc.integer({ min: 1, max: 4 }),
        transactional: fc.boolean(),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        do: fc.constant('end' as const),
        producer,
        type: fc.constantFrom('ABORT', 'COMMIT'),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('newProducerEpoch' as const), producer }) },
    { weight: 2, arbitrary: fc.record({ do: fc.constantFrom('newLeader', 'roll', 'flush') }) },
  ),
  { minLength: 5, maxLength: 40 },
)

/** The damage to a file: it is deleted, truncated, or has a wrong byte. */
type Damage = 'removed' | 'torn' | 'flipped'
const damages = fc.array(
  fc.tuple(fc.nat(), fc.constantFrom<Damage>('removed', 'torn', 'flipped')),
  { minLength: 1, maxLength: 8 },
)

/** Producers that behave: their sequence numbers grow, their transactions end. */
class History {
  readonly world = new LogWorld({ segmentBytes: 600, indexIntervalBytes: 0 })
  readonly #producers = new Map(
    [1, 2, 3].map((id) => [id, { epoch: 0, sequence: 0, isOpen: false }]),
  )
  #leaderEpoch = 0

  run(step: Step): void {
    const { world } = this
    const { log, clock } = world
    clock.advance(10)
    switch (step.do) {
      case 'append':
        return this.#append(step.producer, step.count, step.transactional)
      case 'end':
        return this.#end(step.producer, step.type)
      case 'newProducerEpoch': {
        this.#end(step.producer, 'ABORT')
        const state = this.#producers.get(step.producer)
        if (state !== undefined) Object.assign(state, { epoch: state.epoch + 1, sequence: 0 })
        return
      }
      case 'newLeader':
        this.#leaderEpoch++
        return
      case 'roll':
        return log.roll(clock.timeMs)
      case 'flush':
        assert.ok(log.flushNow())
    }
  }

  #append(producerId: number, count: number, transactional: boolean): void {
    const { log, clock } = this.world
    const state = this.#producers.get(producerId)
    assert.ok(state !== undefined)
    const isTransactional = transactional || state.isOpen
    const { epoch: producerEpoch, sequence } = state
    const guard = isTransactional
      ? log.maybeStartTransactionVerification({
          producerId,
          producerEpoch,
          sequence,
          supportsEpochBump: false,
          nowMs: clock.timeMs,
        })
      : undefined
    assert.ok(guard === undefined || !(guard instanceof Rejection))
    const values = Array.from({ length: count }, (_, index) => `${producerId}:${sequence + index}`)
    const outcome = this.world.append(
      { values, producerId, producerEpoch, baseSequence: sequence, isTransactional },
      { leaderEpoch: this.#leaderEpoch, ...(guard !== undefined && { verificationGuard: guard }) },
    )
    assert.equal(outcome.errorCode, 0)
    state.sequence += count
    state.isOpen = isTransactional
  }

  #end(producerId: number, type: 'ABORT' | 'COMMIT'): void {
    const state = this.#producers.get(producerId)
    if (state?.isOpen !== true) return
    assert.equal(
      this.world.endTransaction(type, producerId, state.epoch, 0, 0, this.#leaderEpoch).errorCode,
      0,
    )
    state.isOpen = false
  }

  /** Everything that the log responds from producer state, epochs and indexes. */
  results(): object {
    const { log, clock } = this.world
    const { logEndOffset } = log
    log.updateHighWatermark(logEndOffset)
    const offsets = Array.from({ length: logEndOffset }, (_, offset) => offset)
    return {
      logEndOffset,
      lastStableOffset: log.lastStableOffset,
      producers: log
        .activeProducers()
        .toArray()
        .toSorted((left, right) => left.producerId - right.producerId),
      aborted: log.abortedTransactions(0, logEndOffset),
      epochs: Array.from({ length: this.#leaderEpoch + 2 }, (_, epoch) =>
        log.endOffsetForEpoch(epoch),
      ),
      times: [0, 50, 100, 150, 200, 250, 300].map((before) => log.search(clock.timeMs - before)),
      positions: offsets.map((offset) => {
        const read = log.read(offset, 1, { isolation: 'logEnd', minOneMessage: true })
        return 'records' in read ? [...read.records.bytes()].slice(0, 8) : read.errorCode
      }),
    }
  }

  /** Files that can be made again from the batches. */
  derivedFiles(): string[] {
    return this.world.disk
      .list(this.world.path)
      .filter((name) => !name.endsWith('.log') && name !== 'partition.metadata')
  }

  damage(name: string, how: Damage): void {
    const { disk, volume, path: folder } = this.world
    const path = `${folder}/${name}`
    const { sizeBytes = 0 } = disk.stat(path) ?? {}
    if (how === 'removed') disk.remove(path)
    else if (sizeBytes === 0) return
    else if (how === 'flipped') volume.corrupt(path, Math.floor(sizeBytes / 2))
    else {
      const file = disk.open(path)
      file.truncate(Math.floor(sizeBytes / 2))
      file.close()
    }
  }
}

test('producers, transactions, epochs and indexes are rebuilt from the batches if their files are lost or damaged', async () => {
  await fc.assert(
    fc.property(steps, damages, (script, harm) => {
      const history = new History()
      for (const step of script) history.run(step)
      const before = history.results()
      history.world.crash()
      const files = history.derivedFiles()
      for (const [at, how] of harm) {
        const [name] = files.splice(at % Math.max(1, files.length), 1)
        if (name !== undefined) history.damage(name, how)
      }
      history.world.open(false)
      assert.deepEqual(history.results(), before)
    }),
    { numRuns: Number(process.env['RUNS'] ?? 60) },
  )
})

test('the derived state is the same after a clean stop, and after a kill of a partly flushed log', async () => {
  await fc.assert(
    fc.property(steps, steps, fc.boolean(), (first, second, isClean) => {
      const history = new History()
      for (const script of [first, second]) {
        for (const step of script) history.run(step)
        const before = history.results()
        const { world } = history
        const { recoveryPoint, logEndOffset } = world.log
        if (isClean) assert.ok(world.log.close())
        else world.crash()
        world.open(isClean, isClean ? logEndOffset : recoveryPoint)
        assert.deepEqual(history.results(), before)
      }
    }),
    { numRuns: Number(process.env['RUNS'] ?? 60) },
  )
})

test('a follower knows the transactions as its leader does, however many batches it appends at once', async () => {
  const listTransactions = ({ log, disk, path }: LogWorld): object => {
    log.updateHighWatermark(log.logEndOffset)
    const indexes = disk.list(path).filter((name) => name.endsWith('.txnindex'))
    const entries = Buffer.concat(
      indexes.toSorted().map((name) => disk.readFile(`${path}/${name}`)),
    )
    return { lastStableOffset: log.lastStableOffset, entries: entries.toString('hex') }
  }
  await fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 40 }), (script, batchesAtOnce) => {
      const history = new History()
      for (const step of script) history.run(step)
      const { log, clock } = history.world
      const batches: Uint8Array[] = []
      for (let offset = 0; offset < log.logEndOffset;) {
        const read = log.read(offset, 1, { isolation: 'logEnd', minOneMessage: true })
        assert.ok('records' in read)
        batches.push(read.records.bytes())
        offset = new BatchReader(read.records.bytes()).next()?.nextOffset ?? Infinity
      }
      const follower = new LogWorld()
      while (batches.length > 0)
        assert.equal(
          follower.log.appendAsFollower(batches.splice(0, batchesAtOnce), 99, clock.timeMs)
            .errorCode,
          0,
        )
      assert.deepEqual(listTransactions(follower), listTransactions(history.world))
    }),
    { numRuns: Number(process.env['RUNS'] ?? 200) },
  )
})
