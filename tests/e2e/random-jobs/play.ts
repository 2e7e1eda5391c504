// Runs a job in its mode, and compares its topics and stores with DuckDB's rows.
import assert from 'node:assert/strict'
import type { Admin } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { messageOf, Prng, sumOf } from '@samsa/stdx'
import {
  askDuckDb,
  printRows,
} from '../../../packages/analytics/streaming-sql/test/random-queries/reference.ts'
import { ask, dslEngine, sqlEngine } from './engines.ts'
import type { Engine } from './engines.ts'
import { describeJob } from './job.ts'
import type { Job, Query } from './job.ts'
import { inputRecords, readOutput } from './records.ts'
import type { Server, Stage } from './stage.ts'

/** The input is written in about this many parts. */
const SLICES = 50
const INTERRUPTIONS = 2
/** A result must stay right for longer than a commit and a wait for an idle partition take. */
const STAYS_MS = 2500

/** Resolves to the printed rows of each query. It cannot run inside the simulator. */
export async function expectedRows({ queries, inputs }: Job): Promise<string[][]> {
  const texts = queries.map(({ duckdb }) => duckdb)
  return (await askDuckDb(texts, inputs)).map(printRows)
}

export class Play {
  readonly #job: Job
  readonly #stage: Stage
  readonly #random: Prng
  readonly #engine: Engine
  readonly #unsent: ReturnType<typeof inputRecords>
  readonly #producer: ReturnType<Stage['kafka']['producer']>

  constructor(job: Job, stage: Stage) {
    const random = new Prng(job.seed).fork()
    this.#job = job
    this.#stage = stage
    this.#random = random
    this.#engine = (job.topology ? dslEngine : sqlEngine)(stage, random.fork(), job)
    this.#unsent = inputRecords(job, random)
    this.#producer = stage.kafka.producer()
  }

  /** Rejects with the job, the query and some of the rows that differ. */
  async run(expected: readonly string[][]): Promise<void> {
    const { mode, queries } = this.#job
    const random = this.#random
    await this.#createTopics()
    if (mode === 'backlog') await this.#write(Infinity, 0)
    else if (mode !== 'live') await this.#write(random.pick([0, SLICES / 5]), 0)
    for (const server of this.#stage.servers) server.start(0)
    await this.#awaitServers()
    await this.#engine.deploy()
    for (let round = 0; round < INTERRUPTIONS && mode !== 'backlog'; round++) {
      await this.#seeProgress()
      await this.#write(random.between(1, 6), 300)
      if (mode === 'paused') await this.#pause()
      else if (mode === 'killed') await this.#kill()
      else await this.#sleep(random.below(3000))
    }
    await this.#write(Infinity, 200)
    const compare = async (): Promise<void> => {
      for (const [index, query] of queries.entries()) await this.#compare(query, expected[index]!)
    }
    await this.#eventually(async () => {
      await compare()
      await this.#sleep(STAYS_MS)
      await compare()
    })
  }

  async #createTopics(): Promise<void> {
    const { id, sources, queries, topology } = this.#job
    const inputs = sources.map(({ topic, partitions }) => ({ name: topic, partitions }))
    const global = `${id}_GLOBAL`
    const others = [global, ...queries.map(({ name }) => name)].map((name) => ({
      name,
      partitions: this.#random.between(1, 8),
    }))
    await using admin = this.#stage.kafka.admin()
    const created = await admin.createTopics(topology ? [...inputs, ...others] : inputs)
    created.all()
    // A global table follows no time: it is only complete if it is written before the start.
    const copied = topology ? this.#unsent.filter(({ topic }) => topic === `${id}_T1`) : []
    await this.#producer.sendAll(copied.map((record) => ({ ...record, topic: global })))
  }

  /** Resolves to the topics that have got records. */
  async #write(slices: number, maxPauseMs: number): Promise<Set<string>> {
    const topics = new Set<string>()
    const size = Math.ceil(this.#job.inputs.length / SLICES)
    for (let slice = 0; slice < slices && this.#unsent.length > 0; slice++) {
      const records = this.#unsent.splice(0, size)
      for (const { topic } of records) topics.add(topic)
      await this.#producer.sendAll(records)
      await this.#sleep(this.#random.below(maxPauseMs))
    }
    return topics
  }

  async #pause(): Promise<void> {
    await this.#engine.pause()
    await this.#write(this.#random.between(4, 10), 100)
    await this.#sleep(this.#random.below(3000))
    await this.#engine.resume()
  }

  /** After a long absence the others have taken over. A server may return with an empty or old disk. */
  async #kill(): Promise<void> {
    const random = this.#random
    const { servers } = this.#stage
    const victims: readonly Server[] = random.chance(0.3) ? servers : [random.pick(servers)!]
    await Promise.all(victims.map(async (server) => await server.kill()))
    await this.#write(random.between(4, 10), 100)
    if (victims.length < servers.length && random.chance(0.3)) await this.#sleep(13_000)
    for (const server of victims) server.start(random.pick([0, 0, 1]))
    await this.#awaitServers()
  }

  async #awaitServers(): Promise<void> {
    for (const server of this.#stage.servers)
      await this.#eventually(() => ask(this.#stage, server, '/info'))
  }

  /** Otherwise all input would be a backlog, and a kill would interrupt nothing. */
  async #seeProgress(): Promise<void> {
    const { sources, queries } = this.#job
    await using admin = this.#stage.kafka.admin()
    const groups = Object.fromEntries((await this.#awaitGroups(admin)).map((id) => [id, null]))
    const committed = async (): Promise<number> => {
      const byGroup = (await admin.listConsumerGroupOffsets(groups)).all().values()
      const offsets = [...byGroup].flatMap((group) => [...group.all().values()])
      return sumOf(offsets, (found) => found?.offset ?? 0)
    }
    const before = await committed()
    const written = await this.#write(this.#random.between(4, 10), 300)
    const used = sources.filter(({ name }) => queries.some(({ ours }) => ours.includes(name)))
    if (used.some(({ topic }) => written.has(topic)))
      await this.#eventually(async () =>
        assert.ok((await committed()) > before, 'Nothing is committed'),
      )
  }

  /** Resolves to the ids of the job's groups, when each has all servers. */
  async #awaitGroups(admin: Admin): Promise<string[]> {
    const { id, servers, topology, queries } = this.#job
    const applications = topology ? 1 : queries.flatMap(({ ours }) => ours.match(/;/g)).length
    return await this.#eventually(async () => {
      const all = (await admin.listGroups()).groups.map(({ groupId }) => groupId)
      const own = all.filter((groupId) => groupId === id || groupId.includes(`${id}_`))
      assert.equal(own.length, applications, 'Some queries have no group')
      for (const [groupId, { state, members }] of (await admin.describeConsumerGroups(own)).all())
        assert.ok(state === 'Stable' && members.length === servers, `${groupId} is ${state}`)
      return own
    })
  }

  async #compare(query: Query, expected: readonly string[]): Promise<void> {
    const { kind, window } = query
    const output = printRows(await readOutput(this.#stage.kafka, query))
    assertRows('topic', query, output, expected)
    if (kind === 'STREAM') return
    const stored = printRows(
      (await this.#engine.readStore(query)).map((row) => ({ ...row, TS: 0 })),
    )
    const mayExpire = window !== undefined && window.retentionMs === undefined
    const expired = mayExpire ? without(expected, stored) : []
    assertRows('store', query, stored, without(expected, expired))
  }

  async #eventually<T>(check: () => Promise<T>): Promise<T> {
    const { world, patienceMs, print } = this.#stage
    const startMs = world.clock.monotonicMs()
    for (;;) {
      try {
        return await check()
      } catch (error) {
        const waitedMs = world.clock.monotonicMs() - startMs
        if (waitedMs > patienceMs) assert.fail(`${describeJob(this.#job)}\n${messageOf(error)}`)
        print?.(
          `${this.#job.id} after ${waitedMs.toFixed(0)} ms: ${messageOf(error).split('\n')[0]}`,
        )
        await this.#sleep(Math.min(5000, 300 + waitedMs / 4))
      }
    }
  }

  #sleep(delayMs: number): Promise<void> {
    return sleep(this.#stage.world.clock, delayMs)
  }
}

function assertRows(
  place: string,
  query: Query,
  found: readonly string[],
  expected: readonly string[],
): void {
  const missing = without(expected, found)
  const extra = without(found, expected)
  const lines = [
    `The ${place} ${query.name} lacks ${missing.length} of ${expected.length} rows, and has ${extra.length} others.`,
    ...missing.slice(0, 4).map((row) => `- ${row}`),
    ...extra.slice(0, 4).map((row) => `+ ${row}`),
    query.ours,
  ]
  assert.ok(missing.length + extra.length === 0, lines.join('\n'))
}

/** Each of `others` removes one equal row. */
function without(rows: readonly string[], others: readonly string[]): string[] {
  const equals = Map.groupBy(others, (row) => row)
  return rows.filter((row) => equals.get(row)?.pop() === undefined)
}
