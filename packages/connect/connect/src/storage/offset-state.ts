import { inJavaOrder, javaHashCode } from '@samsa/stdx'
import { parseJson, printJson } from '@samsa/values'
import type { SourceOffset } from '../api/source.ts'
import type { SourcePosition } from '../data/record.ts'
import { checkPosition, partitionIdentity } from './source-position.ts'
import type { Entry, StateLog } from './state-log.ts'

interface Stored extends SourceOffset {
  /**
   * The spellings of the key in the topic. All are written, or an old offset would remain under one
   * of them.
   */
  readonly keys: ReadonlySet<string>
}

/** The offsets of source connectors. A key is `["connector",{source partition}]`. */
export class OffsetState {
  readonly #connectors = new Map<string, Map<string, Stored>>()

  /** By the identity of the partition. */
  of(connector: string): ReadonlyMap<string, SourceOffset> {
    return this.#connectors.get(connector) ?? new Map()
  }

  entries(connector: string, offsets: readonly SourceOffset[]): Entry[] {
    return offsets.flatMap(({ partition, offset }) => {
      checkPosition(partition)
      checkPosition(offset)
      const known = this.#connectors.get(connector)?.get(partitionIdentity(partition))?.keys
      return Array.from(
        known ?? [printJson([connector, partition && inHashOrder(partition)])],
        (key): Entry => [key, offset],
      )
    })
  }

  readonly apply = ([key, offset]: Entry): void => {
    const parsed = parseJson(key)
    const [connector, partition]: unknown[] = Array.isArray(parsed) ? parsed : []
    if (typeof connector !== 'string') throw new TypeError('the key does not name a connector')
    checkPosition(partition)
    checkPosition(offset)
    const partitions = this.#connectors.get(connector) ?? new Map<string, Stored>()
    const identity = partitionIdentity(partition)
    this.#connectors.set(connector, partitions)
    if (offset === null) partitions.delete(identity)
    else
      partitions.set(identity, {
        partition,
        offset,
        keys: new Set(partitions.get(identity)?.keys).add(key),
      })
  }
}

/**
 * Apache Connect compares keys as bytes, and most of its connectors keep a partition in a HashMap.
 */
function inHashOrder(partition: SourcePosition): SourcePosition {
  const fields = Object.entries(partition)
  return Object.fromEntries(inJavaOrder(fields, ([name]) => javaHashCode(name)))
}

export interface OffsetLog {
  readonly state: OffsetState
  readonly log: StateLog
  /** Empty in standalone mode. */
  readonly topic: string
}

/**
 * The offsets of one connector. With a topic of its own, that one decides, and the worker's topic
 * holds a copy (KIP-618).
 */
export class ConnectorOffsets implements AsyncDisposable {
  readonly #connector: string
  readonly #shared: OffsetLog
  readonly #own: OffsetLog | undefined

  constructor(connector: string, shared: OffsetLog, own?: OffsetLog) {
    this.#connector = connector
    this.#shared = shared
    this.#own = own
  }

  async all(): Promise<SourceOffset[]> {
    await this.#catchUp()
    const merged = new Map([
      ...this.#shared.state.of(this.#connector),
      ...(this.#own?.state.of(this.#connector) ?? []),
    ])
    return Array.from(merged.values(), ({ partition, offset }) => ({ partition, offset }))
  }

  async get(partition: SourcePosition | null): Promise<SourcePosition | undefined> {
    await this.#catchUp()
    const identity = partitionIdentity(partition)
    return (
      (
        this.#own?.state.of(this.#connector).get(identity) ??
        this.#shared.state.of(this.#connector).get(identity)
      )?.offset ?? undefined
    )
  }

  /** `commit` writes the entries in a transaction. Without it they are appended. */
  async write(
    offsets: readonly SourceOffset[],
    commit?: (topic: string, entries: Entry[]) => Promise<void>,
  ): Promise<void> {
    const { state, log, topic } = this.#own ?? this.#shared
    const entries = state.entries(this.#connector, offsets)
    const copies =
      this.#own === undefined ? [] : this.#shared.state.entries(this.#connector, offsets)
    const removals = copies.filter(([, offset]) => offset === null)
    // A removed offset would come back from the copy.
    if (removals.length > 0) await this.#shared.log.append(removals)
    await (commit === undefined ? log.append(entries) : commit(topic, entries))
    if (copies.length > 0) this.#shared.log.append(copies).catch(() => undefined)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#own?.log.close()
  }

  async #catchUp(): Promise<void> {
    await Promise.all([this.#shared.log.catchUp(), this.#own?.log.catchUp()])
  }
}
