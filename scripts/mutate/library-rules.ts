import type { Rule } from './rules.ts'

const NO_CLOCK = 'scripts/tidy.ts: layers, direct uses of clock and random numbers'
const AS_NO_MEMBER = "offsets, { ...group, generationId: -1, memberId: '' },"

/** The invariants of the libraries around the broker, and of the clients, in the form of rules.ts. */
export const libraryRules: Readonly<Record<string, readonly Rule[]>> = {
  stdx: [{ line: 'No dependency', heldBy: NO_CLOCK }],
  log: [
    {
      line: 'byte for byte',
      faults: [
        {
          file: 'tier/records.ts',
          code: '[halfAt(8), halfAt(0), index]',
          broken: '[halfAt(0), halfAt(8), index]',
        },
      ],
    },
    {
      line: 'the same leader epoch',
      faults: [{ file: 'tier/lineage.ts', code: 'Math.min(to, end - 1)', broken: 'to' }],
    },
    {
      line: 'up to its end',
      faults: [{ file: 'tier/history.ts', code: 'to === segment.endOffset', broken: 'to >= 0' }],
    },
    {
      line: 'of a later epoch',
      faults: [
        { file: 'tier/expiry.ts', code: 'lastEpochOf(segment) <= leaderEpoch', broken: 'true' },
      ],
    },
  ],
  'streaming-sql': [
    {
      line: 'equal keys in the same partition',
      faults: [
        { file: 'plan/joins.ts', code: ' || left.partitions !== right.partitions', broken: '' },
        { file: 'plan/joins.ts', code: 'LEFT: leftKey', broken: 'LEFT: [...leftKey, ...rightKey]' },
      ],
    },
    {
      line: 'its state means the same',
      faults: [
        { file: 'plan/compatibility.ts', code: 'window.sizeMs, ', broken: '' },
        { file: 'plan/compatibility.ts', code: 'window.advanceMs, ', broken: '' },
        { file: 'plan/compatibility.ts', code: 'printAll(step.keys)', broken: "''" },
        {
          file: 'plan/compatibility.ts',
          code: 'oldSources.every',
          broken: 'oldSources.slice(0, 1).every',
        },
        { file: 'plan/compatibility.ts', code: 'oldKeys === nextKeys', broken: 'true' },
        { file: 'plan/compatibility.ts', code: 'printAll(step.calls)', broken: "''" },
      ],
    },
    {
      line: 'skips no key',
      faults: [{ file: 'plan/key-bounds.ts', code: "node.operator === 'AND'", broken: 'true' }],
    },
    {
      line: 'all its digits',
      faults: [{ file: 'types/value.ts', code: 'Number.isSafeInteger(number)', broken: 'true' }],
    },
  ],
  'object-store': [
    {
      line: 'a whole object or none',
      faults: [
        {
          file: 'folder-store.ts',
          code: '`${path}.${this.#world.random.below(2 ** 31)}${PARTIAL}`',
          broken: 'path',
        },
      ],
    },
    {
      line: 'cannot leave the folder',
      faults: [{ file: 'content.ts', code: " || name === '..'", broken: '' }],
    },
    {
      line: 'moved in pieces',
      heldBy: 'the interop suite tiered-small-disk, which reports the memory of the node',
    },
  ],
  schema: [
    {
      line: 'A canonical text keeps',
      faults: [
        {
          file: 'json-text.ts',
          code: 'printJsonNode(node, { quote, spell })',
          broken: 'JSON.stringify(JSON.parse(printJsonNode(node, { quote, spell })))',
        },
      ],
    },
    {
      line: 'Nothing is fetched',
      faults: [{ file: 'json/documents.ts', code: ' && draftAt(uri) !== undefined', broken: '' }],
    },
    {
      line: 'at most 100 problems',
      faults: [{ file: 'incompatibility.ts', code: 'total > MAX_STEPS', broken: 'false' }],
    },
    {
      line: 'an assumption that failed',
      faults: [{ file: 'json/compatibility.ts', code: 'result.reused = true', broken: '' }],
    },
  ],
  streams: [
    {
      line: 'takes the same numbers',
      faults: [{ file: 'dsl/steps/aggregations.ts', code: 'graph.names.skip()', broken: ';' }],
    },
    {
      line: 'stays in its store',
      faults: [
        {
          file: 'operators/windows/final-results.ts',
          code: '    windows.retainFrom(fromMs)',
          broken: 'windows.retainFrom(Infinity)',
        },
      ],
    },
    {
      line: 'A store opens as it was',
      faults: [
        { file: 'state/engine/run-files.ts', code: 'run.file.syncNow()', broken: '' },
        {
          file: 'state/engine/run-files.ts',
          code: 'this.#obsolete.push(',
          broken: 'this.#engine.disk.remove(',
        },
      ],
    },
    {
      line: 'a wrong checksum',
      faults: [
        {
          file: 'state/engine/block.ts',
          code: '!== readUint32(this.bytes, length - 4)',
          broken: '< 0',
        },
      ],
    },
    {
      line: 'never evicts',
      faults: [
        {
          file: 'state/cache/record-cache.ts',
          code: 'activity.queryMode !== undefined',
          broken: 'false',
        },
      ],
    },
    {
      line: 'The memory of a fetch response',
      faults: [
        { file: 'runtime/stream-thread.ts', code: 'queue.heldSlices()', broken: '[]' },
        { file: 'task/fetched-record.ts', code: 'Buffer.from(value)', broken: 'value' },
      ],
    },
    {
      line: 'stays closed',
      faults: [
        { file: 'operators/time.ts', code: 'this.#metadata.get(this.#key) ?? ', broken: '' },
      ],
    },
    {
      line: 'no record overtakes',
      faults: [
        {
          file: 'watermarks/survey.ts',
          code: 'marks.reach(offset)',
          broken: 'marks.reach(endOffset)',
        },
        {
          file: 'watermarks/merged-input.ts',
          code: 'Math.max(dueMs, feed.activeUntilMs)',
          broken: 'dueMs',
        },
      ],
    },
    {
      line: 'before all waiting records',
      faults: [
        { file: 'watermarks/lanes.ts', code: 'this.first?.offset ?? ', broken: '' },
        { file: 'watermarks/lanes.ts', code: 'offset < lane.nextOffset', broken: 'false' },
      ],
    },
    {
      line: 'cannot change a key',
      faults: [
        {
          file: 'operators/stateless.ts',
          code: ' || !Object.is(record[INPUT_KEY], record.key)',
          broken: '',
        },
      ],
    },
    {
      line: 'never overlap',
      faults: [
        { file: 'task/async-calls.ts', code: 'call.lane.calls.length === 1', broken: 'true' },
        {
          file: 'task/processor-step.ts',
          code: 'call.forwarded.push([record, childName])',
          broken: 'this.forwardFrom(call.context, record)',
        },
      ],
    },
    {
      line: 'A commit waits',
      faults: [
        {
          file: 'task/stream-task.ts',
          code: 'await this.scope.settle()',
          broken: 'this.scope.inFlight = 0',
        },
      ],
    },
    {
      line: 'lost its membership',
      faults: [
        { file: 'runtime/thread-producer.ts', code: 'offsets, group,', broken: AS_NO_MEMBER },
      ],
    },
    {
      line: 'never contains work',
      faults: [
        {
          file: 'runtime/assigned-task.ts',
          code: 'else running.task.close()',
          broken: 'else this.state.checkpoint(undefined, true)',
        },
      ],
    },
    {
      line: 'previous owner',
      faults: [
        {
          file: 'assignment/group-assignment.ts',
          code: 'other !== share.member && owns(other, task)',
          broken: 'false',
        },
      ],
    },
  ],
  ports: [
    {
      line: 'No callback runs inside',
      heldBy: 'node-runtime: disk.test.ts; sim: memory-disk.test.ts',
    },
    {
      line: '`Disk` is synchronous',
      heldBy: 'node-runtime: disk.test.ts; sim: memory-disk.test.ts',
    },
    {
      line: 'Memory is borrowed',
      heldBy: 'wire: server-connection.test.ts; node-runtime: network.test.ts',
    },
    { line: 'exactly once per connection', heldBy: 'node-runtime: network.test.ts' },
    { line: '`Disk.lock`', heldBy: 'node-runtime: disk.test.ts' },
  ],
  protocol: [
    {
      line: "A schema is Kafka's",
      faults: [{ file: 'messages/012-heartbeat.ts', code: 'generationId:', broken: 'generation:' }],
    },
    {
      line: 'The interpreter is the oracle',
      faults: [
        {
          file: 'codec/compiler-encode.ts',
          code: "field.presence === 'absent' && !field.ignorable",
          broken: 'false',
        },
      ],
    },
    {
      line: 'Malformed input raises',
      faults: [
        {
          file: 'codec/limits.ts',
          code: 'MAX_TAGGED_FIELDS = 10_000',
          broken: 'MAX_TAGGED_FIELDS = 20_000',
        },
      ],
    },
    {
      line: 'One type per message',
      faults: [{ file: 'schema/plan.ts', code: 'field.ignorable === true', broken: 'true' }],
    },
    {
      line: 'never overwritten',
      faults: [
        {
          file: 'codec/writer.ts',
          code: 'this.#start = this.position',
          broken: 'this.position = this.#start',
        },
      ],
    },
    { line: 'Nothing is copied unless', heldBy: 'records/produce-validation.test.ts' },
    {
      line: 'never throw on any input',
      heldBy: 'records/produce-validation.test.ts; interop: fuzz',
    },
    {
      line: 'outside the CRC',
      faults: [
        {
          file: 'records/record-batch.ts',
          code: 'this.buffer.writeUInt32BE(this.computeCrc(), this.start + CRC_AT)',
          broken: '',
        },
      ],
    },
    {
      line: 'saturated at',
      faults: [
        { file: 'codec/big-endian.ts', code: 'if (high >= 0x200000) return INT64_MAX', broken: '' },
      ],
    },
  ],
  config: [
    { line: 'Pure:', heldBy: NO_CLOCK },
    {
      line: 'has all errors',
      faults: [
        {
          file: 'broker/broker-config.ts',
          code: 'ConfigProblems(problems)',
          broken: 'ConfigProblems(problems.slice(0, 1))',
        },
      ],
    },
    { line: '`Rejection`', heldBy: 'alter.test.ts' },
    { line: 'their exact text', heldBy: 'value.test.ts' },
  ],
  metrics: [
    { line: 'Recording only changes', heldBy: 'registry.slow.test.ts' },
    { line: 'reads no clock', heldBy: NO_CLOCK },
    {
      line: 'Gauges are read',
      faults: [
        {
          file: 'registry.ts',
          code: 'if (!Number.isNaN(value)) into.add(name, kind, objectName',
          broken: 'into.add(name, kind, objectName',
        },
      ],
    },
  ],
  replication: [
    {
      line: 'the larger ISR counts',
      faults: [
        {
          file: 'partition-replicas.ts',
          code: "this.#change?.kind === 'expand' &&",
          broken: 'false &&',
        },
      ],
    },
    {
      line: 'With fewer than',
      faults: [
        {
          file: 'partition-replicas.ts',
          code: 'if (this.isUnderMinIsr(minInSyncReplicas)) return undefined',
          broken: '',
        },
      ],
    },
    {
      line: 'A replica joins the ISR',
      faults: [
        { file: 'partition-replicas.ts', code: 'logEndOffset < highWatermark || ', broken: '' },
        {
          file: 'partition-replicas.ts',
          code: 'logEndOffset < this.#epochStartOffset || ',
          broken: '',
        },
        { file: 'partition-replicas.ts', code: 'brokerEpoch === broker.epoch', broken: 'true' },
      ],
    },
    {
      line: 'truncates before it',
      faults: [
        {
          file: 'followed-partition.ts',
          code: 'this.log.truncateTo(Math.min(offset, this.log.logEndOffset))',
          broken: '',
        },
      ],
    },
    {
      line: '`flush.messages`',
      faults: [{ file: 'followed-partition.ts', code: 'this.awaitsFlush = true', broken: '{}' }],
    },
  ],
  wire: [
    {
      line: 'complete in one read',
      faults: [
        {
          file: 'frame-reader.ts',
          code: 'chunk.subarray(at, at + frameBytes)',
          broken: 'Buffer.from(chunk.subarray(at, at + frameBytes))',
        },
      ],
    },
    {
      line: 'one request at a time',
      faults: [
        {
          file: 'server-connection.ts',
          code: 'this.#current === undefined && !this.#congested',
          broken: '!this.#congested',
        },
        { file: 'pipelined-requests.ts', code: 'return this.isEmpty ||', broken: 'return true ||' },
      ],
    },
    {
      line: 'may use 2 ms',
      faults: [
        {
          file: 'server-connection.ts',
          code: 'return this.#usedMs >= SHARE_MS ||',
          broken: 'return',
        },
      ],
    },
    {
      line: '`queued.max.request.bytes`',
      faults: [
        {
          file: 'server-connection.ts',
          code: 'budget.reserve(this, frameBytes)',
          broken: 'budget.reserve(this, 0)',
        },
      ],
    },
    {
      line: 'written together',
      faults: [
        { file: 'server-connection.ts', code: '!this.#environment.turn.active', broken: 'true' },
      ],
    },
    {
      line: 'a late `respond`',
      faults: [{ file: 'server-connection.ts', code: 'released?.()', broken: '' }],
    },
    {
      line: '`RpcClient`',
      faults: [
        { file: 'rpc-client.ts', code: ' || correlationId !== first.correlationId', broken: '' },
        { file: 'rpc-client.ts', code: 'memory.copy(frame)', broken: 'frame' },
      ],
    },
  ],
  'node-runtime': [
    { line: 'read into one buffer', heldBy: 'network.test.ts' },
    { line: 'All writes of one turn', heldBy: 'network.test.ts' },
    {
      line: 'Timers do not wait',
      faults: [{ file: 'clock.ts', code: 'of due) timer.fire()', broken: 'of due) {}' }],
    },
    {
      line: 'A network thread reads ahead',
      faults: [
        {
          file: 'threads/served-connection.ts',
          code: 'this.#isWindowFull = isFull',
          broken: 'this.#isWindowFull = false',
        },
      ],
    },
    {
      line: 'A network thread that dies',
      faults: [{ file: 'threads/network-thread.ts', code: 'connection.lose(error)', broken: '{}' }],
    },
    { line: 'A file write returns', heldBy: 'disk/disk.test.ts' },
    { line: 'A log line is written', heldBy: 'logging/logging.test.ts' },
    { line: 'No native library', heldBy: 'isal.system.test.ts, system-codecs.system.test.ts' },
  ],
  sim: [
    { line: 'The same seed', heldBy: 'simulation.test.ts' },
    { line: 'A write is never lost', heldBy: 'disk/memory-disk.test.ts' },
    { line: 'An exception of a node', heldBy: 'simulation.test.ts' },
  ],
  client: [
    { line: 'exactly one outcome', heldBy: 'test/producer.test.ts' },
    {
      line: 'An invalid record is never',
      faults: [
        {
          file: 'producer/records/record-checks.ts',
          code: 'if (headers !== undefined && headers !== null) checkHeaders(headers)',
          broken: '',
        },
      ],
    },
    {
      line: 'keep their order',
      faults: [
        {
          file: 'producer/batches/partition-queue.ts',
          code: 'this.inFlight > 0 ? Infinity : this.notBeforeMs',
          broken: 'this.notBeforeMs',
        },
      ],
    },
    {
      line: 'no record is written twice',
      faults: [
        {
          file: 'producer/batches/partition-queue.ts',
          code: 'if (batch.identity !== undefined) return',
          broken: '',
        },
      ],
    },
    {
      line: '`buffer.memory`',
      faults: [
        { file: 'producer/batches/room-queue.ts', code: 'this.#usedBytes += bytes', broken: '' },
      ],
    },
    { line: '`TransactionCore`', heldBy: 'transaction/transaction-script.test.ts' },
    { line: 'reads the system clock', heldBy: NO_CLOCK },
    { line: 'has its own connections', heldBy: 'test/consuming.test.ts' },
    { line: 'Rebalances happen while', heldBy: 'test/groups.test.ts' },
    {
      line: 'A position is',
      faults: [
        {
          file: 'consumer/run/done-offsets.ts',
          code: 'this.#done.add(offset)',
          broken: 'for (const each of this.#pending) this.#done.add(each)',
        },
      ],
    },
    {
      line: 'After a revocation',
      faults: [
        {
          file: 'consumer/positions/partition-state.ts',
          code: 'this.giveBack()',
          broken: '',
        },
        { file: 'consumer/fetch/fetch-buffer.ts', code: 'state.isReadable', broken: 'true' },
      ],
    },
    {
      line: 'The commits of one consumer',
      faults: [
        {
          file: 'consumer/positions/commits.ts',
          code: 'return this.#queue.run(',
          broken: 'return new CommitQueue().run(',
        },
      ],
    },
    {
      line: 'Memory for fetched',
      faults: [
        {
          file: 'consumer/fetch/fetch-planner.ts',
          code: 'if (!fits && !isStarved) continue',
          broken: '',
        },
        { file: 'consumer/fetch/fetch-planner.ts', code: '!fits && !isStarved', broken: '!fits' },
        { file: 'consumer/fetch/fetch-buffer.ts', code: 'state.giveBack()', broken: 'continue' },
      ],
    },
    { line: 'only accessed through', heldBy: NO_CLOCK },
  ],
  kafkajs: [
    { line: 'are those of kafkajs', heldBy: 'test/surface.test.ts; interop: kafkajs-specs' },
    { line: 'The native client sends', heldBy: 'scripts/tidy.ts: layers' },
    { line: 'members of the same group', heldBy: 'test/walk.slow.test.ts' },
    { line: '`wire-tap.ts`', heldBy: 'test/events.slow.test.ts' },
  ],
  'rules-encryption': [
    {
      line: 'A tagged value is encrypted',
      faults: [
        {
          file: 'executors.ts',
          code: 'if (value === null || value === undefined) return value',
          broken: "if (typeof value !== 'string' && type.name !== 'BYTES') return value",
        },
      ],
    },
    {
      line: 'registry has stored',
      faults: [
        {
          file: 'key-store.ts',
          code: '(await keys.dek(this.#series, version))',
          broken: '{ ...this.#series, version, encryptedKeyMaterial }',
        },
      ],
    },
    {
      line: "Vault's credentials",
      faults: [{ file: 'vault.ts', code: '!this.#origins.includes(origin)', broken: 'false' }],
    },
  ],
  serde: [
    {
      line: 'A cached id',
      faults: [
        { file: 'cached.ts', code: 'this.#value ?? this.#request', broken: 'this.#request' },
      ],
    },
    {
      line: 'fault of a record',
      faults: [
        {
          file: 'decoder-cache.ts',
          code: 'isRetriable(cause)',
          broken: 'false',
        },
      ],
    },
    {
      line: 'with rules',
      faults: [
        {
          file: 'serializer.ts',
          code: 'isInHeader || writer.rules !== undefined',
          broken: 'isInHeader',
        },
      ],
    },
  ],
  testing: [
    { line: 'It is the real broker', heldBy: 'test/kafkajs.test.ts' },
    { line: 'ends at once', heldBy: 'test/kafka.slow.test.ts' },
    { line: 'no code for faults', heldBy: 'scripts/tidy.ts: layers' },
    { line: 'nothing keeps the process alive', heldBy: 'test/closing.slow.test.ts' },
    { line: '`instanceof`', heldBy: 'scripts/pack-check.ts: Jest' },
  ],
}
