/**
 * A change of the code that a scenario must catch: `code`, which stands once in the file, becomes
 * `broken`.
 */
export interface PlantedFault {
  readonly what: string
  /** Below `packages`. */
  readonly file: string
  readonly code: string
  readonly broken: string
  /** The scenario that must catch it; `cluster` if absent. */
  readonly scenario?: 'groups' | 'transactions' | 'interleaved' | 'tiered' | 'fencing' | 'ledger'
  /** A seed that has caught it. The search begins there. */
  readonly seed: number
}

/** Faults that break the rules of groups and transactions. */
export const coordinatorFaults: Readonly<Record<string, PlantedFault>> = {
  'early-response': {
    what: 'a coordinator responds before its records are durable',
    file: 'server/broker/src/coordinators/shards/hosted-shard.ts',
    code: 'this.partition.leader.whenCommitted(endOffset, settled, this)',
    broken: 'settled(0)',
    scenario: 'groups',
    seed: 9,
  },
  'old-sync': {
    what: 'a SyncGroup of an old generation gets an assignment',
    file: 'server/group/src/classic/sync.ts',
    code: 'if (request.generationId !== group.generationId) return',
    broken: 'if (request.generationId > group.generationId) return',
    scenario: 'groups',
    seed: 1,
  },
  'expelled-while-joining': {
    what: 'a member is expelled while it waits in JoinGroup',
    file: 'server/group/src/classic/rebalance.ts',
    code: ' || member.hasSatisfiedHeartbeat',
    broken: '',
    scenario: 'groups',
    seed: 3,
  },
  'unissued-epoch': {
    what: 'an epoch that no producer has ends a transaction',
    file: 'server/txn/src/end-transaction.ts',
    code: '(isFromClient && producerEpoch !== currentEpoch) ||',
    broken: '',
    scenario: 'transactions',
    seed: 1,
  },
  'unordered-transactions': {
    what: 'a follower lists the open transactions by producer, not by offset',
    file: 'server/log/src/producers/producer-state.ts',
    code: 'if (started.length > 1) started.sort(',
    broken: 'if (false) started.sort(',
    scenario: 'interleaved',
    seed: 7,
  },
}
