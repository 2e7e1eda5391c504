import assert from 'node:assert/strict'
import type { EncodedRecord, AppendEffect } from '@samsa/coordinator'
import { ScriptedEffects } from '@samsa/coordinator/testing'
import { decodeGroupRecord, encodeGroupRecord, GroupShard } from '../src/index.ts'
import type { Effect, GroupRecord, GroupSettings, ShareStateRequest } from '../src/index.ts'
import { ScriptedTopics } from './scripted-topics.ts'

const NOT_COORDINATOR = 16

/** A record with the producer of its transaction (-1: none), or the marker that ended one. */
type LogEntry =
  | (EncodedRecord & { readonly producerId: number })
  | { readonly producerId: number; readonly isCommitted: boolean }

/** Runs a shard as a broker does, over a log in memory. */
export class ScriptedHost extends ScriptedEffects<GroupRecord, ShareStateRequest> {
  readonly #settings: GroupSettings
  readonly topics = new ScriptedTopics()
  readonly log: LogEntry[] = []
  /** Requests to share coordinators, which the test responds. */
  readonly stateRequests: ShareStateRequest[] = []
  shard: GroupShard

  constructor(settings: GroupSettings) {
    super()
    this.#settings = settings
    this.shard = new GroupShard(settings, undefined, this.topics)
    this.perform(this.shard.loaded(this.nowMs))
  }

  /** A topic is created, grows, or with 0 partitions is deleted, and the shard is notified. */
  setTopic(name: string, partitionCount: number): void {
    const hasCreated = this.topics.topic(name) === undefined
    this.topics.set(name, partitionCount)
    this.perform(this.shard.topicsChanged(this.nowMs, { changed: [name], hasCreated }))
  }

  /** A new shard, loaded from the log alone. */
  loadedShard(): GroupShard {
    const shard = new GroupShard(this.#settings, undefined, this.topics)
    this.log.forEach((entry, offset) => {
      if ('isCommitted' in entry) {
        shard.endTransaction(entry.producerId, entry.isCommitted)
        return
      }
      const record = decodeGroupRecord(entry.key, entry.value)
      if (record !== undefined) shard.apply(record, offset, entry.producerId)
    })
    return shard
  }

  /** Removes the tombstones of this type, as for a load that compaction overtakes. */
  dropTombstones(type: GroupRecord['type']): void {
    const kept = this.log.filter(
      (entry) =>
        'isCommitted' in entry ||
        entry.value !== null ||
        decodeGroupRecord(entry.key, null)?.type !== type,
    )
    assert.ok(kept.length < this.log.length, 'the log has such a tombstone')
    this.log.splice(0, Infinity, ...kept)
  }

  /** A marker is written and applied. */
  endTransaction(producerId: number, isCommitted: boolean): void {
    this.log.push({ producerId, isCommitted })
    this.shard.endTransaction(producerId, isCommitted)
  }

  /** The coordinator moves: parked requests get responses, and another one loads the log. */
  restart(): void {
    this.unload(this.shard.unloaded(this.nowMs), NOT_COORDINATOR)
    this.shard = this.loadedShard()
    this.perform(this.shard.loaded(this.nowMs))
  }

  protected override wake(key: string): readonly Effect[] {
    return this.shard.wake(this.nowMs, key)
  }

  protected override write({
    records,
    isApplied,
    producer,
  }: AppendEffect<GroupRecord, ShareStateRequest>): void {
    assert.ok(records.length > 0, 'an append has records')
    const producerId = producer?.producerId ?? -1
    for (const record of records) {
      this.log.push({ ...encodeGroupRecord(record), producerId })
      if (isApplied) this.shard.apply(record, this.log.length - 1, producerId)
    }
  }

  protected override outside(request: ShareStateRequest): void {
    this.stateRequests.push(request)
  }
}
