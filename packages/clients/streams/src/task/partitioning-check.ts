// A task has the state of those keys that are in its partition. So results are wrong if equal keys
// are in different partitions, and no single record shows it.
import { inspect } from 'node:util'

import { partitionForKey } from '@samsa/client'
import { readFraming } from '@samsa/protocol'
import type { RecordHeader } from '@samsa/protocol'
import { unlessThrown } from '@samsa/stdx'

import { toTopicBytes } from '../serdes/serde.ts'
import { isWindowedSerde } from '../serdes/windowed.ts'
import type { SinkNode, TopologyPlan } from '../topology/plan.ts'
import type { RawRecord, RecordQueue } from './record-queue.ts'
import { TaskFailure } from './task-errors.ts'
import type { TaskScope } from './task-scope.ts'

/** This many records are checked one by one, and then one of this many. */
const SAMPLE = 100

/** The name under which a task commits the schema id of a topic's keys with its offsets. */
export const KEY_SCHEMA = 'samsa.key.schema.id:'

export interface CheckedInput {
  readonly plan: TopologyPlan
  readonly partitionCount: number
  /** By `KEY_SCHEMA` and topic: the ids that any task of this thread knows. */
  readonly keySchemas: Map<string, number>
}

/** Checks the partitions of the keys of one input that leads to a store. */
export class PartitioningCheck {
  readonly #queue: RecordQueue
  readonly #scope: TaskScope
  readonly #partitionCount: number
  readonly #keySchemas: Map<string, number>
  /** The input topics whose keys must meet, including this one. */
  readonly #inputs: readonly string[]
  /** The sinks of the other repartition topics that it is joined with. */
  readonly #sinks: readonly (SinkNode & { readonly topic: string })[]
  readonly #reported = new Set<string>()
  readonly #hasSchemas: boolean
  #schemaId: unknown
  #count = 0

  /** Undefined if there is nothing to check. */
  static create(
    queue: RecordQueue,
    scope: TaskScope,
    input: CheckedInput,
  ): PartitioningCheck | undefined {
    const isOff = scope.config.partitioningCheck === 'none' || input.partitionCount < 2
    const isKeyed =
      queue.children.some((child) => child.leadsToState) && !isWindowedSerde(queue.source.key)
    return isOff || !isKeyed ? undefined : new PartitioningCheck(queue, scope, input)
  }

  private constructor(queue: RecordQueue, scope: TaskScope, input: CheckedInput) {
    const { plan } = input
    const group = plan.copartitionGroups.find((topics) => topics.includes(queue.topic))
    const joined = group?.filter((topic) => typeof topic === 'string') ?? [queue.topic]
    this.#queue = queue
    this.#scope = scope
    this.#partitionCount = input.partitionCount
    this.#keySchemas = input.keySchemas
    this.#inputs = joined.filter((topic) => !plan.repartitionTopics.has(topic))
    this.#hasSchemas = queue.source.isInternal !== true && 'prepareBytes' in queue.source.key
    this.#sinks = plan.subtopologies
      .flatMap(({ nodes }) => nodes)
      .flatMap((node) => {
        if (node.kind !== 'sink' || typeof node.topic !== 'string') return []
        const isJoined = node.topic !== queue.topic && joined.includes(node.topic)
        const goesByKey = node.partitioner === undefined || node.partitioner.isByKey === true
        const mustAgree =
          node.isInternal === true && isJoined && goesByKey && !isWindowedSerde(node.key)
        return mustAgree ? { ...node, topic: node.topic } : []
      })
  }

  /** Throws a TaskFailure if the key is sure to miss its state or its partner in a join. */
  check(raw: RawRecord, key: unknown): void {
    if (key === null) return
    const isSample = this.#count < SAMPLE || this.#count % SAMPLE === 0
    this.#count++
    const bytes = isSample || this.#hasSchemas ? raw.key : null
    if (bytes === null) return
    if (isSample) for (const sink of this.#sinks) this.#compareWithSink(sink, raw, key)
    if (this.#queue.source.isInternal === true) return
    if (this.#hasSchemas) this.#compareSchemas(bytes, raw, key)
    if (isSample) this.#compareOrder(bytes, raw, key)
    if (!isSample || this.#isHashed(bytes)) return
    // The key has just been compared with the partitioner that a join has declared.
    if (this.#sinks.some(({ partitioner }) => partitioner !== undefined)) return
    this.#report(
      'hash',
      false,
      `${this.#describe(raw, key)} belongs to partition ` +
        `${partitionForKey(bytes, this.#partitionCount)} by murmur2, the hash of Java's and ` +
        "Samsa's producers. Its producer uses another hash (librdkafka: set " +
        'partitioner=murmur2_random), or partitions were added. Joins and aggregations are only ' +
        'right if all of their input is partitioned alike, and queries need that partitioner. ' +
        'Add repartition() after the source to be sure',
    )
  }

  #isHashed(key: Buffer): boolean {
    return partitionForKey(key, this.#partitionCount) === this.#queue.partition
  }

  /** Its result would be written under other bytes than another program has given that key. */
  #compareOrder(bytes: Buffer, raw: RawRecord, key: unknown): void {
    const { source, topic } = this.#queue
    if (this.#hasSchemas || source.key.normalizes?.(true) !== true) return
    const context = { topic, isKey: true, headers: [], isInternal: true }
    const own = unlessThrown(() => source.key.serialize(key, context))
    if (own === undefined || own.equals(bytes)) return
    this.#report(
      'order',
      false,
      `${this.#describe(raw, key)} is ${bytes.toString()}, ` +
        `but its serde writes ${own.toString()}. ` +
        'In output topics it may therefore be in another partition than other programs expect. ' +
        "Set canonicalKeys to false to keep the producer's order",
    )
  }

  #compareWithSink(sink: SinkNode & { topic: string }, raw: RawRecord, key: unknown): void {
    // If the sink cannot write this key, it has no partner.
    const partition = unlessThrown(() => this.#partitionIn(sink, key))
    if (partition === undefined || partition === this.#queue.partition) return
    this.#report(
      'join',
      true,
      `${this.#describe(raw, key)} is joined with ${sink.topic}, where that key is in partition ` +
        `${partition}, so the two never meet. The topics ` +
        "differ in their hash or in the key's bytes, such as its schema id. Add repartition() " +
        'to this input, or give the join the partitioner of its producer',
    )
  }

  #partitionIn(sink: SinkNode & { topic: string }, key: unknown): number | undefined {
    const [{ topic }, count] = [sink, this.#partitionCount]
    const chosen = sink.partitioner?.(topic, key, null, count, this.#queue.partition)
    if (typeof chosen === 'number') return chosen
    const headers: RecordHeader[] = []
    const bytes = toTopicBytes(sink.key, key, { topic, isKey: true, headers, isInternal: true })
    return bytes === null ? undefined : partitionForKey(bytes, count)
  }

  #compareSchemas(bytes: Buffer, raw: RawRecord, key: unknown): void {
    const framing = readFraming(bytes, 'key', raw.headers)
    if (framing?.id === undefined || framing.id === this.#schemaId) return
    const found = framing.id
    this.#schemaId = found
    // Only numbers can be committed, and the beginning of a guid is as good as the whole.
    const id = typeof found === 'number' ? found : Number.parseInt(found.slice(0, 8), 16)
    const other = this.#inputs.find(
      (topic) => (this.#keySchemas.get(KEY_SCHEMA + topic) ?? id) !== id,
    )
    if (other !== undefined)
      this.#report(
        'schema',
        // An id in a header is not hashed, and another partitioner may not hash it either.
        framing.start > 0 && this.#isHashed(bytes),
        `${this.#describe(raw, key)} has schema ${found}, but other keys of ${other} have ` +
          `schema ${this.#keySchemas.get(KEY_SCHEMA + other)}. Equal keys then have different ` +
          'bytes, and are in different partitions. Let all producers write keys with one ' +
          'schema (useSchemaId), or add repartition() after the source and reset the application',
      )
    for (const ids of [this.#keySchemas, this.#scope.processorMetadata])
      ids.set(KEY_SCHEMA + this.#queue.topic, id)
  }

  #describe({ offset }: RawRecord, key: unknown): string {
    const { topic, partition } = this.#queue
    const text = inspect(key, { breakLength: Infinity, maxStringLength: 100 })
    return `The key ${text} at offset ${offset} of ${topic}-${partition}`
  }

  #report(kind: string, isCertain: boolean, problem: string): void {
    const { config, logger, id } = this.#scope
    if (isCertain && config.partitioningCheck === 'fail')
      throw new TaskFailure(`${problem}. To continue anyway, set partitioning.check to 'warn'`)
    if (this.#reported.has(kind)) return
    this.#reported.add(kind)
    logger?.warn(`${problem}. partitioning.check 'none' turns this warning off`, { task: id })
  }
}
