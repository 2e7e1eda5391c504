import { Link } from 'react-router'

import { pathTo, useName } from '../../data/address.ts'
import type { Subtopology } from '../../data/api.ts'
import { useApi } from '../../data/queries.ts'
import { Page } from '../../components/page.tsx'
import { Loaded, Notice, State } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { counted } from '../../text/figures.ts'
import { LagFigures, statusBadge } from '../groups/lag.tsx'
import { Diagrams, Processors } from './diagrams.tsx'

export function TopologyPage() {
  const name = useName()
  const group = useApi('group', { group: name }).data
  const summary = group && (
    <>
      {statusBadge(group)}
      <State state={group.state} />
      {counted(group.memberCount, 'member')}
    </>
  )
  return (
    <Page
      title={name}
      parent="streams"
      summary={summary}
      actions={
        <Link className="button" to={pathTo('groups', name)}>
          Lag and members
        </Link>
      }
    >
      {group && <LagFigures lag={group} />}
      <Loaded query={useApi('topology', { group: name })}>
        {({ subtopologies }) => (
          <>
            {subtopologies.length === 0 && (
              <Notice tone="note">
                The topology is not known. Applications of <code>@samsa/streams</code> publish it
                every ten seconds to <code>_streams-reports</code>, which you must be allowed to
                read. Those in Java need <code>group.protocol=streams</code>.
              </Notice>
            )}
            <Diagrams subtopologies={subtopologies} partitions={group?.partitions ?? []} />
            <Tables subtopologies={subtopologies} />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Tables({ subtopologies }: { subtopologies: Subtopology[] }) {
  return (
    <>
      <Table
        title="Tasks"
        rows={subtopologies.flatMap(({ id, tasks }) => tasks.map((task) => ({ ...task, id })))}
        columns={(column) => [
          column.text('Task', (row) => `${row.id}_${row.partition}`),
          column.state('Role', (row) => row.role),
          column.prose('Client id', (row) => row.clientId),
        ]}
      />
      <Processors subtopologies={subtopologies} />
    </>
  )
}
