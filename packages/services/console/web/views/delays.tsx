import { Link } from 'react-router'

import { messagePath } from '../data/address.ts'
import type { DelayedTopic } from '../data/api.ts'
import { SELDOM, useApi } from '../data/queries.ts'
import { call } from '../data/requests.ts'
import { Action } from '../components/action.tsx'
import { Field } from '../components/fields.tsx'
import { Page } from '../components/page.tsx'
import { Loaded, Notice } from '../components/status.tsx'
import { Table } from '../components/table.tsx'
import { count, counted, duration, time } from '../text/figures.ts'

/** A record that has been due for longer shows that its scheduler is in trouble. */
const LATE_MS = 30_000
const NEXT_RECORDS = 20

export function DelaysPage() {
  const enable = (
    <Action
      label="Enable delays"
      isPrimary
      done="Switched delayed delivery on."
      run={(form) => call('setDelays', { topic: form.text('topic'), isEnabled: true })}
    >
      <Field
        label="Topic"
        name="topic"
        hint="This creates the queue TOPIC.delayed. Send records there, with the header delay-ms or deliver-at."
        required
      />
    </Action>
  )
  return (
    <Page title="Delays" actions={enable}>
      <Loaded query={useApi('delays', {}, SELDOM)}>
        {(topics) => (
          <>
            {topics.map((topic) => (
              <Trouble key={topic.topic} topic={topic} />
            ))}
            <Table
              title="Queues"
              rows={topics}
              rowKey={(row) => row.topic}
              empty="No topic has delayed delivery."
              columns={(column) => [
                column.link('Topic', 'topics', (row) => row.topic),
                column.link('Queue', 'topics', (row) => row.queue),
                column.figure('Waiting', (row) => row.waiting),
                column.figure('Overdue', (row) => row.overdue),
                column.figure('Next due', (row) => row.next[0]?.dueMs, time),
                column.figure('Last due', (row) => row.lastDueMs, time),
                column.actions((row) => <Disable topic={row} />),
              ]}
            />
            {topics.length > 0 && <NextRecords topics={topics} />}
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Trouble({ topic: { queue, error, overdue, next } }: { topic: DelayedTopic }) {
  if (error !== null)
    return (
      <Notice tone="warning">
        {queue} cannot be read: {error}
      </Notice>
    )
  const lateMs = Date.now() - (next[0]?.dueMs ?? Infinity)
  if (!overdue || lateMs < LATE_MS) return null
  return (
    <Notice tone="critical">
      {queue} has {counted(overdue, 'overdue record')}, for up to {duration(lateMs)}. Check that a
      scheduler runs, and read its log.
    </Notice>
  )
}

function Disable({ topic: { topic, queue } }: { topic: DelayedTopic }) {
  return (
    <Action
      label="Disable"
      title={`Disable the delays of ${topic}`}
      loss={`No record is delivered until delays are enabled again. They wait in ${queue}.`}
      done="Switched delayed delivery off."
      run={() => call('setDelays', { topic, isEnabled: false })}
    />
  )
}

function NextRecords({ topics }: { topics: DelayedTopic[] }) {
  const records = topics.flatMap(({ queue, next }) =>
    next.map((record) => ({ ...record, topic: queue })),
  )
  return (
    <Table
      title="Next deliveries"
      rows={records.sort((a, b) => a.dueMs - b.dueMs).slice(0, NEXT_RECORDS)}
      empty="No record is waiting."
      columns={(column) => [
        { title: 'Due', value: (row) => row.dueMs, cell: (row) => time(row.dueMs) },
        column.text('Queue', (row) => row.topic),
        column.text('Partition', (row) => row.partition),
        {
          title: 'Record',
          cell: (row) => <Link to={messagePath(row)}>Offset {count(row.offset)}</Link>,
        },
      ]}
    />
  )
}
