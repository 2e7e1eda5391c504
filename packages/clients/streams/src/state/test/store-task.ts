import type { Clock } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'

import type { RecordContext } from '../../processor/processor.ts'
import type { Headers, StreamRecord } from '../../processor/record.ts'
import { Serdes } from '../../serdes/serdes.ts'
import type { StoreBuilder, StoreHost } from '../store-builder.ts'
import type { StorePartition } from '../store-partition.ts'
import { TaskState } from '../task-state.ts'
import { ThreadState } from '../thread-state.ts'

export const stringSerdes = { key: Serdes.string, value: Serdes.string }
export const stoppedClock: Clock = {
  nowMs: () => 77,
  monotonicMs: () => 0,
  after: () => ({ cancel() {} }),
}
export type Changelog = StreamRecord<Buffer, Buffer | null>[]

/**
 * A task with one store, whose buffers are so small that a few records reach files. It restores
 * from `changelog` and appends to it.
 */
export class StoreTask<S> implements StoreHost {
  record: RecordContext = { topic: 'in', partition: 0, offset: 0, timestamp: 5, headers: [] }
  dropped = 0
  readonly changelog: Changelog
  readonly thread: ThreadState
  readonly state: TaskState
  readonly partition: StorePartition
  readonly store: S

  constructor(
    builder: StoreBuilder<S>,
    { disk = new MemoryDisk(), changelog = [] as Changelog, cacheMaxBytes = 1000 } = {},
  ) {
    this.changelog = changelog
    this.thread = new ThreadState({
      clock: stoppedClock,
      disk,
      cacheMaxBytes,
      writeBufferBytes: 4000,
      blockBytes: 128,
    })
    const stores = [
      { builder, changelogTopic: 'log', isSourceChangelog: false, reprocess: undefined },
    ]
    this.state = new TaskState({
      applicationId: 'app',
      taskId: '0_0',
      partition: 0,
      stores,
      thread: this.thread,
      directory: '/state/app/0_0',
      exactlyOnce: true,
    })
    this.partition = this.state.changelogs[0] as StorePartition
    for (const { key, value, timestamp, headers } of changelog.slice(this.partition.offset))
      this.partition.restore(key, value, timestamp, headers)
    this.state.attach(this)
    this.store = this.state.store(builder.name) as S
  }

  /** The changelog as `key value timestamp`, with bytes in hexadecimal. */
  get logged(): string[] {
    return this.changelog.map(
      ({ key, value, timestamp }) =>
        `${key.toString('hex')} ${value?.toString('hex') ?? null} ${timestamp}`,
    )
  }

  logChange(
    _topic: string,
    key: Buffer,
    value: Buffer | null,
    timestamp: number,
    headers: Headers,
  ): void {
    this.changelog.push({
      key: Buffer.from(key),
      value: value && Buffer.from(value),
      timestamp,
      headers,
    })
  }

  drop(): void {
    this.dropped++
  }

  checkpoint(): void {
    this.state.flushCaches()
    this.state.checkpoint(new Map([['log', this.changelog.length]]), true)
  }
}
