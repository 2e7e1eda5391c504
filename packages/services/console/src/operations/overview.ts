import { reasonWithLag } from '@samsa/monitor'
import { diagnose, readClusterState, transactionFindings } from '@samsa/operations'
import { counted, critical, messageOf, note, sum, warning, worstFirst } from '@samsa/stdx'
import type { Group, Overview, Problem } from '../api/api.ts'
import { deadLetterTopics, waitingLetter } from '../messages/dead-letters.ts'
import type { Clients } from '../server/clients.ts'
import { ifAvailable } from '../server/failure.ts'
import { alertsFor } from './alerts.ts'
import { fromAllClusters } from './connect-clusters.ts'
import type { ConnectCluster } from './connect-clusters.ts'
import { listConnectors } from './connectors.ts'
import { listGroups, measureGroups, totalLag } from './group-state.ts'
import { sumOfKnown, visibleTopics } from './lookups.ts'
import type { TopicState } from './lookups.ts'
import { nothing } from './operation.ts'
import type { Call, Operations } from './operation.ts'
import { summarizeTopics } from './topics.ts'
import { transactionsOf } from './transactions.ts'

const DAY_MS = 86_400_000
/** A slower check does not hold up the page. Its result comes with the next refresh. */
const PATIENCE_MS = 150
const TOP_ROWS = 6

export const overviewOperations: Operations<'overview'> = {
  overview: {
    summary: 'Returns the state of the cluster at a glance',
    kind: 'read',
    input: nothing,
    run: overview,
  },
}

const connectProblems = slowCheck('Connect', (call) =>
  fromAllClusters(call, (connect) =>
    failedConnectors(connect).catch((error: unknown) => [
      warning(
        `The check of Connect${connect.prefix && ` ${connect.name}`} has failed.`,
        messageOf(error),
      ),
    ]),
  ),
)

async function failedConnectors(connect: ConnectCluster): Promise<Problem[]> {
  return ((await ifAvailable(listConnectors(connect))) ?? []).flatMap((connector) => {
    const { name, tasks } = connector
    const failed = [connector, ...tasks].find(({ state }) => state === 'FAILED')
    if (failed === undefined) return []
    const problem = `${failed === connector ? 'The' : 'A task of the'} connector ${name} has failed: ${failed.trace?.split('\n', 1)[0] ?? 'no reason is given'}`
    return [
      {
        ...critical(problem, 'Read its trace and logs, remove the cause, and restart it.'),
        about: { kind: 'connector', name },
      },
    ]
  })
}

const deadLetterProblems = slowCheck('dead letters', async (call) => {
  const sinceMs = call.site.clock.nowMs() - DAY_MS
  const problems: Problem[] = []
  for (const { topic, records, last, lastTimestampMs } of await deadLetterTopics(call)) {
    if (lastTimestampMs <= sinceMs) continue
    const waiting =
      last.redrivenAtMs === undefined ? last : await waitingLetter(call, topic, sinceMs)
    if (waiting === undefined) continue
    const amount = `${counted(records, 'dead letter')}${waiting === last ? '' : ', and not all have been redriven'}`
    const problem = `${topic} has ${amount}. The last reason: ${waiting.errorMessage?.slice(0, 200) ?? 'none is given'}`
    problems.push({
      ...warning(problem, 'Remove the cause or edit the records, then redrive them.'),
      about: { kind: 'dead-letters', name: topic },
    })
  }
  return problems
})

const transactionProblems = slowCheck('transactions', async (call) => {
  const open = await transactionsOf(call, await visibleTopics(call))
  return transactionFindings(open, call.site.clock.nowMs()).map((finding) => ({
    ...finding,
    about: { kind: 'transactions', name: '' },
  }))
})

/** The totals, the tables and the alerts come from the same reading of the offsets. */
async function overview(call: Call): Promise<Overview> {
  const { admin, site } = call
  const [{ clusterId, nodes }, topics, { groups, gap }, state, features, ...slow] =
    await Promise.all([
      admin.describeCluster(),
      visibleTopics(call),
      listGroups(call),
      ifAvailable(readClusterState(admin)),
      ifAvailable(admin.describeFeatures()),
      connectProblems(call),
      deadLetterProblems(call),
      transactionProblems(call),
    ])
  const [summaries, measured] = await Promise.all([
    summarizeTopics(
      call,
      topics.filter(({ name }) => !name.startsWith('_')),
    ),
    measureGroups(call, groups).then(
      (found) => ({ groups: found, gap }),
      (error: unknown) => ({ groups: [], gap: error }),
    ),
  ])
  const reading = measured.groups.filter((group) => group.topics.length > 0)
  const ofGroups =
    measured.gap === undefined
      ? []
      : [warning(`Some groups are not counted. ${messageOf(measured.gap)}`, 'Check the brokers.')]
  const ofCluster: Problem[] =
    state === null
      ? [
          note(
            'The brokers and controllers were not checked.',
            'This needs the permission DESCRIBE on the cluster, and a cluster with KRaft.',
          ),
        ]
      : diagnose(state).map((finding) => ({ ...finding, about: { kind: 'brokers', name: '' } }))
  const replicas = state?.brokers.flatMap(({ directories }) =>
    directories.flatMap((directory) => directory.replicas),
  )
  return {
    clusterId: clusterId ?? '',
    bootstrapServers: (site.cluster.login ?? site.cluster.own).bootstrapServers,
    metadataVersion: features?.finalized.get('metadata.version')?.maxVersionLevel ?? null,
    counts: {
      brokers: (state?.brokers ?? nodes).length,
      brokersUp: (state?.brokers.filter((broker) => broker.state === 'up') ?? nodes).length,
      topics: summaries.length,
      partitions: sum(topics.map(({ partitions }) => partitions.length)),
      groups: groups.length,
    },
    sizeBytes: replicas === undefined ? null : sum(replicas.map(({ sizeBytes }) => sizeBytes)),
    recordsPerSecond: sumOfKnown(summaries.map(({ recordsPerSecond }) => recordsPerSecond)),
    totalLag:
      measured.gap === undefined
        ? totalLag(
            reading.flatMap(({ partitions }) => partitions),
            0,
          )
        : null,
    busiestTopics: summaries
      .toSorted(
        (a, b) =>
          (b.recordsPerSecond ?? 0) - (a.recordsPerSecond ?? 0) ||
          (b.records ?? 0) - (a.records ?? 0),
      )
      .slice(0, TOP_ROWS),
    slowestGroups: reading
      .toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0))
      .slice(0, TOP_ROWS)
      .map(({ members: _members, partitions: _partitions, ...summary }) => summary),
    problems: worstFirst([
      ...ofCluster,
      ...ofGroups,
      ...lagProblems(call, measured.groups, topics),
      ...slow.flat(),
    ]),
  }
}

function* lagProblems(
  call: Call,
  groups: readonly Group[],
  topics: readonly TopicState[],
): Generator<Problem> {
  const { monitor } = call.site.cluster
  if (monitor?.problem !== undefined)
    yield warning(
      `The lag figures may be old: ${monitor.problem}`,
      'Check the brokers, and the permissions of the monitor.',
    )
  for (const { groupId, severity, reason, advice, recoveredAtMs, isSilenced } of alertsFor(
    call,
    topics,
  )) {
    const group = groups.find((candidate) => candidate.group === groupId)
    const isOver = recoveredAtMs !== null || group?.lag === 0
    if (group === undefined || isOver || isSilenced) continue
    const problem =
      group.lag === null ? reason : reasonWithLag(reason, group.lag, group.timeBehindMs)
    const { topic = '', partition = 0, nextOffset = null } = group.partitions.find(isStuck) ?? {}
    yield {
      ...(severity === 'ERR' ? critical : warning)(problem, advice),
      about: { kind: 'group', name: groupId },
      ...(nextOffset !== null && { record: { topic, partition, offset: nextOffset } }),
    }
  }
}

function isStuck({ status }: Group['partitions'][number]): boolean {
  return status === 'STALL' || status === 'STOP'
}

/** Runs the check once at a time for each session, and returns its last result if it takes long. */
function slowCheck(
  subject: string,
  check: (call: Call) => Promise<Problem[]>,
): (call: Call) => Promise<Problem[]> {
  const [running, last] = [
    new WeakMap<Clients, Promise<unknown>>(),
    new WeakMap<Clients, Problem[]>(),
  ]
  const run = async (call: Call): Promise<void> => {
    const problems = await ifAvailable(check(call)).catch((error: unknown) => [
      warning(`The check of ${subject} has failed.`, messageOf(error)),
    ])
    last.set(call.clients, problems ?? [])
    running.delete(call.clients)
  }
  return async (call) => {
    const { clients } = call
    if (!running.has(clients)) running.set(clients, run(call))
    await Promise.race([running.get(clients), clients.pause(PATIENCE_MS)])
    return (
      last.get(clients) ?? [
        note(`The check of ${subject} is still running.`, 'Its result will appear here.'),
      ]
    )
  }
}
