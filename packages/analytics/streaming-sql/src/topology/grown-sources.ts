// State stays in the partitions that its query started with. So the records of a source that has
// got more partitions return to those in which their producer would have put them before.
import { partitionForKey } from '@samsa/client'
import type { KeyPartitioner } from '@samsa/client'
import type { Serde } from '@samsa/streams'
import type { Source } from '../catalog/source.ts'
import { listSteps } from '../plan/plan.ts'
import type { QueryPlan, ReadStep, Step } from '../plan/plan.ts'
import type { Row } from '../types/value.ts'
import type { Stream } from './flow.ts'
import { internalSerdes } from './shape.ts'
import type { Key, Shape } from './shape.ts'

export interface GrownSource {
  /** Their number when the state of the query was created. */
  readonly partitions: number
  /** Undefined if no known hash explains the partitions of the keys. */
  readonly partitioner: KeyPartitioner | undefined
}

/** Returns the steps that read a source whose partitions are also those of some state. */
export function readsInPlace({ step }: Pick<QueryPlan, 'step'>): ReadStep[] {
  return listSteps(step).flatMap((later) => {
    if (later.kind === 'join') return [later.left, later.right].flatMap(unmovedRead)
    if (later.kind === 'read') return later.store === undefined ? [] : [later]
    if (later.kind === 'aggregate') return later.isInPlace ? unmovedRead(later.input) : []
    return later.kind === 'repartition' && later.movesOnlyMisplaced ? unmovedRead(later.input) : []
  })
}

/** The step that has read the records, if they have passed no topic and no state since. */
export function unmovedRead(step: Step): ReadStep[] {
  if (step.kind === 'read') return [step]
  if (step.kind === 'join' || step.kind === 'aggregate' || step.kind === 'repartition') return []
  return unmovedRead(step.input)
}

/** The bytes that decide the partition of a key. Its window does not. */
export function hashedPart(key: Buffer, { window }: Pick<Source, 'window'>): Buffer {
  return window === undefined ? key : key.subarray(0, window.type === 'SESSION' ? -16 : -8)
}

/** The earlier partitions of the keys that are being processed. */
const homes = new WeakMap<Key, number>()

/** Only the serde sees the producer's own bytes, which may have another spelling or a schema id. */
export function notingHomes(serde: Serde<Key>, source: Source, grown: GrownSource): Serde<Key> {
  const { partitions, partitioner } = grown
  if (partitioner === undefined) return serde
  const rest = { ...serde }
  // It would read past the wrapper.
  delete rest.deserializeRange
  return {
    ...rest,
    deserialize(bytes, context) {
      const key = serde.deserialize(bytes, context)
      if (key !== null)
        homes.set(key, partitionForKey(hashedPart(bytes, source), partitions, partitioner))
      return key
    },
  }
}

/** Returns the topic of each source by the name that its topic of `gather` has, if there is one. */
export function gatheredTopics({ step }: QueryPlan, applicationId: string): Map<string, string> {
  const reads = listSteps(step).filter((read) => read.kind === 'read')
  return new Map(
    reads.map(({ source }, index) => [
      `${applicationId}-read-${index + 1}-gathered-repartition`,
      source.topic,
    ]),
  )
}

/** Returns the records in their earlier partitions. */
export function gather(records: Stream, name: string, shape: Shape, grown: GrownSource): Stream {
  const { partitions } = grown
  const noted = records.processValues<Row | null>(
    (context) => ({
      process(record) {
        // This is right for any hash if the new number is a multiple of the old one.
        if (record.key !== null && !homes.has(record.key))
          homes.set(record.key, (context.recordMetadata()?.partition ?? 0) % partitions)
        context.forward(record)
      },
    }),
    { name: `${name}-homes` },
  )
  return noted.repartition({
    name: `${name}-gathered`,
    numberOfPartitions: partitions,
    partitioner: (_topic, key) => (key === null ? undefined : homes.get(key)),
    ...internalSerdes(shape),
  })
}
