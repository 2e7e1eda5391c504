// Carries out the decisions of next-step.ts.
import { Balancer, balanceSettings, forgetBroker } from '@samsa/balance'
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { obstacleToRestart, readClusterState, sharedDomains } from '@samsa/operations'
import type { ClusterState } from '@samsa/operations'
import { sleep } from '@samsa/ports'
import { counted } from '@samsa/stdx'
import { CANARY_TOPIC } from '@samsa/stdx/inventory'
import type { Context } from '../context.ts'
import type { Outcome } from '../kubernetes/status.ts'
import { connectTo } from './connection.ts'
import { PORTS } from './names.ts'
import type { Names } from './names.ts'
import type { Step } from './next-step.ts'
import { REMOVED_ANNOTATION } from './pools.ts'
import type { Node, Pool } from './pools.ts'
import type { Kafka } from './spec.ts'

export interface StepContext extends Context {
  readonly kafka: Kafka
  readonly names: Names
  readonly admin: Admin
  readonly nodes: readonly Node[]
  readonly state: ClusterState
}

/** The canary places its partitions itself, so they move only off a broker that leaves. */
const BALANCE_SETTINGS = balanceSettings({
  'interval.ms': '0',
  'cooldown.ms': '0',
  'excluded.topics': CANARY_TOPIC,
})
const MIN_ISR = 'min.insync.replicas'
/** Voters fetch twice a second. */
const CATCH_UP_MS = 1500

export const busy = (reason: string, message: string): Outcome => ({
  isReady: false,
  reason,
  message,
})

export async function takeStep(
  context: StepContext,
  step: Exclude<Step, { action: 'wait' }>,
): Promise<Outcome> {
  const { admin, names } = context
  switch (step.action) {
    case 'replace':
    case 'restart':
      return await restart(context, step.node)
    case 'addVoter': {
      const { id, pool } = step.node
      const endpoints = [
        { name: 'CONTROLLER', host: names.nodeHost(pool.name, id), port: PORTS.controller },
      ]
      await admin.addRaftVoter({ voterId: id, voterDirectoryId: step.directoryId, endpoints })
      return busy('ChangingQuorum', `Node ${id} has joined the quorum.`)
    }
    case 'removeVoter':
      await admin.removeRaftVoter(step.node.id, step.directoryId)
      return busy('ChangingQuorum', `Node ${step.node.id} has left the quorum.`)
    case 'drain':
    case 'finishMoves':
    case 'rebalance':
      return await moveReplicas(context, step.action)
    case 'stop':
      await resize(context, step.node.pool, -1, step.node.id)
      return busy('ScalingDown', `Node ${step.node.id} is stopping.`)
    case 'revive':
      await resize(context, step.pool, 1)
      return busy('ScalingDown', `Node ${step.id} starts again, because it has got new replicas.`)
    case 'unregister':
      await unregister(context, step.pool, step.id)
      return busy('ScalingDown', `Node ${step.id} has been removed.`)
    case 'none':
      return await settle(context)
  }
}

/**
 * An eviction obeys the PodDisruptionBudget, so a drain of a machine and this restart cannot both
 * take a pod.
 */
export async function evict({ api }: Context, { id, pod }: Node): Promise<Outcome> {
  const isEvicted = pod !== undefined && (await api.evict(pod))
  return busy(
    'RollingUpdate',
    isEvicted ? `Node ${id} is restarting.` : `Node ${id} waits for the PodDisruptionBudget.`,
  )
}

async function restart(context: StepContext, node: Node): Promise<Outcome> {
  await context.admin.electLeaders('PREFERRED', null)
  await sleep(context.world.clock, CATCH_UP_MS)
  const obstacle = obstacleToRestart(context.state, await readClusterState(context.admin))
  return obstacle === undefined ? await evict(context, node) : busy('RollingUpdate', obstacle)
}

/**
 * Starts the balancer or reports its progress. It empties the brokers that are not wanted, and for
 * `rebalance` also spreads all replicas.
 */
async function moveReplicas(
  context: StepContext,
  action: 'drain' | 'finishMoves' | 'rebalance',
): Promise<Outcome> {
  const { api, moves, kafka, names, nodes, state } = context
  const brokerIds = new Set([
    ...state.brokers.map(({ id }) => id),
    ...state.partitions.flatMap(({ replicas }) => replicas),
  ])
  const idsOf = (isWanted: boolean): number[] =>
    nodes.flatMap((node) => (node.isWanted === isWanted && brokerIds.has(node.id) ? node.id : []))
  // `add` ends the leaving of a broker that is wanted again.
  const request = { remove: idsOf(false), add: idsOf(true), isRepair: action !== 'rebalance' }
  const { throttle = Infinity } = kafka.spec.rebalance
  if (kafka.status?.balancing !== true)
    await api.patch('Kafka', kafka.metadata.name, { status: { balancing: true } }, '/status')
  const progress = moves.advance(
    kafka.metadata.name,
    { ...request, throttle },
    async (signal, report) => {
      await using cluster = await connectTo(context, names)
      const settings = { ...BALANCE_SETTINGS, throttle }
      await new Balancer(cluster, {
        ...request,
        settings,
        name: 'the operator',
        report,
        signal,
      }).run(settings.stallMs)
    },
  )
  const isDone = progress === undefined
  const balancedBrokers =
    isDone && action === 'rebalance'
      ? state.brokers.map(({ id }) => id)
      : kafka.status?.balancedBrokers?.filter((id) => !request.remove.includes(id))
  const status = { balancing: !isDone, ...(balancedBrokers !== undefined && { balancedBrokers }) }
  return {
    ...busy(
      action === 'drain' ? 'ScalingDown' : 'MovingReplicas',
      progress ?? 'The replicas have moved.',
    ),
    status,
  }
}

/** The size and the note of the removed node change in one write. */
async function resize(
  { api, names }: StepContext,
  { name, size }: Pool,
  change: number,
  removedId?: number,
): Promise<void> {
  const annotations = { [REMOVED_ANNOTATION]: removedId?.toString() ?? null }
  await api.patch('StatefulSet', names.of(name), {
    metadata: { annotations },
    spec: { replicas: size + change },
  })
}

async function unregister(context: StepContext, pool: Pool, id: number): Promise<void> {
  const { api, admin, names, state } = context
  if (state.brokers.some((broker) => broker.id === id)) await admin.unregisterBroker(id)
  await using cluster = await connectTo(context, names)
  await forgetBroker(cluster, id)
  if (pool.roles.includes('controller')) {
    await admin.unregisterController(id).catch((error: unknown) => {
      if (
        !KafkaClientError.is(error, 'UNSUPPORTED_VERSION') &&
        !KafkaClientError.is(error, 'CONTROLLER_ID_NOT_REGISTERED')
      )
        throw error
    })
  }
  if (pool.set?.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete')
    await api.delete('PersistentVolumeClaim', `data-${names.pod(pool.name, id)}`)
  await resize(context, pool, 0)
}

/** After a change, returns the leaderships. */
async function settle({ kafka, admin, state }: StepContext): Promise<Outcome> {
  const { brokers, controllers = [] } = state
  if (kafka.status?.conditions?.[0]?.status !== 'True') {
    await admin.electLeaders('PREFERRED', null)
    // The cluster stores this key at its first start, and from then on ignores the files (KIP-966).
    const minIsr = kafka.spec.config?.[MIN_ISR]
    const configs = [{ name: MIN_ISR, operation: 'SET', value: String(minIsr) } as const]
    if (minIsr !== undefined)
      (await admin.incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
  }
  const message = `${counted(brokers.length, 'broker')} and ${counted(controllers.length, 'controller')} are up, and all replicas are in sync.`
  // Kubernetes may have moved a pod to the machine of another one.
  const [shared] = sharedDomains(state)
  return {
    isReady: true,
    reason: shared === undefined ? 'Ready' : 'SharedFailureDomain',
    message: shared === undefined ? message : `${message} ${shared.problem}`,
    status: { balancedBrokers: brokers.map(({ id }) => id) },
  }
}
