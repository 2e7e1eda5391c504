import { dropNullKeys, passThrough } from '../../operators/stateless.ts'
import { TimestampExtractors } from '../../task/timestamp-extractors.ts'
import type { Blueprint } from '../../topology/blueprint.ts'
import type { SinkOptions } from '../../topology/options.ts'
import { reachable } from './graph.ts'
import type { Graph, Step } from './graph.ts'

export interface Repartition extends SinkOptions {
  /** The topic's name without the application's id and the suffix. */
  readonly prefix: string
  /** Whether the application chose the prefix. */
  readonly isNamed: boolean
  /** Whether the application called `repartition`. */
  readonly isExplicit?: boolean
  readonly keepsNullKeys?: boolean | undefined
  readonly numberOfPartitions?: number | undefined
}

/** Adds a filter, a sink and a source. With `existing` it only takes their numbers. */
export function addRepartition(
  graph: Graph,
  parent: Step,
  repartition: Repartition,
  existing?: Step,
): Step {
  const { prefix, key, value } = repartition
  const topic = prefix.endsWith('-repartition') ? prefix : `${prefix}-repartition`
  const base = /^KSTREAM.*-\d{10}$/.test(prefix) ? undefined : topic
  const sink = graph.names.numbered('KSTREAM-SINK', base, '-sink')
  const filter = graph.names.numbered('KSTREAM-FILTER', base, '-filter')
  const source = graph.names.numbered('KSTREAM-SOURCE', base, '-source')
  if (!repartition.isNamed) graph.names.unstable.add(topic)
  if (existing !== undefined) return existing

  const step: Step = graph.add([parent], {
    name: source,
    ...(repartition.isExplicit !== true && { impliedRepartition: { topic, key, value } }),
    write(blueprint, parents) {
      const needsNullKeys =
        repartition.keepsNullKeys === true ||
        reachable(step, 'children').some((below) => below.acceptsNullKeys === true)
      blueprint.addProcessor(filter, needsNullKeys ? passThrough : dropNullKeys, parents)
      writeInternalTopic(blueprint, [filter], { ...repartition, topic, sink, source })
    },
  })
  return step
}

export interface InternalTopic extends SinkOptions {
  readonly topic: string
  readonly sink: string
  readonly source: string
  readonly numberOfPartitions?: number | undefined
}

function writeInternalTopic(
  blueprint: Blueprint,
  parents: readonly string[],
  internal: InternalTopic,
): void {
  const { topic, key, value } = internal
  blueprint.repartitionTopics.set(topic, internal.numberOfPartitions)
  blueprint.addSink(internal.sink, topic, parents, internal)
  blueprint.addSource(internal.source, topic, {
    key,
    value,
    timestampExtractor: TimestampExtractors.failOnInvalidTimestamp,
  })
}

export function addInternalTopic(
  graph: Graph,
  parents: readonly Step[],
  internal: InternalTopic,
): Step {
  return graph.add(parents, {
    name: internal.source,
    write: (blueprint, names) => writeInternalTopic(blueprint, names, internal),
  })
}
