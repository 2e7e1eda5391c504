import type { SinkOffset, SinkRecord, SinkTask, SinkTaskContext } from '@samsa/connect'
import { partitionName } from '@samsa/stdx'
import { Session } from '../databases/session.ts'
import { History } from './history.ts'
import { partitionOf } from './order.ts'
import type { SinkOptions } from './settings.ts'
import { RowWriter } from './writer.ts'

/**
 * From this size on more records are probably waiting. They are converted while the database
 * writes.
 */
const BUSY_RECORDS = 500
const TOO_WIDE =
  'The offsets cannot describe this many columns, so a column that is dropped or retyped around a restart goes unnoticed. Use field.include.list, or a topic for each table.'
const NO_KEY_MODE =
  'primary.key.fields or pk.fields has no effect, and a new table gets no primary key: set primary.key.mode or pk.mode.'

export async function startSink(options: SinkOptions, context: SinkTaskContext): Promise<SinkTask> {
  if (options.keyMode === 'none' && options.keyFields.length > 0)
    context.warning('key', NO_KEY_MODE)
  const session = new Session({ ...options, readOnly: false }, context)
  // A wrong address or password should show before the first record.
  await session.run(async () => {})
  const history = new History(options)
  const writer = new RowWriter(options, context, session, history)
  let writing = Promise.resolve()
  /** The records of `writing` until it has succeeded. */
  let unwritten: readonly SinkRecord[] = []
  /** Those of `writing` before a schema change. They are committed even if it stops the task. */
  let written: readonly SinkRecord[] = []
  let hasWritten = false
  const settled = (): Promise<void> => writing.catch(() => {})
  const withHistory = (offset: SinkOffset): SinkOffset => {
    const metadata = history.metadataOf(offset)
    context.warning(`columns of ${offset.topic}`, metadata === undefined ? TOO_WIDE : undefined)
    return { ...offset, metadata: metadata ?? '' }
  }

  return {
    commitsAfterFailure: true,
    open: async (partitions) => history.open(await context.committed(partitions)),
    async put(records) {
      const write = writer.prepare(records)
      await writing
      unwritten = records
      writing = write((count) => {
        written = records.slice(0, count)
        unwritten = records.slice(count)
      }).then(() => void (unwritten = written = []))
      // A restarted task must not report progress before it has passed the records on which it
      // failed.
      if (hasWritten && records.length >= BUSY_RECORDS) writing.catch(context.raiseError)
      else await writing
      hasWritten ||= records.length > 0
    },
    async preCommit(offsets) {
      await settled()
      return after(written, offsets).map((offset) =>
        withHistory(before(writer.waiting, before(unwritten, offset))),
      )
    },
    async close(partitions) {
      await settled()
      writer.close(partitions)
      history.close(partitions)
    },
    async stop() {
      await settled()
      await session.close()
    },
  }
}

function after(records: readonly SinkRecord[], offsets: readonly SinkOffset[]): SinkOffset[] {
  const reached = new Map(offsets.map((offset) => [partitionName(offset), offset]))
  for (const record of records) {
    const { originalTopic: topic, originalPartition: partition, offset } = record
    reached.set(partitionOf(record), { topic, partition, offset: offset + 1 })
  }
  return [...reached.values()]
}

function before(
  records: readonly SinkRecord[],
  { topic, partition, offset }: SinkOffset,
): SinkOffset {
  const first = records.find(
    (record) => record.originalTopic === topic && record.originalPartition === partition,
  )
  return { topic, partition, offset: Math.min(offset, first?.offset ?? offset) }
}
