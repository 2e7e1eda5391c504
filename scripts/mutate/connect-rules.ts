import type { Rule } from './rules.ts'

/** The invariants of Connect and its connectors, in the form of rules.ts. */
export const connectRules: Readonly<Record<string, readonly Rule[]>> = {
  'connect-cdc': [
    {
      line: 'only released up to',
      faults: [
        {
          file: 'capture/task.ts',
          code: 'positionOf(this.#stored))',
          broken: 'positionOf(this.#returned))',
        },
      ],
    },
    {
      line: 'A gap in the log',
      faults: [{ file: 'capture/task.ts', code: 'if (!isAccepted)', broken: 'if (false)' }],
    },
    {
      line: 'A repair deletes no row',
      faults: [{ file: 'capture/chunk.ts', code: 'this.absent?.changed(change)', broken: '' }],
    },
    {
      line: 'within a transaction',
      faults: [
        {
          file: 'capture/stream.ts',
          code: 'change.ordinal <= progress',
          broken: 'change.ordinal < progress',
        },
      ],
    },
    {
      line: 'replaces a newer change',
      faults: [
        {
          file: 'capture/incremental-snapshot.ts',
          code: 'if (pass.rows) apply(pass.rows, change)',
          broken: '',
        },
      ],
    },
    {
      line: 'at that position',
      faults: [
        {
          file: 'binlog/history.ts',
          code: '(position, entry.position)',
          broken: '(position, position)',
        },
      ],
    },
  ],
  mirror: [
    {
      line: 'A checkpoint never',
      faults: [
        {
          file: 'checkpoints/sync-history.ts',
          code: '(sync.upstream < upstream ? 1 : 0)',
          broken: '(upstream - sync.upstream)',
        },
      ],
    },
    {
      line: 'A failover only passes',
      faults: [
        {
          file: 'failover/alignment.ts',
          code: '!haveSameContent(our, their) || !canHaveSameTime(our, their)',
          broken: 'false',
        },
      ],
    },
    {
      line: 'A topic is never copied',
      faults: [{ file: 'flow.ts', code: '!isCycle && ', broken: '' }],
    },
  ],
  'connect-jdbc': [
    {
      line: 'its changes in order',
      faults: [{ file: 'sink/writer.ts', code: '(mayReorder ?', broken: '(true ?' }],
    },
    {
      line: 'an unwritten record',
      faults: [{ file: 'sink/task.ts', code: 'before(unwritten, offset)', broken: 'offset' }],
    },
    {
      line: 'only rows that were returned',
      faults: [{ file: 'source/table-poller.ts', code: 'rows[index + 1]', broken: 'undefined' }],
    },
  ],
  'connect-iceberg': [
    {
      line: 'in a table once',
      faults: [
        {
          file: 'positions.ts',
          code: 'offsetsMark(connectorName)',
          broken: "offsetsMark('export')",
        },
        { file: 'positions.ts', code: 'record.originalTopic', broken: 'record.topic' },
        { file: 'positions.ts', code: 'offset > base', broken: 'false' },
        { file: 'table-writer.ts', code: 'this.positions.isNew(record)', broken: 'record' },
      ],
    },
    {
      line: 'the last row of each id',
      faults: [
        { file: 'position-deletes.ts', code: 'path === live.file.file_path', broken: 'true' },
        { file: 'position-deletes.ts', code: 'live.deletes', broken: 'live.deletes.slice(0, 1)' },
        { file: 'changed-keys.ts', code: 'positions.push(before.position)', broken: '' },
        { file: 'file-merge.ts', code: 'positions.push(next)', broken: 'void next' },
        { file: 'file-merge.ts', code: '!deleted.has(position++)', broken: 'true' },
      ],
    },
    {
      line: 'before a wrong row is written',
      faults: [
        { file: 'incomplete-rows.ts', code: '|| deleted.has(position)', broken: '' },
        {
          file: 'incomplete-rows.ts',
          code: '(previous(column) ?? undefined)',
          broken: 'previous(column)',
        },
        { file: 'migrator.ts', code: '!row.includes(null)', broken: 'true' },
        {
          file: 'migrator.ts',
          code: 'if (obstacle !== undefined) inexact(...obstacle)',
          broken: '',
        },
        {
          file: 'table-writer.ts',
          code: 'this.positions.isOvertaken(table, record)',
          broken: 'false',
        },
        { file: 'table-writer.ts', code: '!isLate && at > 0', broken: 'false' },
      ],
    },
    {
      line: 'that a table lacks',
      faults: [
        {
          file: 'task.ts',
          code: 'this.#firstWaiting.get(partitionName(offset)) ?? offset',
          broken: 'offset',
        },
      ],
    },
  ],
  'connect-s3': [
    {
      line: 'exactly one object',
      faults: [
        { file: 'partition-writer.ts', code: 'this.#journal.from(offset)', broken: 'undefined' },
      ],
    },
  ],
  'java-bridge': [
    {
      line: 'only through the proxy',
      faults: [
        {
          file: 'proxy-rules.ts',
          code: "'Write', topicData",
          broken: "'Write', topicData.slice(0, 1)",
        },
        {
          file: 'proxy-rules.ts',
          code: "'Create', topics",
          broken: "'Create', topics.slice(0, 1)",
        },
        {
          file: 'proxy-rules.ts',
          code: 'FetchResponse).responses',
          broken: 'FetchResponse).responses.slice(0, 1)',
        },
        {
          file: 'proxy-rules.ts',
          code: 'check(operation, name)',
          broken: 'check(operation, name).catch(() => undefined)',
        },
        { file: 'proxy-rules.ts', code: 'await check(operation, name)', broken: 'void name' },
        { file: 'kafka-proxy.ts', code: 'target.cluster !== cluster', broken: 'false' },
      ],
    },
    {
      line: 'with a wrong checksum',
      faults: [
        { file: 'install/maven.ts', code: "'--strict-checksums', ", broken: '' },
        {
          file: 'install/maven.ts',
          code: "hash('sha256', bytes) === MAVEN_SHA256",
          broken: 'true',
        },
        {
          file: 'install/install.ts',
          code: 'await checkDigests(',
          broken: 'if (index === 0) await checkDigests(',
        },
        { file: 'install/install.ts', code: 'of expected', broken: 'of expected.slice(0, 1)' },
      ],
    },
  ],
  connect: [
    {
      line: 'A name belongs to at most one',
      faults: [
        {
          file: 'java/routing.ts',
          code: 'return group.connectors.has(name)',
          broken: 'return false',
        },
      ],
    },
    {
      line: 'A source offset is only stored',
      faults: [
        { file: 'task/source-runner.ts', code: 'at === records.length ?', broken: 'true ?' },
      ],
    },
    {
      line: 'A sink offset is only committed',
      faults: [{ file: 'task/task-host.ts', code: 'this.#state.hasFailed = true', broken: '' }],
    },
    {
      line: 'whose dead letter',
      faults: [
        { file: 'pipeline/dead-letters.ts', code: 'await Promise.all(pending)', broken: '' },
      ],
    },
    {
      line: 'A record is not skipped',
      faults: [
        { file: 'pipeline/error-policy.ts', code: 'error instanceof OutageError', broken: 'false' },
        {
          file: 'pipeline/error-policy.ts',
          code: 'this.#setup.signal.throwIfAborted()',
          broken: 'void 0',
        },
      ],
    },
    {
      line: 'Work is only assigned',
      faults: [
        {
          file: 'group/assignor.ts',
          code: '(free.delete(id) ? kept',
          broken: '(free.has(id) ? kept',
        },
        { file: 'worker/supervised.ts', code: 'await run?.stop()', broken: 'void run?.stop()' },
      ],
    },
    {
      line: 'are fenced before',
      faults: [{ file: 'worker/leader.ts', code: 'taskCount > 0 &&', broken: 'false &&' }],
    },
    {
      line: 'as a complete set',
      faults: [
        { file: 'storage/config-state.ts', code: 'written.length === count', broken: 'true' },
      ],
    },
    {
      line: 'The values of variables',
      faults: [{ file: 'worker/connector-run.ts', code: ', ...variables', broken: '' }],
    },
  ],
}
