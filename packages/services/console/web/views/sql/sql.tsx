import { useRef } from 'react'
import { Link } from 'react-router'

import type { KsqlSource } from '../../data/api.ts'
import { useApi, useSession } from '../../data/queries.ts'
import { Page, Tabs } from '../../components/page.tsx'
import { Loaded } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { Editor } from './editor.tsx'
import { QueryActions } from './query-actions.tsx'
import { quoted } from '../../text/sql-script.ts'

const editorPath = (query: string): string => `/sql?${new URLSearchParams({ query }).toString()}`

export function SqlPage() {
  const { has } = useSession()
  // The text survives a look at the other tabs.
  const draft = useRef(has.ksqldb ? 'SHOW STREAMS;' : 'show tables')
  const editor = <Editor draft={draft} />
  return (
    <Page title="SQL">
      {has.ksqldb ? (
        <Tabs
          base="/sql"
          tabs={{
            Editor: editor,
            Streams: <Sources type="STREAM" />,
            Tables: <Sources type="TABLE" />,
            Queries: <Queries />,
          }}
        />
      ) : (
        editor
      )}
    </Page>
  )
}

function Sources({ type }: { type: KsqlSource['type'] }) {
  const title = type === 'STREAM' ? 'Streams' : 'Tables'
  return (
    <Loaded query={useApi('ksqlSources', {})}>
      {(sources) => (
        <Table
          isMain
          title={title}
          rows={sources.filter((source) => source.type === type)}
          empty={`There are no ${title.toLowerCase()} that you may see. CREATE ${type} in the editor makes one.`}
          columns={(column) => [
            column.text('Name', (row) => row.name),
            column.link('Topic', 'topics', (row) => row.topic),
            column.text('Key format', (row) => row.keyFormat),
            column.text('Value format', (row) => row.valueFormat),
            column.text('Windowed', (row) => (row.isWindowed ? 'Yes' : 'No')),
            column.actions(({ name }) => (
              <>
                <Link
                  className="button"
                  aria-label={`Describe ${name}`}
                  to={editorPath(`DESCRIBE ${quoted(name)};`)}
                >
                  Describe
                </Link>
                <Link
                  className="button"
                  aria-label={`Query ${name}`}
                  to={editorPath(`SELECT * FROM ${quoted(name)} EMIT CHANGES;`)}
                >
                  Query
                </Link>
              </>
            )),
          ]}
        />
      )}
    </Loaded>
  )
}

function Queries() {
  return (
    <Loaded query={useApi('ksqlQueries', {})}>
      {(queries) => (
        <Table
          isMain
          title="Queries"
          rows={queries}
          rowKey={({ id }) => id}
          empty="No query is running. CREATE STREAM … AS SELECT in the editor starts one."
          columns={(column) => [
            column.link('Id', 'sql/queries', (row) => row.id),
            column.state('State', (row) => row.state ?? 'unknown'),
            column.figure('Lag', (row) => row.lag),
            column.prose('Reads', (row) => row.sources.join(', ')),
            column.prose('Writes to', (row) => row.sinks.join(', ') || 'its client'),
            column.actions((row) => <QueryActions query={row} />),
          ]}
        />
      )}
    </Loaded>
  )
}
