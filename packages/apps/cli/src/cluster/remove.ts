import { forgetBroker } from '@samsa/balance'
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { rejectRemoval } from '@samsa/operations'
import type { ClusterState } from '@samsa/operations'
import { CommandError } from '@samsa/terminal'
import type { Result } from '../json-result.ts'
import { addBrokers } from '../local-cluster/creation.ts'
import { handOverServices } from '../local-cluster/services.ts'
import { removeProcess, requireSupervisor } from '../local-cluster/supervisor-state.ts'
import type { ClusterSession } from './cluster-session.ts'
import { moveReplicas } from './replica-moves.ts'
import type { MoveOptions } from './replica-moves.ts'

/**
 * `samsa cluster remove`: moves all replicas off a node. When the node has stopped, also removes it
 * from the quorum and unregisters it.
 */
export async function removeNode(
  session: ClusterSession,
  id: number,
  options: MoveOptions,
): Promise<Result> {
  const { local, terminal } = session
  if (local !== undefined) requireSupervisor(local)
  const state = await session.state()
  const rejection = rejectRemoval(state, id)
  if (rejection !== undefined) throw new CommandError(`Node ${id} cannot be removed: ${rejection}`)
  const moves = await drain(session, state, id, options)
  if (options.dryRun === true) return moves
  const node = local?.nodes().find((candidate) => candidate.id === id)
  const isBroker = state.brokers.some((broker) => broker.id === id)
  if (local !== undefined && node !== undefined) {
    // New topics may have been placed on it while its replicas were copied.
    await drain(session, await session.state(), id, options)
    const heir = handOverServices(local, node)
    session.say(`Stopped node ${id}. Its files are now in ${await removeProcess(local, node)}.`)
    if (heir !== undefined)
      session.say(
        `Its services, such as the registry, have stopped too. They continue in ${heir.name} after ${local.command('restart')}.`,
      )
  } else if (isUp(isBroker ? state.brokers : state.controllers, id)) {
    await terminal.out(
      `Node ${id} has no replicas. Stop it, then run this command again to unregister it.\n`,
    )
    return [{ node: id, done: 'drained' }]
  }
  await session.admin((admin) => unregister(admin, state, id))
  await session.until(({ brokers }) =>
    brokers.some((broker) => broker.id === id) ? `Broker ${id} is still registered.` : undefined,
  )
  await session.cluster((cluster) => forgetBroker(cluster, id))
  await terminal.out(`Removed node ${id} from the cluster.\n`)
  return [{ node: id, done: 'removed' }]
}

/**
 * `samsa cluster replace`. Unlike `grow`, it does not wait for a healthy cluster: the old broker
 * may be dead.
 */
export async function replaceNode(
  session: ClusterSession,
  id: number,
  options: MoveOptions,
): Promise<Result> {
  const { local } = session
  if (local === undefined)
    throw new CommandError(
      `This is not a local cluster. Start a new node with another id, then run samsa cluster remove ${id}`,
    )
  requireSupervisor(local)
  const ids = local.brokers().map((broker) => broker.id)
  if (!ids.includes(id))
    throw new CommandError(
      `Node ${id} is not a broker of ${local.folder}, which has ${ids.join(', ')}`,
    )
  if (options.dryRun === true)
    throw new CommandError(
      '--dry-run plans only for brokers that are running: use it with grow and remove',
    )
  for (const added of await addBrokers(local, ids.length + 1)) {
    session.say(
      `Added ${added.name}. If this command is interrupted, finish with ${local.command(`remove ${id}`)}.`,
    )
    await session.until(({ brokers }) =>
      isUp(brokers, added.id) ? undefined : `Broker ${added.id} is not up.`,
    )
  }
  return await removeNode(session, id, options)
}

function isUp(
  nodes: readonly { readonly id: number; readonly state: string }[] | undefined,
  id: number,
): boolean {
  return nodes?.some((node) => node.id === id && node.state !== 'down') === true
}

async function drain(
  session: ClusterSession,
  state: ClusterState,
  id: number,
  options: MoveOptions,
): Promise<Result> {
  const isBroker =
    state.brokers.some((broker) => broker.id === id) ||
    state.partitions.some(({ replicas }) => replicas.includes(id))
  return await moveReplicas(session, { remove: isBroker ? [id] : [], isRepair: true }, options)
}

async function unregister(
  admin: Admin,
  { brokers, controllers }: ClusterState,
  id: number,
): Promise<void> {
  if (brokers.some((broker) => broker.id === id)) await admin.unregisterBroker(id)
  const voter = controllers?.find((controller) => controller.id === id)
  if (voter === undefined) return
  await admin.removeRaftVoter(id, voter.directoryId)
  try {
    await admin.unregisterController(id)
  } catch (error) {
    // Older metadata versions keep the registrations of controllers (KIP-1312).
    if (!(
      error instanceof KafkaClientError &&
      ['UNSUPPORTED_VERSION', 'CONTROLLER_ID_NOT_REGISTERED'].includes(error.errorName)
    ))
      throw error
  }
}
