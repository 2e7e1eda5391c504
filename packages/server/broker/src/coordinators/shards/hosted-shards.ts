import type { MetadataDelta } from '@samsa/metadata'
import { code } from '../../base/error-codes.ts'
import { Gather } from '../../base/gather.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { Partition } from '../../replicas/partitions/partition.ts'
import type { CoordinatorEffect } from '@samsa/coordinator'
import type { CoordinatorShard } from './coordinator-shard.ts'
import type { HostedShard } from './hosted-shard.ts'
import { LoadTurns } from './load-turns.ts'

/**
 * The shards of one coordinator on this node. There is one for each partition of the coordinator's
 * topic that this node leads.
 */
export class HostedShards<Record, Outside, Shard extends CoordinatorShard<Record, Outside>> {
  readonly #topic: string
  readonly #partitions: HostedPartitions
  readonly #make: (partition: Partition) => HostedShard<Record, Outside, Shard>
  readonly #shards = new Map<number, HostedShard<Record, Outside, Shard>>()
  readonly #loadTurns = new LoadTurns()
  #isStopped = false

  constructor(
    topic: string,
    partitions: HostedPartitions,
    make: (partition: Partition) => HostedShard<Record, Outside, Shard>,
  ) {
    this.#topic = topic
    this.#partitions = partitions
    this.#make = make
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  get(index: number): HostedShard<Record, Outside, Shard> | undefined {
    return this.#shards.get(index)
  }

  values(): IterableIterator<HostedShard<Record, Outside, Shard>> {
    return this.#shards.values()
  }

  /**
   * Passes a request to the shard of a partition. Returns 0 if the shard will respond, otherwise an
   * error code.
   */
  ask(
    index: number,
    shardCall: (shard: Shard, nowMs: number) => readonly CoordinatorEffect<Record, Outside>[],
  ): number {
    if (this.#isStopped) return code.COORDINATOR_NOT_AVAILABLE
    return this.#shards.get(index)?.ask(shardCall) ?? code.NOT_COORDINATOR
  }

  /** Passes an event to all active shards. */
  tellAll(
    shardCall: (shard: Shard, nowMs: number) => readonly CoordinatorEffect<Record, Outside>[],
  ): void {
    for (const shard of this.#shards.values()) shard.ask(shardCall)
  }

  /**
   * Asks each shard for a list. Calls `done` once, with the entries of all lists or with an error
   * code.
   */
  list<Entry>(
    shardCall: (
      shard: Shard,
      nowMs: number,
      to: (entries: readonly Entry[] | number) => void,
    ) => readonly CoordinatorEffect<Record, Outside>[],
    done: (entries: Entry[] | number) => void,
  ): void {
    if (this.#isStopped) return done(code.COORDINATOR_NOT_AVAILABLE)
    const lists = new Gather<readonly Entry[] | number>()
    for (const hosted of this.#shards.values()) {
      const to = lists.add()
      const error = hosted.ask((shard, nowMs) => shardCall(shard, nowMs, to))
      if (error !== 0) to(error)
    }
    lists.end((all) => {
      // No other broker lists the entries of a shard that has failed. Clients only retry these two
      // errors.
      if (all.includes(code.COORDINATOR_LOAD_IN_PROGRESS)) done(code.COORDINATOR_LOAD_IN_PROGRESS)
      else if (all.every((list) => typeof list !== 'number'))
        done(all.flatMap((entries) => entries))
      else done(code.COORDINATOR_NOT_AVAILABLE)
    })
  }

  /**
   * Loads and unloads shards after the replicas of this node have changed. Without a delta all
   * partitions are checked.
   */
  metadataApplied(delta: MetadataDelta | undefined): void {
    const mustFollow = !this.#isStopped && (delta === undefined || concerns(delta, this.#topic))
    if (mustFollow) this.#follow()
  }

  stop(): void {
    this.#isStopped = true
    for (const shard of this.#shards.values()) shard.unload()
    this.#shards.clear()
  }

  #follow(): void {
    const hosted = this.#partitions.topic(this.#topic)
    for (const [index, shard] of this.#shards) {
      const partition = hosted?.partitions[index]
      // The shard stays loaded if this node was elected again. In a skipped epoch another
      // coordinator may have fenced its markers.
      if (
        partition === shard.partition &&
        partition.isLeader &&
        partition.leaderEpoch <= shard.leaderEpoch + 1
      ) {
        shard.leaderEpoch = partition.leaderEpoch
        continue
      }
      this.#shards.delete(index)
      shard.unload()
    }
    for (const partition of hosted?.partitions ?? []) {
      if (partition?.isLeader !== true || this.#shards.has(partition.index)) continue
      if (partition.log === undefined) continue
      const shard = this.#make(partition)
      this.#shards.set(partition.index, shard)
      shard.load(this.#loadTurns)
    }
  }
}

function concerns(delta: MetadataDelta, topicName: string): boolean {
  for (const topic of delta.changedTopics.values()) if (topic.name === topicName) return true
  for (const name of delta.deletedTopics.values()) if (name === topicName) return true
  return false
}
