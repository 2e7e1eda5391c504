export { MemoryLog } from './memory-log.ts'
export type {
  Moment,
  OutgoingRequest,
  Peer,
  QuorumReply,
  QuorumRequest,
  QuorumResponse,
  RaftEffect,
} from './messages.ts'
export { QuorumStateFile } from './quorum-state-file.ts'
export { RaftNode } from './raft-node.ts'
export { usualTiming } from './replica.ts'
export { decodeBatches } from './record-batches.ts'
export type { ControlBatch, DataBatch, LogBatch } from './record-batches.ts'
export type { OffsetAndEpoch, ReplicatedLog } from './replicated-log.ts'
export { bootstrapSnapshotId, decodeSnapshot, encodeSnapshot, snapshotIsDue } from './snapshot.ts'
export type { Snapshot } from './snapshot.ts'
export { snapshotName, SnapshotStore, writeSnapshotFile } from './snapshot-store.ts'
export { parseDynamicVoters, parseStaticVoters, VoterSet } from './voter-set.ts'
export type { Endpoint, Voter } from './voter-set.ts'
