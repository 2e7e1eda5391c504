import { basePath, pathTo } from '../../data/address.ts'
import { useApi, useSession } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { Page } from '../../components/page.tsx'
import { Loaded } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { SaveCluster, SERVICES } from './cluster-form.tsx'

export function SetupPage() {
  return useSession().clusters.length === 0 ? <FirstCluster /> : <Clusters />
}

function FirstCluster() {
  return (
    <Page title="Welcome to Samsa">
      <p>
        The console has no cluster yet. It tries the addresses that you enter, and saves them in its
        file.
      </p>
      <p className="muted">
        Afterwards this page is only for the users in the setting <code>setup.admins</code>.
      </p>
      <div>
        <SaveCluster />
      </div>
    </Page>
  )
}

function Clusters() {
  return (
    <Page
      title="Set-up"
      summary="The clusters of this console. A change takes effect at once."
      actions={<SaveCluster />}
    >
      <Loaded query={useApi('configuredClusters', {})}>
        {(clusters) => (
          <Table
            title="Clusters"
            rows={clusters}
            rowKey={({ name }) => name}
            columns={(column) => [
              {
                title: 'Name',
                value: ({ name }) => name,
                cell: ({ name }) => (
                  <a className="name" href={basePath + pathTo('clusters', name)}>
                    {name}
                  </a>
                ),
              },
              column.prose('Bootstrap servers', (row) =>
                row.bootstrapServers.replaceAll(',', ', '),
              ),
              column.text('Security', (row) => row.security ?? 'PLAINTEXT'),
              column.prose('Services', (row) =>
                SERVICES.flatMap(({ key, label }) => (row.services[key] ? [label] : [])).join(', '),
              ),
              column.actions((row) => (
                <>
                  <SaveCluster cluster={row} />
                  <RemoveCluster name={row.name} isFirst={row.name === clusters[0]?.name} />
                </>
              )),
            ]}
          />
        )}
      </Loaded>
    </Page>
  )
}

function RemoveCluster({ name, isFirst }: { name: string; isFirst: boolean }) {
  return (
    <Action
      label="Remove"
      title={`Remove ${name}`}
      obstacle={isFirst ? 'Administrators log in at the first cluster.' : undefined}
      loss={`The console forgets the addresses, passwords and certificates of ${name}, and its history of lag. The cluster keeps its data.`}
      confirmation={name}
      done={`Removed ${name}.`}
      run={() => call('deleteCluster', { name })}
    />
  )
}
