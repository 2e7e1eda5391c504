import type { Alert } from '../../data/api.ts'
import { useApi } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action, QuickAction } from '../../components/action.tsx'
import { Field } from '../../components/fields.tsx'
import { Page } from '../../components/page.tsx'
import { Badge, Loaded } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import type { Entries } from '../../text/entries.ts'
import { duration, time } from '../../text/figures.ts'

const HOUR_MS = 3_600_000

export function AlertsPage() {
  return (
    <Page title="Alerts" actions={<Silence />}>
      <Loaded query={useApi('alerts', {})}>
        {({ alerts, silences }) => (
          <>
            <Table
              isMain
              title="Alerts"
              rows={alerts}
              rowKey={(row) => row.id}
              empty="No group has raised an alert."
              columns={(column) => [
                column.link('Group', 'groups', (row) => row.group),
                { title: 'State', cell: stateOf },
                column.prose('Reason', (row) => row.text),
                column.figure('Since', (row) => row.sinceMs, time),
                column.actions(
                  (row) =>
                    row.recoveredAtMs === null && !row.isSilenced && <Silence group={row.group} />,
                ),
              ]}
            />
            <Table
              title="Silences"
              rows={silences}
              rowKey={(row) => row.id}
              columns={(column) => [
                column.text('Group', (row) => row.group),
                column.prose('Comment', (row) => row.comment),
                column.figure('Until', (row) => row.untilMs, time),
                column.actions(({ id }) => (
                  <QuickAction
                    label="End silence"
                    done="Ended the silence."
                    run={() => call('endSilence', { id })}
                  />
                )),
              ]}
            />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function stateOf({ recoveredAtMs, sinceMs, hasLostRecords, hasLostOffsets, isSilenced }: Alert) {
  if (hasLostRecords) return <Badge tone="warning">Ended, unread records deleted</Badge>
  if (hasLostOffsets) return <Badge tone="warning">Ended, offsets gone</Badge>
  if (recoveredAtMs !== null)
    return <Badge tone="good">Recovered after {duration(recoveredAtMs - sinceMs)}</Badge>
  return isSilenced ? <Badge>Silenced</Badge> : <Badge tone="critical">Open</Badge>
}

function Silence({ group }: { group?: string }) {
  const run = (form: Entries) =>
    call('silence', {
      group: form.text('group'),
      durationMs: Math.round((form.number('hours') ?? 1) * HOUR_MS),
      comment: form.optional('comment'),
    })
  return (
    <Action
      label="Silence"
      title={`Silence ${group ?? 'groups'}`}
      isPrimary={group === undefined}
      done="Added the silence."
      run={run}
    >
      <Field
        label="Group"
        name="group"
        defaultValue={group}
        hint="A name, or a prefix followed by *. No mail or webhook is sent for these groups."
        required
      />
      <Field
        label="Hours"
        name="hours"
        type="number"
        min={0.1}
        step="any"
        defaultValue={1}
        required
      />
      <Field label="Comment" name="comment" />
    </Action>
  )
}
