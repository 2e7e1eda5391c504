/** One way to break a rule: `code`, which occurs once in the source, becomes `broken`. */
interface Fault {
  /** Below the package's `src`. */
  readonly file: string
  readonly code: string
  readonly broken: string
}

/** A line under "Invariants" in a package's README, and how it is checked. */
export interface Rule {
  /** Words from the line that no other line of that list has. */
  readonly line: string
  /** Tests of the package fail with each of these. */
  readonly faults?: readonly Fault[]
  /** Another check fails when the line is broken. */
  readonly heldBy?: string
}

const NO_CLOCK = 'scripts/tidy.ts: layers, direct uses of clock and random numbers'

/**
 * By package. `npm run mutate -- --rules` plants the faults and reports lines that have no check.
 */
export const rules: Readonly<Record<string, readonly Rule[]>> = {
  log: [
    {
      line: "The files are Kafka's",
      heldBy: 'interop: files, compaction',
      faults: [
        {
          file: 'segments/transaction-index.ts',
          code: 'const VERSION = 0',
          broken: 'const VERSION = 1',
        },
        {
          file: 'producers/producer-snapshot.ts',
          code: 'const VERSION = 1',
          broken: 'const VERSION = 2',
        },
      ],
    },
    {
      line: 'returns no damaged batch',
      faults: [
        { file: 'integrity/batch-sequence.ts', code: "return 'epoch'", broken: 'void 0' },
        { file: 'integrity/checked-lookup.ts', code: 'return isSound ?', broken: 'return true ?' },
      ],
    },
    {
      line: 'An append is in the page cache when',
      faults: [
        {
          file: 'segments/segment.ts',
          code: 'this.file.get().write([bytes], this.sizeBytes)',
          broken:
            'const at = this.sizeBytes; queueMicrotask(() => this.file.get().write([bytes], at))',
        },
        { file: 'queue/call-queue.ts', code: 'return count <= this.#done', broken: 'return true' },
      ],
    },
    {
      line: 'makes the changes of a directory in their order',
      faults: [
        { file: 'queue/call-queue.ts', code: 'return this.isEmpty &&', broken: 'return' },
        {
          file: 'queue/call-queue.ts',
          code: "isEnough || call.do === 'rename'",
          broken: 'isEnough',
        },
        { file: 'queue/call-queue.ts', code: 'this.error = error', broken: '' },
        {
          file: 'queue/call-queue.ts',
          code: 'of waiters) done(error)',
          broken: 'of waiters) done(undefined)',
        },
        {
          file: 'queue/call-queue.ts',
          code: 'this.#queued.splice(0, count)',
          broken: 'this.#queued.splice(0, count + Number(error !== undefined))',
        },
        { file: 'queue/queued-disk.ts', code: 'target.pin()', broken: '' },
        {
          file: 'queue/queued-file.ts',
          code: 'entry.applyChanges(into.subarray(at, at + count), position)',
          broken: '',
        },
        {
          file: 'queue/queued-file.ts',
          code: 'this.#home.queue.whenDone(() => this.#aside(call, isLarge, (error) => done(error)))',
          broken: 'this.#aside(call, isLarge, (error) => done(error))',
        },
        { file: 'queue/entry.ts', code: 'this.changes = this.changes.map(ownCopy)', broken: '{}' },
      ],
    },
    {
      line: 'survives a loss of power',
      faults: [
        {
          file: 'partition/flush-queue.ts',
          code: 'if (truncations !== log.truncations) return true',
          broken: '',
        },
        {
          file: 'partition/flush-queue.ts',
          code: 'this.#syncFoldersLater(() => this.#whenOrdered(named))',
          broken: 'named()',
        },
        {
          file: 'partition/flush-queue.ts',
          code: 'if (names.synced >= this.#folderNumber) return finish()',
          broken: 'return finish()',
        },
      ],
    },
    {
      line: 'The log is a prefix of what was appended',
      faults: [
        {
          file: 'recovery/log-loader.ts',
          code: 'const hasHole = next !== undefined',
          broken: 'const hasHole = false && next !== undefined',
        },
        {
          file: 'segments/segmented-log.ts',
          code: 'this.unflushedEnds.add(endOffset)',
          broken: '{}',
        },
        {
          file: 'recovery/recovery-scan.ts',
          code: ' && isIntact(buffer, used, sizeBytes)',
          broken: '',
        },
      ],
    },
    {
      line: 'Producer state, leader epochs and indexes are functions of the log',
      faults: [
        {
          file: 'recovery/log-loader.ts',
          code: 'replayBatch(producerState, headers, at, sizeBytes, segment)',
          broken: 'producerState.mapEndOffset = nextOffset',
        },
        { file: 'recovery/log-loader.ts', code: 'noteEpoch(epochs, headers, at)', broken: '' },
        {
          file: 'recovery/log-loader.ts',
          code: 'if (!unflushed && !hasIndexes(options, segment))',
          broken: 'if (false)',
        },
      ],
    },
    {
      line: 'readers see a transaction only once its marker is committed',
      faults: [
        {
          file: 'producers/producer-state.ts',
          code: 'if (transaction.lastOffset < highWatermark)',
          broken: 'if (transaction.lastOffset <= highWatermark)',
        },
        {
          file: 'producers/producer-state.ts',
          code: 'this.#unreplicated.set(completed.firstOffset, transaction)',
          broken: '',
        },
      ],
    },
    {
      line: 'A passing fault rejects one operation',
      faults: [
        {
          file: 'partition/flush-queue.ts',
          code: 'if (isPassing(error)) this.#giveUp()\n    else this.stop()',
          broken: 'this.stop()',
        },
        { file: 'store/log-store.ts', code: 'for (const log of logs) log.stop()', broken: '' },
      ],
    },
    {
      line: 'Compaction loses nothing that a reader needs',
      faults: [
        { file: 'cleaning/log-cleaning.ts', code: "    yield { wait: 'flush' }\n", broken: '' },
        {
          file: 'cleaning/batch-filter.ts',
          code: 'const staysEmpty = this.#isLastOfProducer(bytes, at) ||',
          broken: 'const staysEmpty =',
        },
        {
          file: 'cleaning/batch-filter.ts',
          code: 'if (map.isLatest(offset)) this.#keep(',
          broken: 'if (!map.isLatest(offset)) this.#keep(',
        },
      ],
    },
  ],
  raft: [
    {
      line: 'One change of the voters',
      faults: [
        {
          file: 'requests/voter-change-checks.ts',
          code: 'leader.changeAt(nowMs) !== undefined',
          broken: 'false',
        },
      ],
    },
    {
      line: 'Nothing is committed before a majority has it on disk',
      faults: [
        { file: 'roles/leader.ts', code: 'ends[Math.floor(ends.length / 2)]', broken: 'ends[0]' },
        {
          file: 'roles/leader.ts',
          code: 'if (offset <= this.#epochStartOffset || ',
          broken: 'if (',
        },
      ],
    },
    {
      line: 'An epoch has one leader',
      faults: [
        {
          file: 'roles/role.ts',
          code: 'vote.id === candidate.id &&',
          broken: 'isUpToDate ||',
        },
        {
          file: 'roles/role-changes.ts',
          code: 'new Unattached(this.#replica, this, { ...state, electionAtMs }))\n    this.#remember()',
          broken: 'new Unattached(this.#replica, this, { ...state, electionAtMs }))',
        },
      ],
    },
    {
      line: 'Committed records are never truncated',
      faults: [
        {
          file: 'requests/responses.ts',
          code: 'if (offset < replica.highWatermark) return false',
          broken: '',
        },
      ],
    },
    {
      line: "The offset of a voter's fetch covers durable records only",
      faults: [
        {
          file: 'roles/follower.ts',
          code: 'if (replica.flushBeforeFetch())',
          broken: 'if (false)',
        },
      ],
    },
    {
      line: 'One flush is under way at a time',
      faults: [
        { file: 'replica.ts', code: 'if (this.#flushingOffset !== undefined || ', broken: 'if (' },
      ],
    },
    {
      line: 'Voters and kraft.version take effect',
      faults: [{ file: 'replica.ts', code: 'this.control.truncateTo(endOffset)', broken: '' }],
    },
    {
      line: 'A snapshot gets its name when it is complete',
      faults: [
        {
          file: 'raft-node.ts',
          code: 'assert(id.offset <= highWatermark,',
          broken: 'assert(true,',
        },
        {
          file: 'snapshot-store.ts',
          code: 'const temporary = `${path}.part`',
          broken: 'const temporary = path',
        },
        { file: 'snapshot-store.ts', code: 'this.#file.syncNow()\n', broken: '\n' },
      ],
    },
  ],
  metadata: [
    {
      line: 'Only `replay` changes the controller',
      faults: [
        {
          file: 'controller/controller.ts',
          code: 'return createTopics(this.#state, context, request)',
          broken:
            'const result = createTopics(this.#state, context, request); this.#state.replay(result.records, 0, 0, 0); return result',
        },
        {
          file: 'image/metadata-delta.ts',
          code: 'this.#topicsDelta().finishSnapshot()',
          broken: '',
        },
      ],
    },
    {
      line: 'An operation sees all records appended before it',
      faults: [
        {
          file: 'loader/quorum-controller.ts',
          code: 'this.#controller.replay(records, baseOffset, this.#raft.epoch, now.wallMs)',
          broken: '',
        },
      ],
    },
    {
      line: 'encoded and loaded in steps',
      faults: [
        {
          file: 'loader/quorum-controller.ts',
          code: 'if (this.isActive && this.#draft === undefined) {',
          broken: 'if (this.isActive) {',
        },
        {
          file: 'loader/committed-metadata.ts',
          code: 'Math.min(this.#loader.nextOffset, this.#highWatermark)',
          broken: 'this.#highWatermark',
        },
      ],
    },
    {
      line: 'A response that depends on a write is sent when the write is committed',
      faults: [
        {
          file: 'loader/quorum-controller.ts',
          code: 'if (offset < this.#committed.publishedOffset) done',
          broken: 'if (true) done',
        },
        {
          file: 'loader/quorum-controller.ts',
          code: 'if (offset < this.#committed.publishedOffset) done',
          broken: 'if (records.length === 0) done',
        },
      ],
    },
    {
      line: 'more than 10,000 records',
      faults: [
        {
          file: 'loader/quorum-controller.ts',
          code: 'atomicBytes > MAX_ATOMIC_BYTES',
          broken: 'false',
        },
        {
          file: 'controller/api-error.ts',
          code: 'MAX_RECORDS_PER_OPERATION = 10_000',
          broken: 'MAX_RECORDS_PER_OPERATION = 10_001',
        },
      ],
    },
    {
      line: "A client's mistake is an error code with Kafka's text",
      faults: [
        {
          file: 'image/topics-delta.ts',
          code: 'assert(topic !== undefined, `no topic ${id} to remove`)',
          broken: 'if (topic === undefined) return id',
        },
      ],
    },
  ],
  broker: [
    {
      line: 'A partition with a single replica',
      faults: [
        {
          file: 'replicas/partitions/partition-leader.ts',
          code: 'registration.replicas.length > 1',
          broken: 'registration.replicas.length > 0',
        },
      ],
    },
    { line: 'come from the `World`', heldBy: NO_CLOCK },
    {
      line: 'Produce and fetch are synchronous from frame to response',
      faults: [
        {
          file: 'requests/api-handler.ts',
          code: 'if (result !== LATER) call.reply(result)',
          broken: 'if (result !== LATER) queueMicrotask(() => call.reply(result))',
        },
      ],
    },
    {
      line: 'Each API has one handler for all its versions',
      faults: [
        {
          file: 'handlers/018-api-versions.ts',
          code: 'advertised.map(',
          broken: 'advertised.slice(1).map(',
        },
      ],
    },
    {
      line: 'Only the active controller changes metadata',
      faults: [
        {
          file: 'replicas/partitions/partition-applier.ts',
          code: 'if (partition !== undefined) this.#remove(partition)',
          broken: ';',
        },
      ],
    },
    {
      line: 'All writes to a partition that this node leads go through',
      heldBy: 'scripts/tidy.ts: owners',
    },
    {
      line: 'The high watermark advances before the producer gets its response',
      faults: [
        {
          file: 'replicas/partitions/partition-leader.ts',
          code: 'if (needsFlush || !log.isWritten)',
          broken: 'if (!log.isWritten)',
        },
        {
          file: 'replicas/partitions/partition-leader.ts',
          code: 'if (needsFlush || !log.isWritten)',
          broken: 'if (needsFlush)',
        },
        {
          file: 'replicas/partitions/commit-waiters.ts',
          code: 'findIndex(({ endOffset }) => endOffset > highWatermark)',
          broken: 'findIndex(() => false)',
        },
        {
          file: 'coordinators/shards/hosted-shard.ts',
          code: 'this.partition.leader.whenCommitted(endOffset, settled, this)',
          broken: 'settled(0)',
        },
      ],
    },
    {
      line: 'A fetch session skips a partition only',
      faults: [
        {
          file: 'replicas/partitions/partition.ts',
          code: 'if (log !== undefined) log.observer = this',
          broken: '',
        },
        { file: 'handlers/001-fetch.ts', code: 'image.acls,', broken: '' },
        {
          file: 'replicas/fetch/idle-partitions.ts',
          code: 'else this.#waiter.adopt(target, partition)',
          broken: '',
        },
        {
          file: 'replicas/fetch/idle-partitions.ts',
          code: 'if (maySkip) follower.beginSkipping(this)',
          broken: '',
        },
        {
          file: 'replicas/fetch/idle-partitions.ts',
          code: 'partition.leader.replicas?.follower(this.#followerId)?.endSkipping(this)',
          broken: '',
        },
      ],
    },
    {
      line: 'An error that a client can cause is a Kafka error code',
      faults: [
        {
          file: 'requests/request-dispatcher.ts',
          code: 'connection.close(`Error getting request',
          broken: 'throw new Error(`Error getting request',
        },
      ],
    },
  ],
}
