import type { Scenario } from '@samsa/sim'
import { assert, present, Prng } from '@samsa/stdx'
import { Clients } from './cluster/clients.ts'
import type { ClientProcess, Workload } from './cluster/clients.ts'
import { emptyContents, offsetLister, readToEnd, tailingConsumer } from './cluster/consumers.ts'
import { FaultSchedule } from './cluster/fault-schedule.ts'
import type { Fault } from './cluster/fault-schedule.ts'
import { faultGroups } from './cluster/faults.ts'
import { group } from './cluster/group-members.ts'
import { operator } from './cluster/operator.ts'
import { choosePlan, someOf } from './cluster/plan.ts'
import type { Plan } from './cluster/plan.ts'
import { idempotentProducer, plainProducer } from './cluster/producers.ts'
import { isWorkloadTopic, newTopic } from './cluster/topics.ts'
import type { Topic } from './cluster/topics.ts'
import { copier, transactionalProducers } from './cluster/transactions.ts'
import { WatchedCluster } from './cluster/watched-cluster.ts'

const FAULTS = 12
/**
 * After the last fault all nodes have the same data, and all clients have completed their work,
 * within this time.
 */
const RECOVERY_MS = 30_000
/** The default `transaction.timeout.ms`. A killed service leaves its transaction open for so long. */
const TRANSACTION_TIMEOUT_MS = 60_000
/** Clocks are up to 5 % fast or slow. */
const MAX_DRIFT = 0.05
const AUDITED: readonly Topic[] = ['ledger', 'transfers', 'copies', 'dlq.ledger']

export const WORKLOADS: readonly Workload[] = [
  tailingConsumer('ledger'),
  offsetLister,
  group('classic'),
  group('consumer'),
  transactionalProducers(1),
  copier,
  plainProducer('expiring'),
  plainProducer('compacted'),
  plainProducer('unclean'),
]

/** What another scenario adds to this one. */
export interface Variant {
  plan(plan: Plan): Plan
  /** They run in every seed. */
  readonly workloads: readonly Workload[]
  readonly faults: readonly [name: string, begin: Fault][]
  /** Replaces the seed's choice of a few faults, and their number. */
  readonly allFaults?: { readonly count: number }
  /** Replaces `RECOVERY_MS`. */
  readonly recoveryMs?: number
  /** Runs after the topics of the workloads are created, and before the faults. */
  prepare?(clients: Clients): Promise<void>
  /**
   * Runs when the nodes, and the clients and topics of the workloads, have recovered. Afterwards
   * nothing may write any more.
   */
  quieten?(): Promise<void>
  /** The last checks, on the settled cluster. */
  finish(clients: Clients): Promise<void>
}

/**
 * A cluster with clients and an operator under overlapping faults. The seed chooses all of them;
 * cluster/README.md lists the choices and the checks. Resolves to the simulated milliseconds.
 */
export async function runCluster(
  seed: number,
  print?: (line: string) => void,
  choices = WORKLOADS,
  vary?: (prng: Prng) => Variant,
): Promise<number> {
  const prng = new Prng(seed).fork()
  const variant = vary?.(prng)
  const chosen = choosePlan(prng)
  const plan = variant?.plan(chosen) ?? chosen
  print?.(JSON.stringify(plan))
  const cluster = new WatchedCluster(seed, plan, print)
  using _simulation = cluster.simulation
  const schedule = new FaultSchedule(cluster, prng.fork())
  const clients = new Clients(schedule, prng.fork())
  const workloads = [
    ...new Set([
      idempotentProducer,
      ...someOf(prng, choices, 1, 2),
      ...(prng.chance(0.6) ? [operator] : []),
      ...(variant?.workloads ?? []),
    ]),
  ]
  const topics = [...new Set(workloads.flatMap((workload) => workload.topics))]
  const ownFaults = faultGroups.flatMap((faultGroup) =>
    variant?.allFaults
      ? Object.entries(faultGroup)
      : someOf(prng, Object.entries(faultGroup), 1, 3),
  )
  cluster.simulation.network.latencyMs = { min: 0.1, max: prng.pick([2, 2, 20]) }
  for (const machine of cluster.simulation.nodes) {
    machine.clockRate = 1 + (2 * prng.float() - 1) * MAX_DRIFT
    machine.clockOffsetMs = prng.between(-2000, 2000)
  }

  await cluster.nodes.ready()
  await clients.run('setup', async ({ kafka }) => {
    const admin = kafka.admin()
    const downgrade = { maxVersionLevel: 1, upgradeType: 'SAFE_DOWNGRADE' } as const
    if (prng.chance(0.2)) (await admin.updateFeatures({ 'transaction.version': downgrade })).all()
    for (const workload of workloads)
      if (workload.prepare !== undefined) await workload.prepare(admin)
    const created = await admin.createTopics(topics.map((topic) => newTopic(topic, plan)))
    created.all()
  })
  await variant?.prepare?.(clients)
  const checks = workloads.map((workload) => workload.start(clients))
  await schedule.run(
    [...ownFaults, ...(variant?.faults ?? [])],
    variant?.allFaults?.count ?? FAULTS,
  )
  clients.isCalm = true
  const recoveryMs = variant?.recoveryMs ?? RECOVERY_MS
  if (variant?.quieten !== undefined) {
    await recover(cluster, clients, recoveryMs, isWorkloadTopic)
    await variant.quieten()
    await recover(cluster, clients, recoveryMs + TRANSACTION_TIMEOUT_MS)
  } else await recover(cluster, clients, recoveryMs)

  cluster.checkEqual()
  const contents = new Map(
    AUDITED.filter((topic) => topics.includes(topic)).map((topic) => [topic, emptyContents(topic)]),
  )
  const audit = async (process: ClientProcess): Promise<void> => {
    for (const [topic, seen] of contents) await readToEnd(clients, process, topic, seen)
  }
  // A longer run has more to read, and a store returns it in tiny chunks.
  await clients.run('audit', audit, 2 * recoveryMs)
  for (const check of checks) check((topic) => present(contents.get(topic), 'the topic is audited'))
  await variant?.finish(clients)
  cluster.print?.(
    `${cluster.simulation.trace.events} events, hash ${cluster.simulation.trace.hash}`,
  )
  return cluster.simulation.nowMs
}

async function recover(
  cluster: WatchedCluster,
  clients: Clients,
  limitMs: number,
  isIdle?: (topic: string) => boolean,
): Promise<void> {
  const { running } = clients
  const { simulation } = cluster
  const deadlineMs = simulation.nowMs + limitMs
  while (running.size > 0 || cluster.unsettled(isIdle) !== undefined) {
    assert(
      simulation.nowMs < deadlineMs,
      () =>
        `no recovery: ${cluster.unsettled(isIdle) ?? 'the nodes are settled'}; clients at work: ${[...running].join()}`,
    )
    await simulation.run(200)
    await electAfterLostDisks(cluster, clients)
  }
}

/**
 * A partition whose last leader has lost its disk waits for an operator. The checks still require
 * all committed records afterwards.
 */
async function electAfterLostDisks(cluster: WatchedCluster, clients: Clients): Promise<void> {
  const waiting = cluster
    .partitions()
    .filter(
      ({ leader, elr, lastKnownElr }) => leader < 0 && elr.length === 0 && lastKnownElr.length > 1,
    )
  if (waiting.length === 0) return
  await clients.run(
    `election-${Math.floor(cluster.simulation.nowMs)}`,
    async ({ kafka, tolerate }) => {
      await kafka.admin().electLeaders('UNCLEAN', waiting).catch(tolerate)
    },
  )
}

export const scenario: Scenario = { name: 'cluster', run: runCluster }
