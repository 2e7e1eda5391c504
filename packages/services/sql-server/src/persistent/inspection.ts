// The state, lag and diagnostics of persistent queries, from all servers together.
import { offsetsFor } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { partitionKey, sumOf } from '@samsa/stdx'
import { planSources } from '@samsa/streaming-sql'
import type { PersistentQuery } from '@samsa/streaming-sql'
import { Clients } from '../access/clients.ts'
import { identityOfQuery } from '../access/identities.ts'
import { toRead } from '../access/rights.ts'
import type { AuthoredApplication } from '../commands/shared-state.ts'
import type { Context } from '../context.ts'
import { addCounts, findHints, noCounts, waitsForWindows } from '../diagnostics.ts'
import type { Counts, Hint } from '../diagnostics.ts'
import type { Session } from '../session.ts'
import { deadLetterTopic } from './dead-letters.ts'
import type { QueryStatus } from './running-query.ts'

type State = QueryStatus['state'] | 'UNRESPONSIVE'

interface InputOffsets {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  /** The committed one. */
  readonly offset: number
  readonly endOffset: number
  readonly lag: number
}

export interface Inspection extends Pick<QueryStatus, 'errors' | 'tasks'> {
  readonly query: PersistentQuery
  readonly application: AuthoredApplication
  readonly state: State
  /** By the address of each server. */
  readonly states: Readonly<Record<string, State>>
  /** In offsets of the sources. Null if it is not known. */
  readonly lag: number | null
  readonly offsets: readonly InputOffsets[]
  readonly diagnostics: Counts & { readonly deadLetterTopic: string; readonly hints: Hint[] }
}

const HIDDEN_ERROR = 'The error is only shown to those who may read all sources of the query.'

export function localStatuses({ queries }: Context, applicationIds: readonly string[]) {
  return applicationIds.map((id) => queries.running.get(id)?.status() ?? null)
}

/** The user must be allowed to see the queries. */
export async function inspectQueries(
  { context, user }: Session,
  queries: readonly PersistentQuery[],
  withOffsets = true,
): Promise<Inspection[]> {
  const known = queries.flatMap((query) => {
    const application = context.commands.state.applications.get(query.id)
    return application === undefined ? [] : [{ query, application }]
  })
  if (known.length === 0) return []
  const ids = known.map(({ application }) => application.applicationId)
  const byServer = await gatherStatuses(context, ids)
  return await Array.fromAsync(known, async ({ query, application }, index) => {
    const statuses = [...byServer.values()].flatMap((all) => all?.[index] ?? [])
    const states = Object.fromEntries(
      [...byServer].map(([address, all]): [string, State] => [
        address,
        all === undefined ? 'UNRESPONSIVE' : (all[index]?.state ?? query.state),
      ]),
    )
    // An error can quote a record.
    const mayRead = planSources(query.plan).every((source) => user.has(...toRead(source)))
    const isAuthor = application.author.principal === user.author.principal
    const counts = statuses.map((status) => status.counts).reduce(addCounts, noCounts())
    if (!mayRead) counts.lastError &&= HIDDEN_ERROR
    const errors = statuses
      .flatMap((status) => status.errors)
      .map((error) => (mayRead || isAuthor ? error : { ...error, errorMessage: HIDDEN_ERROR }))
    const offsets = withOffsets
      ? await readOffsets(context, query, application).catch(() => undefined)
      : undefined
    const circumstances = { ...application, waitsForWindows: waitsForWindows(query.plan) }
    // The counts begin with the start of each server, so they do not tell that there was no input.
    const hasInput = offsets?.some(({ startOffset, endOffset }) => endOffset > startOffset)
    const hints = findHints(counts, circumstances).filter(
      ({ reason }) => reason !== 'no-input' || hasInput === false,
    )
    return {
      query,
      application,
      state: Object.values(states).includes('ERROR') ? 'ERROR' : query.state,
      states,
      errors,
      tasks: statuses.flatMap((status) => status.tasks),
      lag: offsets === undefined ? null : sumOf(offsets, ({ lag }) => lag),
      offsets: offsets ?? [],
      diagnostics: {
        ...counts,
        deadLetterTopic: deadLetterTopic(application.applicationId),
        hints,
      },
    }
  })
}

/** By address. A server that does not respond has none. */
async function gatherStatuses(context: Context, applicationIds: string[]) {
  const { peers, queries } = context
  const addresses = [...new Set([peers.own, ...queries.addresses()])]
  const ask = async (address: string): Promise<(QueryStatus | null)[] | undefined> =>
    address === peers.own
      ? localStatuses(context, applicationIds)
      : await peers.ask(address, 'statuses', { applicationIds }).catch(() => undefined)
  const statuses = await Promise.all(addresses.map(ask))
  return new Map(addresses.map((address, index) => [address, statuses[index]]))
}

async function readOffsets(
  { host, settings }: Context,
  { plan }: PersistentQuery,
  application: AuthoredApplication,
): Promise<InputOffsets[]> {
  const { applicationId } = application
  await using clients = new Clients(host, settings, identityOfQuery(host, settings, application))
  const groups = await clients.admin.listConsumerGroupOffsets({ [applicationId]: null })
  const committed = groups.one(applicationId).all()
  const ranges = await Array.fromAsync(planSources(plan), ({ topic }) =>
    readRanges(clients.cluster, topic),
  )
  return ranges.flat().map((range) => {
    const offset = Math.max(
      range.startOffset,
      committed.get(partitionKey(range.topic, range.partition))?.offset ?? 0,
    )
    return { ...range, offset, lag: Math.max(0, range.endOffset - offset) }
  })
}

async function readRanges(cluster: Cluster, topic: string) {
  const partitions = [...(await cluster.topic(topic)).partitions.keys()]
  const starts = await offsetsFor(cluster, topic, partitions, 'earliest')
  const ends = await offsetsFor(cluster, topic, partitions, 'latest')
  return partitions.map((partition) => ({
    topic,
    partition,
    startOffset: starts.get(partition) ?? 0,
    endOffset: ends.get(partition) ?? 0,
  }))
}
