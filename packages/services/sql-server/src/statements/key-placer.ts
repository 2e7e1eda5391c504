// INSERT puts a key where the other writers of its topic do. Otherwise a table has two rows for it.
import { keyPartitioners, partitionForKey } from '@samsa/client'
import type { KeyPartitioner, ProducerRecord } from '@samsa/client'
import { unlessThrown } from '@samsa/stdx'
import { SqlError } from '@samsa/streaming-sql'
import type { Row, Source } from '@samsa/streaming-sql'
import type { Serde } from '@samsa/streams'
import { toRead } from '../access/rights.ts'
import { fittingHashes } from '../key-samples.ts'
import type { KeySample } from '../key-samples.ts'
import type { Session } from '../session.ts'
import { TopicReader } from '../transient/topic-reader.ts'
import { trySampling } from './placement.ts'

export type EncodedRow = ProducerRecord & { readonly key: Buffer | null }

/** How the writers of a topic place their keys. */
interface Custom {
  readonly partitions: number
  /** The hash that explains the most keys. */
  readonly partitioner: KeyPartitioner
  /** Whether it explains all, and they have the bytes that SQL gives them. */
  readonly isCertain: boolean
  /** Whether it does so if the topic had fewer partitions before. */
  readonly isLikely: boolean
}

/** So that not every INSERT reads its topic. */
const customs = new WeakMap<Source, { readonly custom: Custom; readonly untilMs: number }>()
const REMEMBERED_MS = 10_000
const ENOUGH_SAMPLES = 20
/** How many of the last offsets are searched for a key that no hash places. */
const SEARCHED = { TABLE: 200_000, STREAM: 2000 }

export class KeyPlacer {
  readonly #session: Session
  readonly #source: Source
  readonly #serde: Serde<Row>

  /** The serde must be prepared for the topic before `place` is called. */
  constructor(session: Session, source: Source, serde: Serde<Row>) {
    this.#session = session
    this.#source = source
    this.#serde = serde
  }

  /** Resolves to the rows with their partitions. Rejects with a SqlError if one cannot be told. */
  async place(rows: readonly EncodedRow[]): Promise<readonly EncodedRow[]> {
    const custom = rows.some(({ key }) => key !== null) ? await this.#findCustom() : undefined
    if (custom === undefined) return rows
    const { partitions, partitioner, isCertain, isLikely } = custom
    const search = isCertain ? undefined : await this.#search(rows)
    const { kind, topic } = this.#source
    const mayBeMissed = kind === 'TABLE' && !isLikely && search?.isComplete === false
    return rows.map((row) => {
      if (row.key === null) return row
      const found = search?.places.get(row.key.toString('latin1'))
      if (found !== undefined) return { ...row, key: found.key, partition: found.partition }
      if (!mayBeMissed)
        return { ...row, partition: partitionForKey(row.key, partitions, partitioner) }
      throw new SqlError(
        `The partition of the key is not known: the writers of '${topic}' place or spell keys in their own way, and it is not in the last ${SEARCHED.TABLE} records.`,
        { suggestion: 'Write the row with one of those programs.' },
      )
    })
  }

  async #findCustom(): Promise<Custom | undefined> {
    const { context, user } = this.#session
    const { topic } = this.#source
    const nowMs = context.world.clock.monotonicMs()
    const { length } = (await user.clients.cluster.topic(topic)).partitions
    if (length === 1) return undefined
    // A guess would give a table two rows for a key. A stream gets what any producer would write.
    if (this.#source.kind === 'TABLE') user.require(...toRead({ topic }))
    else if (!user.has(...toRead({ topic }))) return undefined
    const known = customs.get(this.#source)
    if (known?.custom.partitions === length && nowMs < known.untilMs) return known.custom
    const sampled = await trySampling(this.#session, topic)
    if (sampled === undefined) return undefined
    const { partitions, samples } = sampled
    let isRespelled = false
    for (const { key } of samples) isRespelled ||= (await this.#respell(key))?.equals(key) === false
    const partitioner = bestHash(samples, partitions)
    const fits = (fewest: number): boolean =>
      !isRespelled && fittingHashes(samples, partitions, fewest).includes(partitioner)
    const custom = { partitions, partitioner, isCertain: fits(partitions), isLikely: fits(1) }
    if (samples.length >= ENOUGH_SAMPLES)
      customs.set(this.#source, { custom, untilMs: nowMs + REMEMBERED_MS })
    return custom
  }

  /** Finds the latest record of each key, by the bytes that SQL gives that key. */
  async #search(rows: readonly EncodedRow[]) {
    const { kind, topic } = this.#source
    const wanted = new Set(rows.map(({ key }) => key?.toString('latin1')))
    const places = new Map<string, KeySample & { timestamp: number }>()
    const { context, user } = this.#session
    const reader = new TopicReader(user.clients.cluster, context.stopping)
    const cursors = await reader.open(topic)
    const depth = Math.ceil(SEARCHED[kind] / cursors.length)
    for (const cursor of cursors) cursor.offset = Math.max(cursor.offset, cursor.range.end - depth)
    const isComplete = cursors.every(({ offset, range }) => offset === range.start)
    await reader.readToEnd(cursors, async ({ key, timestamp }, { partition }) => {
      if (key === null) return
      const own = (await this.#respell(key))?.toString('latin1')
      if (own === undefined || !wanted.has(own)) return
      if (timestamp >= (places.get(own)?.timestamp ?? timestamp))
        places.set(own, { key: Buffer.from(key), partition, timestamp })
    })
    return { places, isComplete }
  }

  /** Resolves to the bytes that SQL gives a key, unless it cannot read that. */
  async #respell(key: Buffer): Promise<Buffer | undefined> {
    const serde = this.#serde
    const context = { topic: this.#source.topic, isKey: true, headers: [] }
    await unlessThrown(() => serde.prepareBytes?.(key, context))
    return unlessThrown(() => serde.serialize(serde.deserialize(key, context), context))
  }
}

function bestHash(samples: readonly KeySample[], partitions: number): KeyPartitioner {
  const hits = keyPartitioners.map(
    (hash) =>
      samples.filter(({ key, partition }) => partitionForKey(key, partitions, hash) === partition)
        .length,
  )
  const most = Math.max(...hits)
  const [earlier] = most < samples.length ? fittingHashes(samples, partitions, 1) : []
  return earlier ?? keyPartitioners[hits.indexOf(most)] ?? 'default'
}
