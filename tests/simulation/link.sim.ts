// A link between two clusters of three nodes, under transactions, compaction and deleted records,
// while nodes of both are killed, paused and cut off. By the seed it ends with a promotion, with a
// failover in the middle of the load, or with a source that loses acknowledged records.
import { isDeepStrictEqual } from 'node:util'
import type { Kafka } from '@samsa/client'
import { isTakenOver } from '@samsa/link'
import type { Links, LinkView } from '@samsa/link'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import type { Scenario } from '@samsa/sim'
import { assert } from '@samsa/stdx'
import { createTopics, GROUP, PARTITIONS, readOrders } from './link/link-workload.ts'
import { SourceLoad, writeLocally } from './link/link-workload.ts'
import { LinkedClusters, recordsOf } from './link/linked-clusters.ts'
import type { Side } from './link/linked-clusters.ts'

const FAULTS = 4
const PATIENCE_MS = 150_000
const PLACES = Object.entries(PARTITIONS).flatMap(([topic, count]) =>
  Array.from({ length: count }, (_, index) => [topic, index] as const),
)

export const scenario: Scenario = {
  name: 'link',
  async run(seed, print) {
    const config = { 'log.cleaner.backoff.ms': '2000', 'log.cleaner.min.cleanable.ratio': '0.01' }
    const clusters = new LinkedClusters(seed, { size: 3, config, print })
    await clusters.nodes.ready()
    await clusters.nodes.client(async (_, world) => {
      const play = new Play(clusters, world, print)
      await play.begin()
      for (let round = 0; round < FAULTS; round++) await play.fault(['source', 'target'])
      await play[(['promote', 'failOver', 'loseRecords'] as const)[seed % 3] ?? 'promote']()
    })
  },
}

class Play {
  readonly #clusters: LinkedClusters
  readonly #world: World
  readonly #print: ((line: string) => void) | undefined
  readonly #source: Kafka
  readonly #target: Kafka
  readonly #links: Links
  readonly #load: SourceLoad
  #loaded: Promise<void> | undefined
  /** All that was ever committed on each side, by partition and offset. */
  readonly #seen = { source: new Map<string, string>(), target: new Map<string, string>() }
  readonly #readTo = new WeakMap<object, number>()
  #isWatching = true

  constructor(clusters: LinkedClusters, world: World, print?: (line: string) => void) {
    this.#clusters = clusters
    this.#world = world
    this.#print = print
    this.#source = clusters.kafka('source', world)
    this.#target = clusters.kafka('target', world)
    this.#links = clusters.links(world)
    this.#load = new SourceLoad(this.#source, world)
  }

  async begin(): Promise<void> {
    const { clock, random } = this.#world
    await createTopics(this.#source)
    this.#loaded = this.#load.run()
    await sleep(clock, random.below(15_000))
    await this.#clusters.link(this.#world)
    this.#watch().catch((error) => this.#clusters.nodes.simulation.fail(error))
    await this.fault(['target'])
    await this.#source.admin().createPartitions({ events: { total: PARTITIONS.events } })
  }

  async fault(sides: readonly Side[]): Promise<void> {
    const { clock, random } = this.#world
    const { ids, nodes } = this.#clusters
    const { network } = nodes.simulation
    await sleep(clock, random.below(4000))
    const candidates = sides.flatMap((side) => ids[side])
    const id = candidates[random.below(candidates.length)] ?? 1
    const machines = this.#clusters.machines(id)
    const namesOf = (some: readonly number[]): string[] =>
      some.flatMap((n) => this.#clusters.machines(n).map(({ name }) => name))
    const peers = (ids.source.includes(id) ? ids.source : ids.target).filter((n) => n !== id)
    const kind = ['kill', 'kill', 'losePower', 'pause', 'peers', 'link'][random.below(6)]
    this.#print?.(`fault: ${kind} of node ${id}`)
    if (kind === 'peers') network.partition(namesOf([id]), namesOf(peers))
    else if (kind === 'link') network.partition(namesOf(ids.source), namesOf(ids.target))
    else for (const machine of machines) machine[kind as 'kill' | 'losePower' | 'pause']()
    await sleep(clock, random.below(random.below(3) === 0 ? 20_000 : 3000))
    network.heal()
    for (const machine of machines)
      if (kind === 'pause') machine.resume()
      else if (!machine.isRunning) machine.start()
    // A second loss of power before that could lose acknowledged records.
    if (kind === 'losePower') await this.#inSync()
    else await this.#until('the node is back', () => nodes.isReady(id))
  }

  async promote(): Promise<void> {
    await this.#until('the promotion is stored', () => this.#setState('promoting'))
    await sleep(this.#world.clock, 5000)
    const { mirrors } = await this.#links.view('old')
    assert(!mirrors.some(({ state }) => state === 'promoted'), 'promoted under load')
    this.#load.isStopped = true
    await this.#loaded
    await Promise.all([this.fault(['source', 'target']), this.#untilWritable()])
    await this.#inSync()
    for (const [topic, index] of PLACES) {
      const [theirs] = this.#clusters.logs('source', topic, index)
      for (const ours of this.#clusters.logs('target', topic, index)) {
        assert(ours.logEndOffset === theirs?.logEndOffset, `${topic}-${index} ends elsewhere`)
        const copied = recordsOf(ours, theirs.logStartOffset)
        const isWhole = isDeepStrictEqual(kept(topic, copied), kept(topic, recordsOf(theirs)))
        assert(isWhole, `${topic}-${index} differs from its source`)
      }
    }
    const expected = await readOrders(this.#source, GROUP)
    const [next] = await this.#takeOver()
    assert(isDeepStrictEqual(next, expected), 'the group does not continue at its next record')
  }

  async failOver(): Promise<void> {
    await this.#until('all mirrors exist', () => this.#areAll((status) => status !== undefined))
    const machines = this.#clusters.ids.source.flatMap((id) => this.#clusters.machines(id))
    this.#observe('source')
    for (const machine of machines) machine.kill()
    this.#load.isStopped = true
    await this.#until('the failover is stored', () => this.#setState('promoted'))
    await Promise.all([this.fault(['target']), this.#untilWritable()])
    const [next, all] = await this.#takeOver()
    for (const place of all.keys()) {
      const [partition = 0, offset = 0] = place.split('@').map(Number)
      const wasRead = offset < (this.#load.committed[partition] ?? 0)
      assert(wasRead || next.has(place), `the group skips ${place}`)
    }
  }

  /** All nodes of the source lose what they have not flushed, and write other records there. */
  async loseRecords(): Promise<void> {
    const { clock } = this.#world
    await this.#until('all mirrors exist', () => this.#areAll((status) => status !== undefined))
    this.#observe('target')
    this.#isWatching = false
    const machines = this.#clusters.ids.source.flatMap((id) => this.#clusters.machines(id))
    for (const machine of machines) machine.losePower()
    for (const machine of machines) machine.start()
    await sleep(clock, 40_000)
    this.#load.isStopped = true
    await this.fault(['target'])
    // No committed record of a mirror changes.
    this.#observe('target')
    await this.#until('each partition of orders is a copy, or has stopped', async () => {
      const { mirrors } = await this.#links.view('old')
      const statuses = mirrors.find(({ topic }) => topic === 'orders')?.partitions ?? []
      return [0, 1].every((index) => {
        const recordsAt = (side: Side) =>
          this.#clusters.logs(side, 'orders', index).map((log) => recordsOf(log))
        const isCopy = isDeepStrictEqual(recordsAt('source'), recordsAt('target'))
        const { state, problem } = statuses[index] ?? {}
        return isCopy || state === 'diverged' || problem?.includes('The source ends') === true
      })
    })
  }

  /** Writes locally. Returns the source's records that the group reads next, and all of them. */
  async #takeOver(): Promise<[Map<string, string>, Map<string, string>]> {
    const written = await writeLocally(this.#target)
    const [next, all] = [
      await readOrders(this.#target, GROUP),
      await readOrders(this.#target, 'new'),
    ]
    for (const values of [next, all]) {
      const local = [...values].filter(([, value]) => value.startsWith('local'))
      const isComplete = isDeepStrictEqual(
        new Set(local.map(([, value]) => value)),
        new Set(written),
      )
      assert(
        isComplete && local.length === written.length,
        `of the local records came ${local.join()}`,
      )
      for (const [place] of local) values.delete(place)
    }
    return [next, all]
  }

  /** Until the cutover, each record of a mirror is the source's, and no group is beyond them. */
  async #watch(): Promise<void> {
    const admin = this.#target.admin()
    while (this.#isWatching) {
      this.#observe('source', false)
      this.#observe('target', false)
      for (const [place, record] of this.#seen.target)
        assert((this.#seen.source.get(place) ?? record) === record, `${place} is not the source's`)
      const groups = await admin.listConsumerGroupOffsets({ [GROUP]: null }, { timeoutMs: 500 })
      const offsets = groups.get(GROUP)
      for (const index of offsets instanceof Error ? [] : [0, 1]) {
        const { offset = 0 } = Object(Object(offsets).get(`orders-${index}`))
        const logs = this.#clusters.logs('target', 'orders', index)
        const isMirrored =
          logs.length < 3 || logs.some(({ logEndOffset }) => offset <= logEndOffset)
        assert(isMirrored, `the group is beyond the mirror of orders-${index}`)
      }
      await sleep(this.#world.clock, 1500)
    }
  }

  /** Reads what is new in each log, or with `isWhole` all again. */
  #observe(side: Side, isWhole = true): void {
    for (const [topic, index] of PLACES)
      for (const log of this.#clusters.logs(side, topic, index))
        for (const [offset, record] of recordsOf(log, isWhole ? 0 : this.#readTo.get(log))) {
          this.#readTo.set(log, offset + 1)
          const place = `${topic}-${index}@${offset}`
          assert((this.#seen[side].get(place) ?? record) === record, `${place} has changed`)
          this.#seen[side].set(place, record)
        }
  }

  async #setState(state: 'promoting' | 'promoted'): Promise<boolean> {
    if (state === 'promoted') this.#isWatching = false
    return (await this.#links.setState('old', [], { state })).length >= 0
  }

  async #untilWritable(): Promise<void> {
    await this.#until('all mirrors are writable', () => this.#areAll(isTakenOver))
    this.#isWatching = false
  }

  async #areAll(holds: typeof isTakenOver): Promise<boolean | LinkView> {
    const view = await this.#links.view('old')
    const statuses = view.mirrors.flatMap(({ partitions }) => partitions)
    return (statuses.length === PLACES.length && statuses.every(holds)) || view
  }

  async #inSync(): Promise<void> {
    const { nodes, ids } = this.#clusters
    await this.#until('all replicas are in sync', async () => {
      for (const side of ['source', 'target'] as const) {
        if (!ids[side].some((id) => nodes.machine(id).isRunning)) continue
        if (!ids[side].every((id) => nodes.isReady(id))) return false
        await using admin = (side === 'source' ? this.#source : this.#target).admin()
        const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name)
        const topics = [...(await admin.describeTopics(names)).all().values()]
        if (topics.some(({ partitions }) => partitions.some(({ isr }) => isr.length < 3)))
          return false
      }
      return true
    })
    await sleep(this.#world.clock, 1500)
  }

  /** Any result but true is shown if it never comes. */
  async #until(what: string, check: () => unknown): Promise<void> {
    const { clock } = this.#world
    const endMs = clock.monotonicMs() + PATIENCE_MS
    for (;;) {
      const result = await Promise.resolve().then(check).catch(String)
      if (result === true) return
      assert(
        clock.monotonicMs() < endMs,
        () => `waited in vain until ${what}: ${JSON.stringify(result)}`,
      )
      await sleep(clock, 500)
    }
  }
}

/** Each cluster compacts at its own times, so only the last record of each key is compared. */
function kept(topic: string, records: Map<number, string>): unknown {
  if (topic !== 'table') return records
  return new Map(
    Array.from(records, ([offset, record]) => [record.split(' ')[1], [offset, record]]),
  )
}
