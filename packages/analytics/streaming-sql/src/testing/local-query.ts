import type { RecordHeader } from '@samsa/protocol'
import { Serdes, TopologyTestDriver } from '@samsa/streams'
import type { ErrorHandlerContext, KeyValueStore, SessionStore, WindowStore } from '@samsa/streams'
import { listSteps, planSources } from '../plan/plan.ts'
import type { QueryPlan } from '../plan/plan.ts'
import { buildTopology } from '../topology/build-topology.ts'
import type { QueryRuntime } from '../topology/runtime.ts'

/** A record of a topic in memory. */
export interface LocalRecord {
  readonly topic: string
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly timestamp: number
  readonly headers: readonly RecordHeader[]
  /** The swap of a rebuilt table has written it. */
  readonly isCorrection?: true
}

/** A record that could not be read, or whose result could not be written. */
export interface DeadLetter {
  readonly topic: string
  readonly offset: number
  readonly error: Error
}

const BYTES = { key: Serdes.bytes, value: Serdes.bytes }

/** The topology of a plan on the test driver. */
export class LocalQuery {
  readonly plan: QueryPlan
  readonly driver: TopologyTestDriver
  /** How many records of the engine it has seen, also of topics that it does not read. */
  position = 0
  /** Before this position it only reads the tables that it needs from their beginning. */
  startsAt = 0
  readonly #topics: ReadonlySet<string>
  readonly #fromBeginning: ReadonlySet<string>

  constructor(plan: QueryPlan, runtime: QueryRuntime, onDeadLetter: (letter: DeadLetter) => void) {
    const skip = (error: Error, context: ErrorHandlerContext): 'continue' => {
      onDeadLetter({ topic: context.topic ?? '', offset: context.offset, error })
      return 'continue'
    }
    this.plan = plan
    this.#topics = new Set(planSources(plan).map(({ topic }) => topic))
    this.#fromBeginning = new Set(
      listSteps(plan.step).flatMap((step) =>
        step.kind === 'read' && step.isFromBeginning ? step.source.topic : [],
      ),
    )
    const config = {
      deserializationExceptionHandler: skip,
      productionExceptionHandler: skip,
      statestoreCacheMaxBytes: 0,
    }
    // The driver has one task, so there are no results to merge.
    const { output: _, ...unmerged } = plan
    const topology = buildTopology(unmerged, runtime)
    this.driver = new TopologyTestDriver(topology, config, 0, { joinsAsOnCluster: true })
  }

  /** Continues where the query that it replaces has stopped, with the contents of its stores. */
  async takeOver({ driver: old, position, startsAt }: LocalQuery): Promise<void> {
    await Promise.all([old.settle(), this.driver.settle()])
    const own = this.driver.getAllStateStores()
    for (const [name, { kind }] of old.getAllStateStores()) {
      if (!own.has(name)) continue
      const pair = <Store>() => [old, this.driver].map((one) => one.getStateStore<Store>(name))
      if (kind === 'window') {
        const [from, to] = pair<WindowStore<unknown, unknown>>()
        for (const { key, value } of from!.all()) to!.put(key.key, value, key.start)
      } else if (kind === 'session') {
        const [from, to] = pair<SessionStore<unknown, unknown>>()
        for (const { key, value } of from!.fetchRange(null, null)) to!.put(key, value)
      } else {
        const [from, to] = pair<KeyValueStore<unknown, unknown>>()
        to!.putAll(from!.all())
      }
    }
    this.position = position
    this.startsAt = startsAt
    old.close()
    // At a commit the stores pass on what was put into them, but those are not new results.
    this.driver.advanceWallClockTime(0)
    await this.results()
  }

  /** Processes a record of one of the query's topics, and returns what the query writes. */
  async process({ topic, key, value, timestamp, headers }: LocalRecord): Promise<LocalRecord[]> {
    const topics = this.position > this.startsAt ? this.#topics : this.#fromBeginning
    if (!topics.has(topic)) return []
    this.driver.createInputTopic(topic, BYTES).pipeInput(key, value, timestamp, headers)
    return await this.results()
  }

  /** Returns what the query has written since the last call. */
  async results(): Promise<LocalRecord[]> {
    await this.driver.settle()
    const topic = this.plan.sink?.topic
    if (topic === undefined) return []
    const records = this.driver.createOutputTopic(topic, BYTES).readRecordsToList()
    return records.map((record) => ({ ...record, topic }))
  }
}
