import { pathTo } from '../../data/address.ts'
import type { Partition, Topic, TopicSummary } from '../../data/api.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { Field, Select, TextArea } from '../../components/fields.tsx'
import { Notice } from '../../components/status.tsx'
import type { Entries } from '../../text/entries.ts'
import { bytes, counted, sumIfKnown, words } from '../../text/figures.ts'

const DAY_MS = 86_400_000
const RETENTIONS = new Map([
  ['', 'Default'],
  [`${DAY_MS / 24}`, '1 hour'],
  [`${DAY_MS}`, '1 day'],
  [`${7 * DAY_MS}`, '7 days'],
  [`${30 * DAY_MS}`, '30 days'],
  ['-1', 'Forever'],
])
const POLICIES = {
  '': 'Default',
  delete: 'Delete old records',
  compact: 'Keep the last of each key',
  'compact,delete': 'Both',
}
const FORM_KEYS = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'min.insync.replicas',
  'max.message.bytes',
]

/** Why the user's ACLs do not allow an operation. */
export function denial({ operations, mirrorOf }: Topic, operation: string): string | undefined {
  if (operation === 'WRITE' && mirrorOf !== null)
    return `This topic is a read-only mirror of the link ${mirrorOf}.`
  return operations === null || operations.includes(operation)
    ? undefined
    : `You need the permission "${words(operation)}" on this topic.`
}

export function CreateTopic({ like }: { like?: string }) {
  const create = (form: Entries) => {
    const chosen = FORM_KEYS.filter((key) => form.optional(key)).map((key) => [key, form.text(key)])
    const configs = { ...Object.fromEntries(chosen), ...form.pairs('configs') }
    return call('createTopic', {
      topic: form.text('topic'),
      partitions: form.number('partitions'),
      replicationFactor: form.number('replicas'),
      configs,
      like,
    })
  }
  const figure = { type: 'number', min: 1, placeholder: 'Default' }
  return (
    <Action
      label={like ? 'Clone' : 'Create topic'}
      isPrimary={!like}
      done="Created the topic."
      run={create}
      next={(form) => pathTo('topics', form.text('topic'))}
    >
      {like && <p>The defaults are the settings of {like}. No records are copied.</p>}
      <Field
        label="Name"
        name="topic"
        required
        maxLength={249}
        hint="Letters, digits, dots, dashes and underscores."
      />
      <div className="fields">
        <Field label="Partitions" name="partitions" {...figure} />
        <Field label="Replication factor" name="replicas" {...figure} />
        <Select label="Cleanup" name="cleanup.policy" options={POLICIES} />
        <Select label="Keep records for" name="retention.ms" options={RETENTIONS} />
      </div>
      <details>
        <summary>More settings</summary>
        <div className="fields">
          <Field label="Bytes to keep per partition" name="retention.bytes" {...figure} />
          <Field label="Minimum in-sync replicas" name="min.insync.replicas" {...figure} />
          <Field label="Largest batch in bytes" name="max.message.bytes" {...figure} />
          <TextArea label="Other keys" name="configs" hint="One name=value on each line." />
        </div>
      </details>
    </Action>
  )
}

interface Chosen {
  topics: TopicSummary[]
  obstacle?: string | undefined
}

const subjectOf = (topics: TopicSummary[]): string =>
  topics.length === 1 ? (topics[0]?.name ?? '') : `${topics.length} topics`

function describeLoss(topics: TopicSummary[]): string {
  const records = counted(sumIfKnown(topics.map((topic) => topic.records)), 'record')
  const size = sumIfKnown(topics.map((topic) => topic.sizeBytes))
  const bound = topics.some(({ isUpperBound }) => isUpperBound) ? 'up to ' : ''
  return `You lose ${bound}${records}${size ? ` (${bytes(size)})` : ''} in ${topics.map(({ name }) => name).join(', ')}. This cannot be undone.`
}

export function DeleteTopics({ topics, obstacle, next }: Chosen & { next?: () => string }) {
  const subject = subjectOf(topics)
  return (
    <Action
      label="Delete"
      title={`Delete ${subject}`}
      obstacle={obstacle}
      loss={`${describeLoss(topics)} The settings and the offsets of all groups are deleted too.`}
      confirmation={subject}
      done={`Deleted ${subject}.`}
      next={next}
      run={() => call('deleteTopics', { topics: topics.map(({ name }) => name) })}
    />
  )
}

export function EmptyTopics({ topics, obstacle }: Chosen) {
  const subject = subjectOf(topics)
  const empty = async (): Promise<void> => {
    for (const { name } of topics) await call('deleteRecords', { topic: name })
  }
  return (
    <Action
      label="Empty"
      title={`Empty ${subject}`}
      obstacle={obstacle}
      loss={`${describeLoss(topics)} The settings stay, and offsets continue from the end.`}
      confirmation={subject}
      done={`Emptied ${subject}.`}
      run={empty}
    />
  )
}

export function RecreateTopic({ topic }: { topic: Topic }) {
  const { name } = topic
  return (
    <Action
      label="Recreate"
      title={`Recreate ${name}`}
      obstacle={denial(topic, 'DELETE')}
      loss={`${describeLoss([topic])} The settings stay. Offsets start at 0, and groups lose theirs.`}
      confirmation={name}
      done={`Recreated ${name}.`}
      run={() => call('recreateTopic', { topic: name })}
    />
  )
}

export function AddPartitions({ topic }: { topic: Topic }) {
  const least = topic.partitionCount + 1
  return (
    <Action
      label="Add partitions"
      obstacle={denial(topic, 'ALTER')}
      done="Added the partitions."
      run={(form) =>
        call('addPartitions', { topic: topic.name, total: form.number('total') ?? least })
      }
    >
      <Notice tone="warning">
        Partitions cannot be removed. Most keys move to another partition, so their new records can
        be read before their old ones.
      </Notice>
      <Field
        label="Total number of partitions"
        name="total"
        type="number"
        min={least}
        defaultValue={least}
        required
      />
    </Action>
  )
}

export function TrimPartition({ topic, row }: { topic: Topic; row: Partition }) {
  const { partition, startOffset, endOffset } = row
  if (startOffset === null || endOffset === null) return null
  const preview = async (form: Entries) => {
    const beforeOffset = form.number('before') ?? startOffset
    const bound = row.isUpperBound || row.records !== endOffset - startOffset ? 'up to ' : ''
    return {
      content: (
        <strong>
          You lose {bound}
          {counted(beforeOffset - startOffset, 'record')}.
        </strong>
      ),
      run: () => call('deleteRecords', { topic: topic.name, partition, beforeOffset }),
    }
  }
  return (
    <Action
      label="Trim"
      title={`Trim partition ${partition}`}
      obstacle={denial(topic, 'DELETE')}
      loss="This deletes the oldest records, also if a group has not read them. It cannot be undone."
      done="Deleted the records."
      preview={preview}
    >
      <Field
        label="First offset to keep"
        name="before"
        type="number"
        min={startOffset}
        max={endOffset}
        defaultValue={endOffset}
        required
      />
    </Action>
  )
}
