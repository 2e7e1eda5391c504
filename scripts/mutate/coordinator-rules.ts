import type { Rule } from './rules.ts'

const NO_CLOCK = 'scripts/tidy.ts: layers, direct uses of clock and random numbers'

/** The invariants of the coordinators, in the form of rules.ts. */
export const coordinatorRules: Readonly<Record<string, readonly Rule[]>> = {
  group: [
    { line: 'A shard reads no clock', heldBy: NO_CLOCK },
    {
      line: 'A response waits for the appends before it',
      faults: [
        {
          file: 'group-deletion.ts',
          code: 'decision.append(records, (later, errorCode) => later.reply(to, errorCode === 0 ? results : rejected(errorCode), rejected)',
          broken: 'decision.reply(to, results, rejected)\n  decision.append(records, () => {}',
        },
        {
          file: 'consumer/heartbeat.ts',
          code: '  respondWith(scope, records, heartbeat.to, {\n    memberId: next.memberId,',
          broken: '  respondWith(scope, [], heartbeat.to, {\n    memberId: next.memberId,',
        },
      ],
    },
    {
      line: 'Offsets and deleted groups change only in',
      faults: [
        {
          file: 'group-deletion.ts',
          code: '  const rejected = (errorCode: number)',
          broken:
            '  for (const { groupId, errorCode } of results) if (errorCode === 0) groups.delete(groupId)\n  const rejected = (errorCode: number)',
        },
      ],
    },
    {
      line: 'A classic group is different',
      faults: [
        {
          file: 'classic/sync.ts',
          code: 'scope.decision.persist(',
          broken: 'scope.decision.append(',
        },
      ],
    },
    {
      line: 'A member of a classic group is not expelled while its JoinGroup or SyncGroup waits',
      faults: [
        {
          file: 'classic/rebalance.ts',
          code: 'if (member === undefined || member.hasSatisfiedHeartbeat) return',
          broken: 'if (member === undefined) return',
        },
        {
          file: 'classic/rebalance.ts',
          code: 'if (member.awaitingJoin !== undefined || member.groupInstanceId !== null) continue',
          broken: 'if (member.awaitingJoin !== undefined) continue',
        },
      ],
    },
    {
      line: 'Requests of an older generation are rejected',
      faults: [
        {
          file: 'classic/sync.ts',
          code: 'if (request.generationId !== group.generationId) return',
          broken: 'if (request.generationId > group.generationId) return',
        },
        {
          file: 'classic/leave.ts',
          code: 'if (request.generationId !== group.generationId) return',
          broken: 'if (request.generationId > group.generationId) return',
        },
        {
          file: 'classic/classic-group.ts',
          code: 'if (generationId !== this.generationId) return',
          broken: 'if (generationId > this.generationId) return',
        },
      ],
    },
    {
      line: 'A consumer group changes only in',
      faults: [
        {
          file: 'consumer/heartbeat.ts',
          code: 'if (next instanceof Rejection) return next',
          broken: 'if (next instanceof Rejection) return next\n  group.updateMember(next)',
        },
      ],
    },
    {
      line: 'A partition has one owner',
      faults: [
        {
          file: 'consumer/current-assignment.ts',
          code: 'const isAvailable = to.isFree(topicId, partition) ||',
          broken: 'const isAvailable = true ||',
        },
        {
          file: 'consumer/current-assignment.ts',
          code: 'if (revoked.size > 0 && stillOwns(to.owned, revoked)) return moved',
          broken: 'if (false) return moved',
        },
      ],
    },
    {
      line: 'A heartbeat without changes costs the same',
      faults: [
        {
          file: 'consumer/heartbeat.ts',
          code: 'const change = { group, before, after, records }',
          broken:
            'const change = { group, before, after, records }\n  for (const each of group.members.values()) if (each.memberEpoch < -9) break',
        },
      ],
    },
    {
      line: 'of an append receives an error code for clients',
      faults: [
        {
          file: 'classic/sync.ts',
          code: "if (group.state !== 'CompletingRebalance' || group.generationId !== request.generationId) return",
          broken: '',
        },
        {
          file: 'classic/join.ts',
          code: 'else revertReplaced(',
          broken: 'else if (errorCode < 0) revertReplaced(',
        },
      ],
    },
    {
      line: "Kafka's response is right in every corner case",
      heldBy: 'interop: group-frames, consumer-group-frames, java-groups',
      faults: [
        {
          file: 'classic/classic-group.ts',
          code: 'if (count <= bestCount) continue',
          broken: 'if (count < bestCount) continue',
        },
      ],
    },
  ],
  share: [
    { line: 'Nothing here reads a clock', heldBy: NO_CLOCK },
    {
      line: 'one holder at a time',
      faults: [
        {
          file: 'partition/acknowledgements.ts',
          code: 'span.memberId !== memberId',
          broken: 'false',
        },
      ],
    },
    {
      line: 'passes only complete records',
      faults: [
        {
          file: 'partition/in-flight-records.ts',
          code: '!isComplete(span)',
          broken: 'span.deliveryState === AVAILABLE',
        },
      ],
    },
    {
      line: 'reached the delivery count limit',
      faults: [
        {
          file: 'partition/share-partition.ts',
          code: 'span.deliveryCount < this',
          broken: 'span.deliveryCount <= this',
        },
      ],
    },
    {
      line: 'A former leader cannot write',
      faults: [
        {
          file: 'coordinator/shard.ts',
          code: 'value.leaderEpoch = leaderEpoch',
          broken: 'value.leaderEpoch = 0',
        },
      ],
    },
    {
      line: 'Pruning keeps',
      faults: [{ file: 'coordinator/shard.ts', code: 'Math.min(least', broken: 'Math.max(least' }],
    },
  ],
  txn: [
    { line: 'A shard reads no clock', heldBy: NO_CLOCK },
    {
      line: 'Logged state changes only in',
      faults: [
        {
          file: 'scope.ts',
          code: 'scope.decision.persist([record],',
          broken:
            'const { pendingState } = transaction\n  scope.apply(record)\n  transaction.pendingState = pendingState\n  scope.decision.persist([record],',
        },
      ],
    },
    {
      line: 'A transaction is pending between a decision and its record',
      faults: [
        { file: 'transaction.ts', code: 'this.pendingState = state', broken: '' },
        {
          file: 'scope.ts',
          code: 'else if (after.isRetried?.(errorCode) !== true) transaction.pendingState = undefined',
          broken: '',
        },
      ],
    },
    {
      line: 'the outcome is final',
      faults: [
        {
          file: 'shard.ts',
          code: 'complete(scope, transaction, Math.floor(count++ / ENDS_PER_TURN) * NEXT_TURN_MS)',
          broken: '',
        },
        {
          file: 'completion.ts',
          code: 'else tryAgain(later, transaction, completion)',
          broken: '',
        },
      ],
    },
    {
      line: 'Only the current epoch can end a transaction',
      faults: [
        {
          file: 'end-transaction.ts',
          code: '(isFromClient && producerEpoch !== currentEpoch) ||',
          broken: '',
        },
        {
          file: 'end-transaction.ts',
          code: 'return mayBeRetry || producerEpoch === metadata.producerEpoch',
          broken: 'return true',
        },
      ],
    },
    {
      line: 'A response waits for the appends before it',
      faults: [
        {
          file: 'scope.ts',
          code: 'respond(decision, errorCode)\n    after.done?.({ ...scope, decision }, errorCode)',
          broken:
            'after.done?.({ ...scope, decision }, errorCode)\n    respond(decision, errorCode)',
        },
      ],
    },
    {
      line: "Kafka's response is right in every corner case",
      heldBy: 'interop: coordinator-frames, transaction-frames, transactions',
    },
  ],
}
