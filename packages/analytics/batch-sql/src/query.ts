import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Cluster } from '@samsa/client'
import type { Catalog } from '@samsa/iceberg'
import type { SchemaRegistryClient } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { Attached } from './calls.ts'
import type { HostCalls, QueryEvent, QueryOptions, Reply, Serving } from './calls.ts'
import { EngineProcess } from './engine-process.ts'
import { QueryError } from './query-error.ts'
import { icebergSource } from './sources/iceberg-source.ts'
import { schemaSource } from './sources/schema-source.ts'
import { topicSource } from './sources/topic-source.ts'
import type { Rewrite } from './sources/topic-source.ts'

/** The engine has no connections and no credentials. It gets what these clients may read. */
export interface QuerySources {
  readonly cluster: Cluster
  /** Only called if a record has a schema id, or a topic is empty. */
  readonly registry: () => Promise<SchemaRegistryClient>
  /** Has the tables whose names have a namespace. */
  readonly catalog?: Catalog | undefined
  /** Replaces the records of a batch before the engine gets them, for example with masked ones. */
  readonly rewrite?: Rewrite | undefined
}

/**
 * Runs one SELECT in DuckDB's dialect in a process of its own, in which each topic is a table
 * (docs/develop/analytics.md). The query only advances while its events are taken. Throws a
 * QueryError, or the reason of `signal`. The process and its temporary files are gone when the
 * generator ends.
 */
export async function* runQuery(
  sql: string,
  sources: QuerySources,
  options: QueryOptions,
  signal: AbortSignal,
): AsyncGenerator<QueryEvent> {
  signal.throwIfAborted()
  const folder = await mkdtemp(join(tmpdir(), 'samsa-sql-'))
  await using engine = new EngineProcess(folder, signal)
  const read = { bytes: 0, files: 0 }
  const pending: QueryEvent[] = []
  const { clock } = sources.cluster.world
  let timer: { cancel(): void } | undefined
  const host: Serving<Exclude<keyof HostCalls, 'finish'>> = {
    start: () => ({ sql, options, folder }),
    emit: (event) => void pending.push(event),
    wait: (ms) => new Promise<void>((resolve) => (timer = clock.after(ms, resolve))),
    ...topicSource(sources.cluster, {
      ...options,
      rewrite: sources.rewrite,
      read,
      warn: (message) => pending.push({ kind: 'warning', message }),
    }),
    ...schemaSource(sources.registry, options.ignoreRules === true),
    ...icebergSource(sources.catalog, folder, read),
  }
  try {
    for await (const call of engine.calls()) {
      if (call[0] === 'finish') {
        const [, outcome] = call
        if ('error' in outcome) throw new QueryError(outcome.error)
        return yield { kind: 'end', ...outcome, ...read }
      }
      const [name, ...args] = call
      const [reply, attached] = await engine.unlessEnded(
        replyTo(() => (host[name] as (...all: unknown[]) => unknown)(...args)),
      )
      yield* pending.splice(0)
      engine.send(reply, attached)
    }
  } finally {
    timer?.cancel()
  }
}

async function replyTo(call: () => unknown): Promise<[Reply, attached: readonly Uint8Array[]]> {
  try {
    const result = await call()
    return result instanceof Attached ? [{ result: result.result }, result.bytes] : [{ result }, []]
  } catch (error) {
    return [{ error: messageOf(error) }, []]
  }
}
