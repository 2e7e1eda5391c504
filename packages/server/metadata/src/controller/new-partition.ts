import { Rejection } from '@samsa/protocol'
import type { PartitionRegistration } from '../image/metadata-image.ts'
import { isCordoned } from './controller-state.ts'
import type { ControllerState } from './controller-state.ts'

const NONE: readonly number[] = []

/**
 * The error of a manual assignment; undefined if it is valid. `replicationFactor`: that of the
 * previous partitions.
 */
export function rejectAssignment(
  state: ControllerState,
  replicas: readonly number[],
  replicationFactor: number | undefined,
): Rejection | undefined {
  const reject = (message: string) => new Rejection('INVALID_REPLICA_ASSIGNMENT', message)
  if (replicas.length === 0)
    return reject('The manual partition assignment includes an empty replica list.')
  let previous: number | undefined
  for (const id of [...replicas].sort((a, b) => a - b)) {
    const broker = state.broker(id)
    if (broker === undefined)
      return reject(
        `The manual partition assignment includes broker ${id}, but no such broker is registered.`,
      )
    if (isCordoned(broker))
      return reject(
        `The manual partition assignment includes broker ${id}, but all its log directories are cordoned.`,
      )
    if (id === previous)
      return reject(`The manual partition assignment includes the broker ${id} more than once.`)
    previous = id
  }
  if (replicationFactor !== undefined && replicas.length !== replicationFactor)
    return reject(
      `The manual partition assignment includes a partition with ${replicas.length} replica(s), but this is not consistent with previous ` +
        `partitions, which have ${replicationFactor} replica(s).`,
    )
  return undefined
}

/** The first state of a partition. `isr` must not be empty. */
export function newPartition(
  state: ControllerState,
  replicas: readonly number[],
  isr: readonly number[],
): PartitionRegistration {
  return {
    replicas,
    directories: replicas.map((replica) => state.defaultDirectory(replica)),
    isr,
    removingReplicas: NONE,
    addingReplicas: NONE,
    elr: NONE,
    lastKnownElr: NONE,
    leader: isr[0] ?? -1,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
  }
}
