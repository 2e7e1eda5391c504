import { inspect } from 'node:util'

import { partitionForKey } from '@samsa/client'

import { synchronous } from '../../operators/operator.ts'
import type { Callback, Operator } from '../../operators/operator.ts'
import * as operators from '../../operators/stateless.ts'
import type { ProcessorSupplier } from '../../processor/processor.ts'
import { NO_HEADERS } from '../../processor/record.ts'
import type { Windowed } from '../../processor/record.ts'
import type { Serde } from '../../serdes/serde.ts'
import { isWindowedSerde } from '../../serdes/windowed.ts'
import type { Topics, WithSerdes } from '../../topology/options.ts'
import type { StreamPartitioner, TopicNameExtractor } from '../../topology/plan.ts'
import type {
  Consumed,
  Grouped,
  Named,
  Printed,
  Processed,
  Rekeying,
  Produced,
  Repartitioned,
} from '../api/options.ts'
import type { Graph } from '../graph/graph.ts'
import { checkedName } from '../graph/names.ts'
import { addRepartition } from '../graph/repartition.ts'
import type { Flow, GroupedFlow, Stream } from './flow.ts'
import { wholeNumber } from './materialization.ts'

export function source(graph: Graph, topics: Topics, options: Consumed): Stream {
  const name = graph.names.numbered('KSTREAM-SOURCE', options.name)
  const step = graph.add([], {
    name,
    streamSource: { topics, options },
    write: (blueprint) => blueprint.addSource(name, topics, options),
  })
  return { graph, step, key: options.key, value: options.value, isRekeyed: false }
}

/** The serdes of the options, or else those of the flow. */
export function resolveSerdes(
  flow: Flow,
  options: WithSerdes<unknown, unknown>,
): Pick<Flow, 'key' | 'value'> {
  return { key: options.key ?? flow.key, value: options.value ?? flow.value }
}

type Part = 'key' | 'value'

function followedBy(
  stream: Stream,
  name: string,
  operator: Operator,
  changed: readonly Part[],
  custom?: Processed,
): Stream {
  const traits = { isCustom: custom !== undefined, ...(changed[0] && { changes: changed[0] }) }
  return {
    graph: stream.graph,
    step: stream.graph.addProcessor([stream.step], name, operator, custom?.stores, traits),
    key: changed.includes('key') ? undefined : stream.key,
    value: changed.includes('value') ? undefined : stream.value,
    isRekeyed: stream.isRekeyed || changed.includes('key'),
  }
}

function stateless(
  prefix: string,
  operator: (callback: Callback) => Operator,
  ...changed: readonly Part[]
) {
  return (stream: Stream, callback: Callback, { name }: Named = {}): Stream =>
    followedBy(stream, stream.graph.names.numbered(prefix, name), operator(callback), changed)
}

export const filter = stateless('KSTREAM-FILTER', operators.filter)
export const filterNot = stateless('KSTREAM-FILTER', operators.filterNot)
export const selectKey = stateless('KSTREAM-KEY-SELECT', operators.selectKey, 'key')
export const map = stateless('KSTREAM-MAP', operators.map, 'key', 'value')
export const flatMap = stateless('KSTREAM-FLATMAP', operators.flatMap, 'key', 'value')
export const mapValues = stateless('KSTREAM-MAPVALUES', operators.mapValues, 'value')
export const flatMapValues = stateless('KSTREAM-FLATMAPVALUES', operators.flatMapValues, 'value')
export const peek = stateless('KSTREAM-PEEK', operators.peek)
export const foreach = stateless('KSTREAM-FOREACH', operators.peek)

export function print(stream: Stream, options: Printed = {}): void {
  const shown = (part: unknown): string =>
    typeof part === 'string' ? part : inspect(part, { breakLength: Infinity })
  const {
    label = stream.step.name,
    format = (key, value) => `${shown(key)}, ${shown(value)}`,
    write = console.log,
  } = options
  stateless('KSTREAM-PRINTER', operators.peek)(
    stream,
    (key, value) => write(`[${label}]: ${format(key, value)}`),
    options,
  )
}

export function process(
  stream: Stream,
  supplier: ProcessorSupplier,
  options: Rekeying = {},
): Stream {
  return followedBy(
    stream,
    stream.graph.names.givenOrNext('KSTREAM-PROCESSOR', options.name),
    supplier,
    options.keepsPartitions === true ? ['value'] : ['key', 'value'],
    options,
  )
}

export function processValues(
  stream: Stream,
  supplier: ProcessorSupplier,
  options: Processed = {},
): Stream {
  const name = stream.graph.names.givenOrNext('KSTREAM-PROCESSVALUES', options.name)
  return followedBy(stream, name, operators.withFixedKey(supplier), ['value'], options)
}

export function merge(stream: Stream, other: Stream, { name }: Named = {}): Stream {
  const { graph } = stream
  const step = graph.addProcessor(
    [stream.step, other.step],
    graph.names.numbered('KSTREAM-MERGE', name),
    operators.passThrough,
    [],
    {
      isMerge: true,
    },
  )
  return { ...stream, step, isRekeyed: stream.isRekeyed || other.isRekeyed }
}

/** Returns a function that adds a branch. */
export function split(
  stream: Stream,
  { name }: Named = {},
): (label: string, predicate: Callback) => Stream {
  const { names } = stream.graph
  const branches: operators.Branch[] = []
  const router = followedBy(
    stream,
    names.numbered('KSTREAM-BRANCH', name),
    operators.route(branches),
    [],
  )
  return (label, predicate) => {
    const child = names.numbered('KSTREAM-BRANCH', router.step.name, label)
    branches.push({ child, matches: synchronous(predicate, 'predicate of a branch') })
    return followedBy(router, child, operators.passThrough, [])
  }
}

export function repartition(stream: Stream, options: Repartitioned = {}): Stream {
  const { graph } = stream
  if (options.numberOfPartitions !== undefined)
    wholeNumber('numberOfPartitions', options.numberOfPartitions, 1)
  const serdes = resolveSerdes(stream, options)
  const prefix = graph.names.givenOrNext('KSTREAM-REPARTITION', options.name)
  const step = addRepartition(graph, stream.step, {
    ...options,
    ...serdes,
    prefix,
    isNamed: options.name !== undefined,
    isExplicit: true,
  })
  return { graph, step, ...serdes, isRekeyed: false }
}

export function to(
  stream: Stream,
  topic: string | TopicNameExtractor,
  options: Produced = {},
): void {
  const name = stream.graph.names.numbered('KSTREAM-SINK', options.name)
  const serdes = resolveSerdes(stream, options)
  const partitioner = options.partitioner ?? windowPartitioner(serdes.key)
  stream.graph.add([stream.step], {
    name,
    write: (blueprint, parents) =>
      blueprint.addSink(name, topic, parents, { ...serdes, partitioner }),
  })
}

function windowPartitioner(serde: Serde<unknown> | undefined): StreamPartitioner | undefined {
  if (serde === undefined || !isWindowedSerde(serde)) return undefined
  return (topic, window, _value, partitionCount) =>
    window === null
      ? undefined
      : partitionForKey(
          serde.inner.serialize((window as Windowed<unknown>).key, {
            topic,
            isKey: true,
            headers: NO_HEADERS,
          }),
          partitionCount,
        )
}

export function groupByKey(stream: Stream, options: Grouped = {}): GroupedFlow {
  return {
    ...stream,
    ...resolveSerdes(stream, options),
    name: options.name === undefined ? undefined : checkedName(options.name),
  }
}

export function groupBy(stream: Stream, selector: Callback, options: Grouped = {}): GroupedFlow {
  return groupByKey(selectKey(stream, selector, options), options)
}
