import { rejectRecord, RetriableError } from '@samsa/connect'
import type {
  SinkOffset,
  SinkRecord,
  SinkTask,
  SinkTaskContext,
  TopicPartition,
} from '@samsa/connect'
import { UnavailableError } from '@samsa/iceberg'
import type { Catalog } from '@samsa/iceberg'
import { partitionName, sumOf } from '@samsa/stdx'
import { originOf } from './positions.ts'
import { createRouter } from './routing.ts'
import type { Router } from './routing.ts'
import { resolveConfig } from './settings.ts'
import type { IcebergConfig } from './settings.ts'
import { StaleRowsError, TableWriter } from './table-writer.ts'
import type { Context } from './table-writer.ts'

/** A task commits early if it holds this many ids of upserts and deletes, each about 200 bytes. */
const MAX_CHANGED_IDS = 500_000

type TaskContext = Context &
  Pick<SinkTaskContext, 'log' | 'seek' | 'requestCommit' | 'timeout' | 'gauge'>

/**
 * The group's offsets never pass a record that a table lacks, so after a crash the task gets some
 * records again. Each table skips those that its snapshots have (ADR 0055).
 */
export class IcebergSinkTask implements SinkTask {
  readonly #config: IcebergConfig
  readonly #context: TaskContext
  readonly #catalog: Catalog
  readonly #route: Router
  readonly #writers = new Map<string, TableWriter>()
  /** The first record of each partition since the last commit to all tables. */
  readonly #firstWaiting = new Map<string, SinkOffset>()
  #commitAtMs = Infinity
  /** The waiting rows were dropped, and their records must be read again. */
  #mustRewind = false
  /** A record has failed the task, so the dead letters before it may not be stored. */
  #isInterrupted = false

  constructor(context: TaskContext, catalog: Catalog) {
    this.#config = resolveConfig(context.properties)
    this.#route = createRouter(this.#config, context.properties)
    this.#context = context
    this.#catalog = catalog
    const intervalMs = this.#config['iceberg.control.commit.interval-ms']
    context.gauge('milliseconds-uncommitted', () =>
      Math.max(0, this.#nowMs() - (this.#commitAtMs - intervalMs)),
    )
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    try {
      if (!this.#mustRewind) await this.#write(records)
      this.#context.warning('catalog', undefined)
    } catch (error) {
      if (error instanceof UnavailableError) {
        this.#context.warning('catalog', error.message)
        this.#context.timeout(this.#config['retry.backoff.ms'])
        throw new RetriableError(error.message, { cause: error })
      }
      if (!(error instanceof StaleRowsError)) throw error
      await this.#dropRows(error)
    }
    if (this.#mustRewind) this.#rewind(records)
    else if (this.#commitAtMs < Infinity)
      this.#context.timeout(Math.min(Math.max(this.#commitAtMs - this.#nowMs(), 0), 1000))
  }

  preCommit(offsets: readonly SinkOffset[]): SinkOffset[] {
    return offsets.map((offset) => this.#firstWaiting.get(partitionName(offset)) ?? offset)
  }

  /** Commits now, so that the next owner of the partitions does not repeat the work. */
  async close(partitions: readonly TopicPartition[]): Promise<void> {
    try {
      if (!this.#mustRewind && !this.#isInterrupted) await this.#commit()
    } catch (error) {
      await this.#dropRows(error)
    }
    for (const key of partitions.map(partitionName)) {
      this.#firstWaiting.delete(key)
      for (const writer of this.#writers.values()) writer.positions.close(key)
    }
  }

  stop(): void {
    this.#catalog.close()
  }

  /**
   * Everything that can fail for a while comes before the records are added, because the worker
   * then delivers them again.
   */
  async #write(records: readonly SinkRecord[]): Promise<void> {
    // The worker has stored the dead letters of earlier calls, so a snapshot can pass them now.
    const changed = Array.from(this.#writers.values(), (writer) => writer.changed)
    const isFull =
      sumOf(changed, ({ size }) => size) >= MAX_CHANGED_IDS ||
      sumOf(changed, (keys) => keys.incompleteBytes) > this.#config['iceberg.buffer.max.bytes'] / 2
    if (this.#nowMs() >= this.#commitAtMs || isFull) {
      await this.#commit()
      for (const writer of this.#writers.values()) await writer.maintain()
    }
    await this.#limitMemory()
    const additions: (() => void)[] = []
    let rest: readonly SinkRecord[] = []
    for (const [name, own] of this.#byTable(records, additions)) {
      const writer = this.#writers.get(name) ?? new TableWriter(name, this.#catalog, this.#context)
      this.#writers.set(name, writer)
      const add = await writer.prepare(own)
      additions.push(() => (rest = rest.concat(add())))
    }
    this.#isInterrupted = true
    this.#noteFirst(records)
    for (const add of additions) add()
    this.#isInterrupted = false
    if (rest.length > 0) this.#context.seek(firstOffsets(rest))
    if (records.length > 0)
      this.#commitAtMs = Math.min(
        this.#commitAtMs,
        this.#nowMs() + this.#config['iceberg.control.commit.interval-ms'],
      )
  }

  /** For a record without a table, `additions` gets the function that reports it. */
  #byTable(records: readonly SinkRecord[], additions: (() => void)[]): Map<string, SinkRecord[]> {
    const byTable = new Map<string, SinkRecord[]>()
    for (const record of records) {
      try {
        const names = this.#route(record)
        if (names.length === 0)
          additions.push(() =>
            this.#context.skip(
              record,
              'They are tombstones, or their route field chooses no table',
            ),
          )
        for (const name of names) {
          const own = byTable.get(name)
          if (own === undefined) byTable.set(name, [record])
          else if (own.at(-1) !== record) own.push(record)
        }
      } catch (error) {
        additions.push(() => rejectRecord(this.#context, record, error))
      }
    }
    return byTable
  }

  async #commit(): Promise<void> {
    for (const writer of this.#writers.values()) await writer.commit()
    this.#firstWaiting.clear()
    this.#commitAtMs = Infinity
    this.#context.requestCommit()
  }

  /** Compresses the waiting rows of the largest files, and uploads files if that is not enough. */
  async #limitMemory(): Promise<void> {
    const limit = this.#config['iceberg.buffer.max.bytes']
    const files = [...this.#writers.values()].flatMap((writer) => [
      ...(writer.files?.openFiles ?? []),
    ])
    const total = (): number => sumOf(files, (file) => file.memoryBytes)
    if (total() > limit) {
      for (const file of files) file.encode()
      files.sort((a, b) => b.memoryBytes - a.memoryBytes)
      let bytes = total()
      const largest = new Set(
        files.filter((file) => (bytes -= file.memoryBytes) + file.memoryBytes > limit / 2),
      )
      for (const writer of this.#writers.values()) writer.files?.finish((file) => largest.has(file))
    }
    for (const writer of this.#writers.values()) await writer.upload()
  }

  async #dropRows(reason: unknown): Promise<void> {
    this.#context.log.warn(
      'The rows that were not committed are dropped, and their records are read again',
      { reason: String(reason) },
    )
    for (const writer of this.#writers.values()) await writer.discard()
    this.#writers.clear()
    this.#commitAtMs = Infinity
    this.#mustRewind = true
  }

  #rewind(undelivered: readonly SinkRecord[]): void {
    this.#noteFirst(undelivered)
    this.#context.seek([...this.#firstWaiting.values()])
    this.#firstWaiting.clear()
    this.#mustRewind = false
  }

  #noteFirst(records: readonly SinkRecord[]): void {
    let last: SinkRecord | undefined
    for (const record of records) {
      const { originalTopic: topic, originalPartition: partition, offset } = record
      if (last?.originalPartition === partition && last.originalTopic === topic) continue
      if (!this.#firstWaiting.has(originOf(record)))
        this.#firstWaiting.set(originOf(record), { topic, partition, offset })
      last = record
    }
  }

  #nowMs(): number {
    return this.#catalog.world.clock.monotonicMs()
  }
}

function firstOffsets(records: readonly SinkRecord[]): SinkOffset[] {
  return Array.from(Map.groupBy(records, originOf).values(), (own) => {
    const first = own.reduce((least, record) => (record.offset < least.offset ? record : least))
    return { topic: first.originalTopic, partition: first.originalPartition, offset: first.offset }
  })
}
