import { KafkaClientError, partitionKey } from '@samsa/client'
import type { Consumer, TopicPartition } from '@samsa/client'
import { Schema } from '@samsa/connect'
import type { ConfigOf, SourceRecord, SourceTask, SourceTaskContext } from '@samsa/connect'
import { recordsIn } from '@samsa/service-kit/cluster'
import { parseFlow, intervalMsOf, repeat } from '../coordination.ts'
import type { Flow } from '../flow.ts'
import { groupOffsets, partitionCounts, readCheckpoints, fetchSpans } from '../reading.ts'
import type { GroupOffset } from '../reading.ts'
import { checkpointFormat, offsetSyncFormat } from '../records.ts'
import type { Checkpoint } from '../records.ts'
import type { checkpointSettings } from '../settings.ts'
import { SyncHistory } from './sync-history.ts'

/** The last checkpoints of one group, by `partitionKey` in the target. */
type Checkpoints = Map<string, Checkpoint>

export class MirrorCheckpointTask implements SourceTask {
  readonly #context: SourceTaskContext
  readonly #flow: Flow
  readonly #syncConsumer: Consumer
  readonly #histories = new Map<string, SyncHistory>()
  /** Only the newest checkpoint of a partition waits, however long the connector is paused. */
  readonly #unsent = new Set<Checkpoint>()
  #byGroup: Map<string, Checkpoints> | undefined
  #nextSyncOffset = 0
  /** How often all groups were translated. */
  #rounds = 0
  /** The id of each copy, and from which round on its checkpoints fit it. */
  readonly #copies = new Map<string, { topicId: string; firstRound: number }>()
  #latencyMs = 0

  constructor(
    config: ConfigOf<typeof checkpointSettings>,
    context: SourceTaskContext,
    groups: readonly string[],
  ) {
    this.#context = context
    const { source, target, offsetSyncs } = (this.#flow = parseFlow(context))
    this.#syncConsumer = this.#flow.consumer(offsetSyncs.side)
    context.gauge('checkpoint-latency-ms', () => this.#latencyMs, { source, target })
    void repeat(
      context,
      'translate the offsets of groups',
      intervalMsOf(config, 'emit.checkpoints'),
      async () => {
        this.#byGroup ??= await this.#readCheckpoints(groups)
        await this.#readSyncs()
        await this.#forEachGroup((group, checkpoints) =>
          this.#translate(group, checkpoints),
        ).finally(() => this.#rounds++)
      },
    )
    const syncMs = intervalMsOf(config, 'sync.group.offsets')
    if (syncMs !== undefined)
      void repeat(context, 'commit translated offsets', syncMs, () =>
        this.#forEachGroup((group, checkpoints) => this.#commit(group, checkpoints)),
      )
  }

  async poll(): Promise<SourceRecord[]> {
    await this.#context.sleep(200)
    const records = Array.from(this.#unsent, (checkpoint) => ({
      sourcePartition: {
        partition: checkpoint.partition,
        topic: checkpoint.topic,
        group: checkpoint.group,
      },
      sourceOffset: { offset: 0 },
      topic: this.#flow.checkpointsTopic,
      partition: 0,
      timestamp: this.#context.world.clock.nowMs(),
      keySchema: Schema.bytes(),
      valueSchema: Schema.bytes(),
      ...checkpointFormat.encode(checkpoint),
    }))
    this.#unsent.clear()
    return records
  }

  commitRecord({ timestamp = 0 }: SourceRecord): void {
    this.#latencyMs = this.#context.world.clock.nowMs() - timestamp
  }

  async stop(): Promise<void> {
    await this.#flow.close()
  }

  async #readCheckpoints(groups: readonly string[]): Promise<Map<string, Checkpoints>> {
    await using consumer = this.#flow.consumer('target')
    try {
      return await readCheckpoints(
        this.#flow.admin('target'),
        consumer,
        this.#flow.checkpointsTopic,
        groups,
      )
    } catch (error) {
      if (!KafkaClientError.is(error, 'TOPIC_AUTHORIZATION_FAILED')) throw error
      this.#context.log.warn(
        'Not authorized to read earlier checkpoints, so new ones may be behind them',
        {
          topic: this.#flow.checkpointsTopic,
        },
      )
      return new Map(groups.map((group) => [group, new Map()]))
    }
  }

  async #readSyncs(): Promise<void> {
    const { side, topic } = this.#flow.offsetSyncs
    const [span] = await fetchSpans(this.#flow.admin(side), topic)
    if (span === undefined) return
    const start =
      this.#nextSyncOffset > span.end ? span.start : Math.max(span.start, this.#nextSyncOffset)
    for await (const record of recordsIn(this.#syncConsumer, { ...span, start })) {
      this.#nextSyncOffset = record.offset + 1
      const sync = offsetSyncFormat.decode(record)
      if (sync === undefined) continue
      const key = partitionKey(sync.topic, sync.partition)
      const history = this.#histories.get(key) ?? new SyncHistory()
      this.#histories.set(key, history)
      if (sync.downstream < history.lastDownstream) this.#restart(sync)
      history.add(sync)
    }
  }

  /** The copy of this source partition was created again, so its checkpoints mean nothing. */
  #restart({ topic, partition }: TopicPartition): void {
    for (const checkpoints of this.#byGroup?.values() ?? []) {
      const last = checkpoints.get(partitionKey(this.#flow.remoteTopic(topic), partition))
      if (last !== undefined) this.#emit(checkpoints, { ...last, downstream: 0 })
    }
  }

  #emit(checkpoints: Checkpoints, checkpoint: Checkpoint): void {
    const key = partitionKey(checkpoint.topic, checkpoint.partition)
    const last = checkpoints.get(key)
    if (last !== undefined) this.#unsent.delete(last)
    checkpoints.set(key, checkpoint)
    this.#unsent.add(checkpoint)
  }

  /** A group that fails does not hold up the others. */
  async #forEachGroup(
    work: (group: string, checkpoints: Checkpoints) => Promise<void>,
  ): Promise<void> {
    let failure: Error | undefined
    for (const [group, checkpoints] of this.#byGroup ?? []) {
      if (this.#context.signal.aborted) return
      await work(group, checkpoints).catch(
        (cause: unknown) => (failure ??= new Error(`Group ${group}: ${String(cause)}`, { cause })),
      )
    }
    if (failure !== undefined) throw failure
  }

  async #translate(group: string, checkpoints: Checkpoints): Promise<void> {
    for (const [sourceKey, committed] of await groupOffsets(this.#flow.admin('source'), group)) {
      const { offset: upstream, partition, metadata } = committed
      if (!this.#flow.copies(committed.topic)) continue
      const topic = this.#flow.remoteTopic(committed.topic)
      const last = checkpoints.get(partitionKey(topic, partition))
      const history = this.#histories.get(sourceKey)
      const downstream = history?.translate(upstream)
      const checkpoint = {
        group,
        topic,
        partition,
        upstream,
        downstream: downstream ?? 0,
        metadata,
      }
      if (history === undefined || downstream === undefined) {
        // The group went back before all offset syncs, so its last checkpoint would skip records.
        if (last !== undefined && upstream < last.upstream) this.#emit(checkpoints, checkpoint)
        continue
      }
      // A checkpoint only goes back if the group or the copy did.
      const isNoProgress =
        last !== undefined && upstream >= last.upstream && downstream <= last.downstream
      if (!isNoProgress || last.downstream > history.lastDownstream + 1)
        this.#emit(checkpoints, checkpoint)
    }
  }

  async #commit(group: string, checkpoints: Checkpoints): Promise<void> {
    const admin = this.#flow.admin('target')
    const committed = await groupOffsets(admin, group)
    // Earlier checkpoints come from a topic. One of its records must not move a group in a topic
    // that is not mirrored.
    const ahead = [...checkpoints].flatMap(
      ([key, { topic, partition, downstream: offset, metadata }]) =>
        this.#flow.isCopy(topic) && offset > (committed.get(key)?.offset ?? -1)
          ? [{ topic, partition, offset, metadata }]
          : [],
    )
    const existing = ahead.length === 0 ? [] : await this.#inCurrentCopies(ahead)
    if (existing.length === 0) return
    try {
      const errors = (await admin.alterConsumerGroupOffsets(group, existing)).errors().values()
      for (const error of errors)
        if (!KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error
    } catch (error) {
      // The coordinator rejects the commit while the group has members.
      if (!KafkaClientError.is(error, 'UNKNOWN_MEMBER_ID')) throw error
    }
  }

  /** Leaves out the offsets that may be of a deleted copy, and would skip records in a new one. */
  async #inCurrentCopies(offsets: readonly GroupOffset[]): Promise<GroupOffset[]> {
    const admin = this.#flow.admin('target')
    const topics = new Set(offsets.map(({ topic }) => topic))
    // `listOffsets` would wait for a missing partition until its timeout, once for each group.
    const counts = await partitionCounts(admin, [...topics])
    const existing = offsets.filter(({ topic, partition }) => partition < (counts.get(topic) ?? 0))
    if (existing.length === 0) return []
    const ends = await admin.listOffsets(
      existing.map(({ topic, partition }) => ({ topic, partition, offset: 'latest' })),
    )
    // The ids are read after the ends, so that no end of a new copy passes as one of the old.
    for (const [topic, described] of await admin.describeTopics([...topics])) {
      const before = this.#copies.get(topic)
      if (described instanceof Error || described.topicId === before?.topicId) continue
      // The current round may have read the offset syncs too early.
      const firstRound = before === undefined ? 0 : this.#rounds + 2
      this.#copies.set(topic, { topicId: described.topicId, firstRound })
    }
    return existing.filter(({ topic, partition, offset }) => {
      const end = ends.get(partitionKey(topic, partition))
      if (end instanceof KafkaClientError && !end.retriable) throw end
      if (end === undefined || end instanceof Error) return false
      return offset <= end.offset && this.#rounds >= (this.#copies.get(topic)?.firstRound ?? 0)
    })
  }
}
