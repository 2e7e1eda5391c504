// The delete of an extra row must not remove one that another database has put into the same copy.
import { loadWorkerTools } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { unlessStatus } from '@samsa/connect-client'
import { unlessThrown } from '@samsa/stdx'
import type { WorkerClient } from '../connect-client.ts'
import type { CopyPipeline, VerifyRequest } from './request.ts'
import { Routes } from './routes.ts'

/**
 * By the name of a copy, why it can have rows that are not from this capture. `ownTopics` are those
 * of its tables. It knows other connectors only if the caller may list their configurations.
 */
export async function findSharedCopies(
  client: Pick<WorkerClient, 'list' | 'topics'>,
  { pipeline, source, copy }: Pick<VerifyRequest, 'pipeline' | 'source' | 'copy'>,
  ownTopics: Iterable<string>,
): Promise<Map<string, string>> {
  const reasons = new Map<string, string>()
  if (pipeline === undefined) return reasons
  const topicsOf = async (name: string): Promise<string[]> =>
    (await unlessStatus([403, 404], client.topics(name))) ?? []
  const capture = pipeline.sourceProperties['name'] ?? ''
  const own = new Set([...ownTopics, ...(await topicsOf(capture))])
  const writers = new Map<string, string>()
  const sinks = new Map([[pipeline.sinkProperties['name'] ?? '', new Routes(pipeline)]])
  const connectors = (await unlessStatus([403], client.list('info'))) ?? {}
  for (const [name, { info }] of Object.entries(connectors)) {
    if (name === capture || sinks.has(name)) continue
    if (info.type === 'source') for (const topic of await topicsOf(name)) writers.set(topic, name)
    else {
      // The configuration of another sink can be invalid, or hidden in part.
      const routes = await routesToSamePlace(pipeline, info.config).catch(() => undefined)
      if (routes !== undefined) sinks.set(name, routes)
    }
  }
  for (const [name, routes] of sinks)
    for (const topic of [...(await topicsOf(name)), ...own]) {
      const writer = writers.get(topic)
      if (own.has(topic) && (writer === undefined || !routes.isRead(topic))) continue
      // A topic of change capture ends with the name of its table.
      const table = topic.split('.').slice(-2)
      for (const filled of unlessThrown(() => routes.copiesOf(table, topic, source, copy)) ?? [])
        reasons.set(
          filled.join('.'),
          `they may be those that ${name} has from ${writer ?? topic}. Delete the wrong ones yourself`,
        )
    }
  return reasons
}

/** Undefined for a sink that writes to another database or catalog. */
async function routesToSamePlace(
  pipeline: CopyPipeline,
  config: Readonly<Record<string, string | null>>,
): Promise<Routes | undefined> {
  const sinkProperties: Properties = Object.fromEntries(
    Object.entries(config).flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
  )
  const { findOwnPlugin } = await loadWorkerTools()
  const plugin = await findOwnPlugin('sink', sinkProperties['connector.class']?.trim() ?? '')
  const sink = await plugin?.tables?.(sinkProperties)
  if (sink?.url.trim() !== pipeline.sink.url.trim()) return undefined
  return new Routes({ ...pipeline, sink, sinkProperties })
}
