// A query waits for the queries that write its sources. Every server has an instance of each of them,
// which finds its own progress with its own rights.
import { isDelayed, planSources } from '@samsa/streaming-sql'
import type { Catalog, PersistentQuery, QueryPlan, Source } from '@samsa/streaming-sql'
import type { OutputProgress } from '@samsa/streams'
import type { Environment } from '../context.ts'
import type { Hint } from '../diagnostics.ts'
import type { Session } from '../session.ts'

export interface QueryEnvironment extends Environment {
  /** See `PersistentQueries.progressOf`. */
  readonly progressOf: (source: Source, reader: string) => Promise<OutputProgress | undefined>
}

/** The partition for which the next record of a query waits. */
export interface Wait {
  readonly topic: string
  readonly partition: number
  readonly waitMs: number
}

/** The time of a topic that producers write is just that of its records. */
export const OF_PRODUCERS = { watermarkMs: Infinity, isSource: true }

/** Shorter waits are part of normal work. */
const NOTABLE_WAIT_MS = 3000

/** The queries that write a topic, without those that depend on the results of `reader`. */
export function findWriters(catalog: Catalog, topic: string, reader?: string): PersistentQuery[] {
  const writersOf = (name: string): PersistentQuery[] =>
    [...catalog.queries.values()].filter(({ plan }) => plan.sink?.topic === name)
  return writersOf(topic).filter((writer) => {
    const earlier = new Set([writer])
    for (const { plan } of earlier)
      for (const query of planSources(plan).flatMap((source) => writersOf(source.topic)))
        earlier.add(query)
    return !earlier.values().some(({ id }) => id === reader)
  })
}

/** A writer that has failed has no progress. */
export function combineProgress(
  source: Source,
  [writer, ...others]: readonly PersistentQuery[],
  progress: readonly (OutputProgress | undefined)[],
): OutputProgress | undefined {
  if (writer === undefined) return undefined
  const completeAtMs = Math.min(...progress.map((found) => found?.completeAtMs ?? -Infinity))
  // The writer's watermark says nothing about other producers, or about the time in a column.
  const isSole = others.length === 0 && writer.origin === 'create-as'
  const keepsTime = source.timestamp === undefined && writer.plan.sink?.timestamp === undefined
  if (!isSole || !keepsTime) return { ...OF_PRODUCERS, completeAtMs }
  return progress[0] ?? { completeAtMs, watermarkMs: -1, isSource: false }
}

/** The sources of a query that get results which an earlier query has held back. */
export function findDelayedTopics(
  catalog: Catalog,
  { id, plan }: { readonly id?: string; readonly plan: QueryPlan },
): string[] {
  const isDelayedFor =
    (reader: string | undefined) =>
    (topic: string): boolean =>
      findWriters(catalog, topic, reader).some((writer) =>
        isDelayed(writer.plan.step, isDelayedFor(writer.id)),
      )
  const streams = planSources(plan).filter(({ kind }) => kind === 'STREAM')
  return streams.map(({ topic }) => topic).filter(isDelayedFor(id))
}

export function longestWait(holders: readonly { waitsFor?: Wait | undefined }[]): Wait | undefined {
  const waits = holders.flatMap(({ waitsFor }) => waitsFor ?? [])
  return waits.sort((one, other) => other.waitMs - one.waitMs)[0]
}

export function explainWait(wait: Wait | undefined, session: Session): Hint[] {
  if (wait === undefined || wait.waitMs < NOTABLE_WAIT_MS) return []
  const { topic, partition, waitMs } = wait
  const writers = session
    .visibleQueries()
    .filter(({ plan }) => plan.sink?.topic === topic)
    .map(({ id, state }) => ` ${id} writes it${state === 'PAUSED' ? ', and is paused' : ''}.`)
  const message =
    `Records have waited ${Math.round(waitMs / 1000)} s for partition ${partition} of the topic ${topic}, ` +
    `which may still bring earlier ones.${writers.join('')}`
  return [{ reason: 'waiting', message }]
}
