// Samsa's additions to the REST API: metrics, warnings and logs.
import type { Diagnostics } from '@samsa/connect-client'
import { metricsReply } from '@samsa/http'
import type { Reply } from '@samsa/http'
import { messageOf } from '@samsa/stdx'
import { CONNECTOR, parseWorkId } from '../group/work.ts'
import type { WorkId } from '../group/work.ts'
import { samplesOf } from '../task/calls.ts'
import type { Sample } from '../task/calls.ts'
import type { Supervised } from '../worker/supervised.ts'
import { json } from './route.ts'
import type { Call } from './route.ts'

const PEER_MS = 5000

/** What this worker knows of a Java connector. */
interface OfJava extends Pick<Diagnostics, 'warnings' | 'metrics'> {
  /** They tell which workers have the connector and its tasks. */
  readonly statuses: ReadonlyMap<WorkId, { readonly workerId: string }>
}

export async function diagnostics(
  call: Call,
  name: string,
  asksOthers: boolean,
  java?: OfJava,
): Promise<Reply> {
  const { services, supervisor, reporter, membership } = call
  const { statuses } = java ?? services.stores.statuses
  const isOfConnector = ([id]: readonly [WorkId, unknown]): boolean =>
    parseWorkId(id).connector === name
  const units = [...supervisor.units].filter(isOfConnector)
  const own: Diagnostics = {
    worker_id: reporter.workerId,
    warnings:
      java?.warnings ??
      units.flatMap(([id, { run }]) =>
        Array.from(run?.warnings?.values() ?? [], (message) => ({
          task: parseWorkId(id).task,
          message: services.secrets.redact(name, message),
        })),
      ),
    metrics: java?.metrics ?? (await Promise.all(units.map(samplesOfUnit))).flat(),
    logs: services.logs.recentLines(name),
  }
  const others = new Set([...statuses].filter(isOfConnector).map(([, { workerId }]) => workerId))
  if (membership.leaderUrl !== undefined && !membership.isLeader)
    others.add(new URL(membership.leaderUrl).host)
  others.delete(reporter.workerId)
  const remote = asksOthers
    ? await Promise.all(Array.from(others, (workerId) => askWorker(call, name, workerId)))
    : []
  return json([own, ...remote.flat()])
}

async function askWorker(
  { peers, url, caller }: Call,
  name: string,
  workerId: string,
): Promise<Diagnostics[]> {
  const path = `/connectors/${encodeURIComponent(name)}/diagnostics?forward=false&encoded=true`
  try {
    const reply = await peers.send(`${new URL(url).protocol}//${workerId}`, {
      method: 'GET',
      path,
      body: '',
      caller,
      timeoutMs: PEER_MS,
    })
    if (reply.status !== 200) throw new Error(`status ${reply.status}`)
    return JSON.parse(reply.body)
  } catch (error) {
    return [{ worker_id: workerId, error: messageOf(error), warnings: [], metrics: [], logs: [] }]
  }
}

/**
 * The metrics of this worker in Prometheus's text format, named `kafka_connect_GROUP_NAME` after
 * Kafka's.
 */
export async function metrics({ supervisor: { units }, membership }: Call): Promise<Reply> {
  const connectors = [...units.keys()].filter((id) => parseWorkId(id).task === CONNECTOR).length
  const samples = [
    ...samplesOf('worker-metrics', {
      'connector-count': connectors,
      'task-count': units.size - connectors,
    }),
    ...samplesOf('worker-rebalance-metrics', {
      epoch: membership.generation,
      'completed-rebalances-total': membership.rebalanceCount,
      rebalancing: Number(!membership.isSettled),
      leader: Number(membership.isLeader),
    }),
    ...(await Promise.all(Array.from(units, samplesOfUnit))).flat(),
  ]
  return metricsReply(formatSamples(samples))
}

export function formatSamples(samples: readonly Sample[]): string {
  return samples.map(formatLine).sort().join('')
}

export function statusSamples(id: WorkId, state: string): Sample[] {
  return labelled(id, samplesOf(groupOf(id), { status: 1 }, { status: state.toLowerCase() }))
}

async function samplesOfUnit([id, { state, startCount, failureCount, run }]: readonly [
  WorkId,
  Supervised,
]): Promise<Sample[]> {
  const samples = [
    ...samplesOf(groupOf(id), {
      'startup-attempts-total': startCount,
      'failure-total': failureCount,
      warnings: run?.warnings?.size ?? 0,
    }),
    ...((await run?.metrics?.()) ?? []),
  ]
  return [...statusSamples(id, state), ...labelled(id, samples)]
}

function groupOf(id: WorkId): string {
  return parseWorkId(id).task === CONNECTOR ? 'connector-metrics' : 'connector-task-metrics'
}

function labelled(id: WorkId, samples: readonly Sample[]): Sample[] {
  const { connector, task } = parseWorkId(id)
  return samples.map((sample) => ({
    ...sample,
    labels: { connector, ...(task !== CONNECTOR && { task: String(task) }), ...sample.labels },
  }))
}

function formatLine({ group, name, labels, value }: Sample): string {
  const identifier = (text: string): string => text.replace(/\W/g, '_')
  const pairs = Object.entries(labels).map(
    ([key, text]) => `${identifier(key)}=${JSON.stringify(text)}`,
  )
  return `${identifier(`kafka_connect_${group}_${name}`)}${pairs.length > 0 ? `{${pairs.join(',')}}` : ''} ${value}\n`
}
