// The nodes as Kubernetes has them.
import type { Pod, StatefulSet } from '../kubernetes/objects.ts'
import { InvalidResource } from '../kubernetes/status.ts'
import { POOL_LABEL, roleLabel } from './names.ts'
import type { Names } from './names.ts'
import type { NodePool, Role } from './spec.ts'
import { CONTAINER } from './workloads.ts'

/** On a StatefulSet: the node whose pod has been removed, but which may still be registered. */
export const REMOVED_ANNOTATION = 'samsa.io/removed-node'
/** A pod that has not become ready in this time is not expected to. */
const STUCK_MS = 300_000

export interface Pool {
  readonly name: string
  readonly roles: readonly Role[]
  readonly firstNodeId: number
  /** Undefined if the pool has been removed from the resource. */
  readonly spec: NodePool | undefined
  readonly set: StatefulSet | undefined
  /** The number of pods. It only falls when a node has been emptied. */
  readonly size: number
  readonly removedId: number | undefined
}

export interface Node {
  readonly id: number
  readonly pool: Pool
  readonly podName: string
  readonly pod: Pod | undefined
  readonly isWanted: boolean
  readonly isReady: boolean
  /** Its pod is of an older revision. */
  readonly isOutdated: boolean
  /** Its pod does not run, or has not been ready for a long time. */
  readonly isStuck: boolean
  /** Why it is not ready. */
  readonly trouble: string
}

/**
 * The pools of the resource and of the StatefulSets. Throws an InvalidResource if two nodes would
 * have one id.
 */
export function buildPools(specs: readonly NodePool[], sets: readonly StatefulSet[]): Pool[] {
  const byName = new Map(sets.map((set) => [set.metadata.labels?.[POOL_LABEL] ?? '', set]))
  const pools = [...new Set([...specs.map(({ name }) => name), ...byName.keys()])].map(
    (name): Pool => {
      const [spec, set] = [specs.find((candidate) => candidate.name === name), byName.get(name)]
      const roles = (['broker', 'controller'] as const).filter((role) =>
        set === undefined
          ? spec?.roles.includes(role)
          : set.metadata.labels?.[roleLabel(role)] === 'true',
      )
      const firstNodeId =
        set === undefined ? (spec?.firstNodeId ?? 0) : (set.spec.ordinals?.start ?? 0)
      const hasChanged =
        spec !== undefined &&
        (spec.firstNodeId !== firstNodeId || spec.roles.toSorted().join() !== roles.join())
      if (hasChanged)
        throw new InvalidResource(
          `The pool ${name} still exists with other roles or ids: choose another name`,
        )
      const removed = set?.metadata.annotations?.[REMOVED_ANNOTATION]
      const size = Math.max(
        set?.spec.replicas ?? 0,
        removed === undefined ? (spec?.replicas ?? 0) : 0,
      )
      return {
        name,
        roles,
        firstNodeId,
        spec,
        set,
        size,
        removedId: removed === undefined ? undefined : Number(removed),
      }
    },
  )
  const owners = new Map<number, string>()
  for (const pool of pools) {
    for (const id of nodeIds(pool, pool.size + Number(pool.removedId !== undefined))) {
      if (owners.has(id))
        throw new InvalidResource(
          `The pools ${owners.get(id)} and ${pool.name} both have the node ${id}: change firstNodeId`,
        )
      owners.set(id, pool.name)
    }
  }
  return pools
}

export function listNodes(
  names: Names,
  pools: readonly Pool[],
  pods: readonly Pod[],
  nowMs: number,
): Node[] {
  return pools.flatMap((pool) =>
    nodeIds(pool, pool.size).map((id): Node => {
      const podName = names.pod(pool.name, id)
      const pod = pods.find(({ metadata }) => metadata.name === podName)
      const common = {
        id,
        pool,
        podName,
        pod,
        isWanted: id < pool.firstNodeId + (pool.spec?.replicas ?? 0),
      }
      if (pod === undefined || pod.metadata.deletionTimestamp !== undefined)
        return {
          ...common,
          isReady: false,
          isOutdated: false,
          isStuck: false,
          trouble: pod ? 'is stopping' : 'does not exist yet',
        }
      const { conditions = [], containerStatuses = [] } = pod.status ?? {}
      const state = containerStatuses.find(({ name }) => name === CONTAINER)?.state
      const changedAt =
        conditions.find(({ type }) => type === 'Ready')?.lastTransitionTime ??
        pod.metadata.creationTimestamp
      const unscheduled = conditions.find(
        ({ type, status }) => type === 'PodScheduled' && status === 'False',
      )?.message
      const reason = state?.waiting?.reason ?? unscheduled
      const revision = pool.set?.status?.updateRevision
      const makesNoProgress =
        state?.running === undefined || nowMs - Date.parse(changedAt) > STUCK_MS
      return {
        ...common,
        isReady: isReady(pod),
        isOutdated:
          revision !== undefined && pod.metadata.labels?.['controller-revision-hash'] !== revision,
        isStuck: !isReady(pod) && makesNoProgress,
        trouble: reason === undefined ? 'is not ready' : `is not ready (${reason})`,
      }
    }),
  )
}

/** The ids of `count` nodes of a pool. They are also the numbers of their pods. */
function nodeIds({ firstNodeId }: Pool, count: number): number[] {
  return Array.from({ length: count }, (_each, at) => firstNodeId + at)
}

export function isReady({ status }: Pod): boolean {
  return (
    status?.conditions?.some(
      (condition) => condition.type === 'Ready' && condition.status === 'True',
    ) ?? false
  )
}
