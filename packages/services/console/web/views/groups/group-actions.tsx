import { useState } from 'react'

import type { Group, ResetPreview, ResetTarget } from '../../data/api.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import type { Preview } from '../../components/action.tsx'
import { Field, Select } from '../../components/fields.tsx'
import { ErrorNotice, Notice } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import type { Entries } from '../../text/entries.ts'
import { counted, parseTime, zoned } from '../../text/figures.ts'

const TARGETS: Record<ResetTarget['kind'], string> = {
  earliest: 'The beginning',
  latest: 'The end',
  time: 'A time',
  offset: 'An offset',
  shift: 'A distance from here',
  group: 'The offsets of another group',
}
const AFTER_DELETION =
  'Its consumers then start where auto.offset.reset says, and skip records or read them again.'

export function ResetOffsets({ group }: { group: Group }) {
  const preview = async (form: Entries): Promise<Preview> => {
    const plan = await call('previewReset', {
      group: group.group,
      topic: form.optional('topic'),
      partitions: form.numbers('partitions'),
      to: readTarget(form),
    })
    const { offsets } = plan
    return {
      content: <Plan plan={plan} />,
      run:
        plan.obstacle === null
          ? () => call('resetOffsets', { group: group.group, offsets })
          : undefined,
    }
  }
  return (
    <Action label="Reset offsets" isPrimary isWide done="Reset the offsets." preview={preview}>
      <TargetFields />
      <div className="fields">
        <Field
          label="Topic"
          name="topic"
          placeholder="All topics of the group"
          suggestions={group.topics}
        />
        <Field label="Partitions" name="partitions" placeholder="All, or 0, 2" />
      </div>
    </Action>
  )
}

function TargetFields() {
  const [kind, setKind] = useState('earliest')
  return (
    <div className="fields">
      <Select
        label="Move to"
        name="kind"
        options={TARGETS}
        value={kind}
        onChange={(event) => setKind(event.target.value)}
      />
      {kind === 'time' && (
        <Field label={zoned('Time')} name="target" type="datetime-local" step={1} required />
      )}
      {kind === 'offset' && <Field label="Offset" name="target" type="number" min={0} required />}
      {kind === 'shift' && (
        <Field
          label="Distance"
          name="target"
          type="number"
          hint="A negative number goes back."
          required
        />
      )}
      {kind === 'group' && <Field label="Other group" name="target" required />}
    </div>
  )
}

function readTarget(form: Entries): ResetTarget {
  const kind = form.choice('kind', ['earliest', 'latest', 'time', 'offset', 'shift', 'group'])
  const text = form.text('target')
  if (kind === 'time') return { kind, timeMs: parseTime(text) }
  if (kind === 'offset') return { kind, offset: Number(text) }
  if (kind === 'shift') return { kind, by: Number(text) }
  return kind === 'group' ? { kind, group: text } : { kind }
}

function Plan({ plan }: { plan: ResetPreview }) {
  return (
    <>
      <ErrorNotice text={plan.obstacle} />
      <Notice tone={plan.skipped > 0 ? 'warning' : 'note'}>
        The group will skip {counted(plan.skipped, 'record')} and read{' '}
        {counted(plan.repeated, 'record')} again.
      </Notice>
      <Table
        title="New offsets"
        rows={plan.offsets}
        columns={(column) => [
          column.text('Topic', (row) => row.topic),
          column.text('Partition', (row) => row.partition),
          column.figure('Now', (row) => row.currentOffset),
          column.figure('After', (row) => row.offset),
          column.figure('Lag after', (row) => row.lagAfter),
        ]}
      />
    </>
  )
}

export function DeleteOffsets({ group }: { group: Group }) {
  return (
    <Action
      label="Delete offsets"
      loss={`The group loses its position in this topic. ${AFTER_DELETION}`}
      done="Deleted the offsets."
      run={(form) => call('deleteOffsets', { group: group.group, topic: form.text('topic') })}
    >
      <Select label="Topic" name="topic" options={group.topics} />
    </Action>
  )
}

export function DeleteGroup({ group: { group, partitions, memberCount } }: { group: Group }) {
  return (
    <Action
      label="Delete"
      title={`Delete ${group}`}
      obstacle={memberCount > 0 ? 'Stop the members of the group first.' : undefined}
      loss={`The group loses its position in ${counted(partitions.length, 'partition')}. ${AFTER_DELETION}`}
      confirmation={group}
      done={`Deleted ${group}.`}
      next={() => '/groups'}
      run={() => call('deleteGroup', { group })}
    />
  )
}
