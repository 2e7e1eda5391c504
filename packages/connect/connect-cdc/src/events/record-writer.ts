import { Schema, Struct } from '@samsa/connect'
import type { Header, SourcePosition, SourceRecord } from '@samsa/connect'
import type { Clock } from '@samsa/ports'
import { javaUuid } from '@samsa/stdx'
import type { CaptureContext } from '../capture/database.ts'
import { sameOffset } from '../capture/progress.ts'
import type { CommonConfig } from '../settings.ts'
import { named } from '../types/scalars.ts'
import { TransactionMetadata } from './transactions.ts'

const heartbeatKey = Schema.struct(
  { serverName: Schema.string() },
  named('connector.common.ServerNameKey'),
)
const heartbeatValue = Schema.struct({ ts_ms: Schema.int64() }, named('connector.common.Heartbeat'))

function contextHeaders(
  config: CommonConfig,
  connectorName: string,
  { world }: CaptureContext,
): Header[] {
  if (!config['extended.headers.enabled']) return []
  const runId = javaUuid(world.random)
  const values = Object.entries({
    connectorLogicalName: config['topic.prefix'],
    taskId: '0',
    connectorName,
    runId,
  })
  return values.map(([name, value]) => ({
    key: `__debezium.context.${name}`,
    schema: Schema.string(),
    value,
  }))
}

/** Collects the records for the next poll, and writes those that all databases have in common. */
export class RecordWriter {
  /**
   * While true, events only count for their transaction, because an earlier run has written them.
   */
  replaying = false
  /** The open transaction, with `provide.transaction.metadata`. */
  transaction: TransactionMetadata | undefined
  protected readonly headers: readonly Header[]
  protected readonly clock: Clock
  readonly #config: CommonConfig
  readonly #partition: SourcePosition
  #records: SourceRecord[] = []
  #offset: SourcePosition | undefined

  /** `connectorName` is Debezium's name for the kind of database. */
  constructor(
    connectorName: string,
    config: CommonConfig,
    context: CaptureContext,
    { partition, offset }: { partition: SourcePosition; offset: SourcePosition | undefined },
  ) {
    this.headers = Object.freeze(contextHeaders(config, connectorName, context))
    this.clock = context.world.clock
    this.#config = config
    this.#partition = partition
    this.#offset = offset
  }

  get isEmpty(): boolean {
    return this.#records.length === 0
  }

  /**
   * Returns the collected records. Only the last one has the new offset, so a restart never
   * continues within the records of one change.
   */
  take(sourceOffset: SourcePosition): SourceRecord[] {
    const records = this.#records
    const last = records.pop()
    if (last) records.push({ ...last, sourceOffset })
    else if (!this.#offset || !sameOffset(sourceOffset, this.#offset))
      records.push({
        offsetOnly: true,
        topic: '',
        value: null,
        sourcePartition: this.#partition,
        sourceOffset,
      })
    this.#records = []
    this.#offset = sourceOffset
    return records
  }

  begin(id: string, timeMs: number): void {
    if (!this.#config['provide.transaction.metadata']) return
    this.transaction = new TransactionMetadata(id, timeMs)
    this.add(
      this.#topic('topic.prefix', 'topic.transaction'),
      this.transaction.key,
      this.transaction.begin(),
    )
  }

  commit(): void {
    if (this.transaction)
      this.add(
        this.#topic('topic.prefix', 'topic.transaction'),
        this.transaction.key,
        this.transaction.end(),
      )
    this.transaction = undefined
  }

  heartbeat(): void {
    const key = new Struct(heartbeatKey, [this.#config['topic.prefix']])
    this.add(
      this.#topic('topic.heartbeat.prefix', 'topic.prefix'),
      key,
      new Struct(heartbeatValue, [this.clock.nowMs()]),
    )
  }

  #topic(...parts: (keyof CommonConfig & `topic.${string}`)[]): string {
    return parts.map((part) => this.#config[part]).join(this.#config['topic.delimiter'])
  }

  protected add(
    topic: string,
    key: Struct | null,
    value: Struct | null,
    headers?: readonly Header[],
    partition?: number,
  ): void {
    if (this.replaying) return
    this.#records.push({
      topic,
      partition,
      keySchema: key?.schema ?? null,
      key,
      valueSchema: value?.schema ?? null,
      value,
      headers,
      sourcePartition: this.#partition,
      sourceOffset: this.#offset,
    })
  }
}
