import type {
  ControllerOutcome,
  ControllerContext,
  ControllerOperations,
  ControllerResult,
  MetadataImage,
} from '@samsa/metadata'
import type { QuorumReply, QuorumRequest, Voter } from '@samsa/raft'
import type { ControllerCaller } from './controller-caller.ts'
import type { NodeHealth } from '../base/node-health.ts'
import type { HeapRooms } from './heap-rooms.ts'

/** The state of the quorum for DescribeQuorum and other requests. */
export interface QuorumInfo {
  readonly clusterId: string
  readonly leaderId: number
  readonly epoch: number
  readonly highWatermark: number
  readonly endOffset: number
  readonly kraftVersion: number
  readonly voters: readonly Voter[]
  readonly nowMs: number
}

/** The controller of this process, as its request handlers use it. */
export interface ActiveController {
  /** Whether this controller is the leader of the quorum. */
  readonly isActive: boolean
  /**
   * Runs an operation, and calls `done` when its records are committed and published; with
   * NOT_CONTROLLER if this controller is not active.
   */
  decide<R>(
    caller: ControllerCaller,
    operation: (
      operations: ControllerOperations,
      context: ControllerContext,
    ) => ControllerResult<R>,
    done: (result: ControllerOutcome<R>) => void,
  ): void
  readonly quorum: QuorumInfo
  /**
   * Handles a request from another replica of the metadata log. `reply` is called now or later, and
   * not at all if this node stops.
   */
  replicaRequest(request: QuorumRequest, reply: (reply: QuorumReply) => void): void
  /** The committed metadata. */
  readonly image: MetadataImage
  readonly health: NodeHealth
  readonly heapRooms: HeapRooms
}
