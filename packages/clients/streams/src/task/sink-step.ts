import * as toolkit from '@samsa/client/toolkit'
import { invalidTopicName } from '@samsa/stdx'

import { StreamsError } from '../errors.ts'
import { Traffic } from '../metrics/meters.ts'
import type { RecordContext } from '../processor/processor.ts'
import type { StreamRecord } from '../processor/record.ts'
import { DirectSerializer } from '../serdes/direct.ts'
import { toBytes, toTopicBytes } from '../serdes/serde.ts'
import type { SinkNode } from '../topology/plan.ts'
import { createStamper } from '../watermarks/stamp.ts'
import type { Stamper } from '../watermarks/stamp.ts'
import type { UnsentRecord } from './exception-handlers.ts'
import { processingFailed, productionFailed } from './failures.ts'
import type { Load } from './outage.ts'
import { prepareNode } from './prepare-serdes.ts'
import type { Step } from './processor-step.ts'
import { SerdeContexts } from './serde-contexts.ts'
import type { RawInput, TaskScope } from './task-scope.ts'

interface Target {
  readonly topic: string
  readonly contexts: SerdeContexts
  readonly traffic: Traffic
  readonly stamp: Stamper | undefined
  /** The records that wait for the topic's metadata or schemas; undefined once these are there. */
  waiting: [StreamRecord, RecordContext, RawInput | undefined][] | undefined
}

/** Serializes records and sends them to their topic. */
export class SinkStep implements Step {
  readonly name: string
  readonly leadsToState = false
  readonly targets = new Map<string, Target>()
  received = 0
  /** The number of topics whose records wait. */
  unprepared = 0
  readonly #node: SinkNode
  readonly #scope: TaskScope
  readonly #keys: DirectSerializer<unknown>
  readonly #values: DirectSerializer<unknown>
  readonly #changesHeaders: boolean
  readonly #preparesValues: boolean
  #last: Target | undefined

  constructor(node: SinkNode, scope: TaskScope) {
    this.name = node.name
    this.#node = node
    this.#scope = scope
    this.#keys = new DirectSerializer(node.key)
    this.#values = new DirectSerializer(node.value)
    this.#preparesValues = [node.key, node.value].some((serde) => serde.prepareValue !== undefined)
    this.#changesHeaders = [node.key, node.value].some(
      (serde) => serde.serializeWithHeaders !== undefined,
    )
  }

  receive(record: StreamRecord): void {
    this.received++
    const { topic } = this.#node
    const name =
      typeof topic === 'string' ? topic : topic(record.key, record.value, this.#scope.record)
    let target = this.#last
    if (target === undefined || target.topic !== name)
      this.#last = target = this.targets.get(name) ?? this.#open(name)
    if (target.stamp !== undefined) this.#scope.checkTimestamp(record.timestamp)
    this.#admit(target, record)
  }

  #admit(target: Target, record: StreamRecord): void {
    if (this.#preparesValues && target.waiting === undefined)
      this.#holdFor(target, () => this.#prepareRecord(target, record))
    if (target.waiting === undefined) return this.#route(target, record)
    const input = this.#scope.record
    target.waiting.push([record, input, this.#scope.rawInput(input)])
  }

  #prepareRecord({ contexts }: Target, { key, value, headers }: StreamRecord) {
    return (
      this.#node.key.prepareValue?.(key, contexts.key(headers)) ??
      this.#node.value.prepareValue?.(value, contexts.value(headers))
    )
  }

  #open(topic: string): Target {
    if (typeof topic !== 'string')
      throw new StreamsError(
        `The sink ${this.name} needs the name of a topic, not ${String(topic)}`,
      )
    const problem = typeof this.#node.topic === 'string' ? undefined : invalidTopicName(topic)
    if (problem !== undefined) throw new StreamsError(`The sink ${this.name} fails. ${problem}`)
    const scope = this.#scope
    const target: Target = {
      topic,
      contexts: new SerdeContexts(topic, this.#node.isInternal === true),
      traffic: new Traffic(),
      stamp: scope.stampedTopics.has(topic) ? createStamper(scope.id) : undefined,
      waiting: undefined,
    }
    this.targets.set(topic, target)
    const metadata = scope.output.prepare?.(topic)
    const load: Load = () => {
      const schemas = prepareNode(this.#node, topic)
      return metadata && schemas ? Promise.all([metadata, schemas]) : (metadata ?? schemas)
    }
    this.#holdFor(target, load)
    return target
  }

  /** Lets the records for a topic wait, if there is something to load. */
  #holdFor(target: Target, load: Load): void {
    const scope = this.#scope
    const pending = load()
    if (pending === undefined) return
    const waiting: Target['waiting'] = (target.waiting = [])
    this.unprepared++
    scope.loadForOutput(pending, load, () => {
      target.waiting = undefined
      this.unprepared--
      for (const [record, context, raw] of waiting) {
        scope.rawInput = (input) => (input === context ? raw : undefined)
        scope.within(context, () => this.#admitLate(target, record))
      }
    })
  }

  /** No step before it is running, which would catch the error. */
  #admitLate(target: Target, record: StreamRecord): void {
    try {
      this.#admit(target, record)
    } catch (error) {
      processingFailed(this.#scope, error, this.name, record)
    }
  }

  #route(target: Target, record: StreamRecord): void {
    const chosen = this.#node.partitioner?.(
      target.topic,
      record.key,
      record.value,
      this.#scope.output.partitionCount(target.topic),
      this.#scope.partition,
    )
    if (typeof chosen !== 'object') this.#send(target, chosen, record)
    else if (chosen.length === 0)
      this.#scope.drop(`The partitioner has chosen no partition of ${target.topic}`)
    else for (const partition of new Set(chosen)) this.#send(target, partition, record)
  }

  #send(
    { topic, contexts, traffic, stamp }: Target,
    partition: number | undefined,
    record: StreamRecord,
  ): void {
    const scope = this.#scope
    const { timestamp } = record
    const given =
      record.headers.length === 0
        ? record.headers
        : toolkit.withoutPrematureSchemaHeaders(record.headers, record)
    const copy = this.#changesHeaders ? [...given] : undefined
    const headers = copy ?? given
    let origin: UnsentRecord['origin'] = 'key'
    let key: Buffer | null = null
    let value: Buffer | null = null
    try {
      key = copy
        ? toTopicBytes(this.#node.key, record.key, { ...contexts.key(copy), headers: copy })
        : toBytes(this.#keys, record.key, contexts.key(headers))
      if (key === null) this.#node.key.checkNull?.(contexts.key(headers))
      origin = 'value'
      value = copy
        ? toTopicBytes(this.#node.value, record.value, { ...contexts.value(copy), headers: copy })
        : toBytes(this.#values, record.value, contexts.value(headers))
      if (value === null) this.#node.value.checkNull?.(contexts.value(headers))
      origin = 'send'
      // A record that comes behind its partner gives a join's result that is ahead of its partition.
      const timeMs = Math.max(
        scope.record.partitionTimeMs ?? -1,
        Math.min(timestamp, scope.streamTimeMs),
      )
      const sent = stamp?.(headers, timeMs) ?? headers
      scope.output.send(topic, partition, key, value, timestamp, sent, timeMs)
    } catch (error) {
      const unsent = {
        ...record,
        ...(origin === 'send'
          ? { key: key && Buffer.from(key), value: value && Buffer.from(value), headers }
          : {}),
        topic,
        origin,
      }
      return productionFailed(scope, error, unsent, {
        node: this.name,
        input: scope.record,
        raw: scope.rawInput(scope.record),
      })
    }
    traffic.bytes += (key?.length ?? 0) + (value?.length ?? 0)
    traffic.latencyMs.add(scope.nowMs - timestamp)
  }
}
