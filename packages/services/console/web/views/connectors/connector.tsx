import { pathTo, useName } from '../../data/address.ts'
import type { Connector, ConnectorAction } from '../../data/api.ts'
import { useApi } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action, QuickAction } from '../../components/action.tsx'
import { Code } from '../../components/code.tsx'
import { Page, Tabs } from '../../components/page.tsx'
import { Loaded, Notice, State } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { time } from '../../text/figures.ts'
import { SaveConnector } from './connector-form.tsx'
import { overallState } from './connectors.tsx'

const operation = (name: string, action: ConnectorAction, task?: number) => () =>
  call('operateConnector', { name, action, task })

export function ConnectorPage() {
  const name = useName()
  const query = useApi('connector', { name })
  const { data } = query
  return (
    <Page
      title={name}
      parent="connectors"
      summary={
        data && (
          <>
            <State state={overallState(data)} />
            {data.type} · {data.class}
          </>
        )
      }
      actions={data && <Actions connector={data} />}
    >
      <Loaded query={query}>
        {(connector) => (
          <Tabs
            base={pathTo('connectors', name)}
            tabs={{
              Tasks: <Tasks connector={connector} />,
              Settings: (
                <Table
                  isMain
                  title="Settings"
                  rows={Object.entries(connector.config)}
                  columns={(column) => [
                    column.text('Name', ([key]) => key),
                    column.prose('Value', ([, value]) => value),
                  ]}
                />
              ),
              Log: <Log name={name} />,
              Offsets: <Offsets connector={connector} />,
            }}
          />
        )}
      </Loaded>
    </Page>
  )
}

function Actions({ connector }: { connector: Connector }) {
  const { name, state } = connector
  const isResting = state === 'PAUSED' || state === 'STOPPED'
  return (
    <>
      <Action
        label="Delete"
        title={`Delete ${name}`}
        loss="The connector stops, and its configuration is lost. Its topics and offsets stay."
        confirmation={name}
        done={`Deleted ${name}.`}
        next={() => '/connectors'}
        run={operation(name, 'delete')}
      />
      {state !== 'STOPPED' && (
        <QuickAction label="Stop" done={`Stopping ${name}.`} run={operation(name, 'stop')} />
      )}
      {isResting ? (
        <QuickAction label="Resume" done={`Resuming ${name}.`} run={operation(name, 'resume')} />
      ) : (
        <QuickAction label="Pause" done={`Pausing ${name}.`} run={operation(name, 'pause')} />
      )}
      <QuickAction label="Restart" done={`Restarting ${name}.`} run={operation(name, 'restart')} />
      <SaveConnector connector={connector} />
    </>
  )
}

function Tasks({ connector }: { connector: Connector }) {
  const { name, tasks, topics } = connector
  const parts = [
    { title: 'The connector', state: connector.state, trace: connector.trace },
    ...tasks.map(({ id, state, trace }) => ({ title: `Task ${id}`, state, trace })),
  ]
  // What has not failed has its warnings in the trace.
  const warnings = parts.flatMap(({ state, trace }) =>
    state === 'FAILED' ? [] : (trace?.split('\n') ?? []),
  )
  return (
    <>
      {[...new Set(warnings)].map((warning) => (
        <Notice key={warning} tone="warning">
          {warning}
        </Notice>
      ))}
      {parts.map(
        ({ title, state, trace }) =>
          state === 'FAILED' &&
          trace && (
            <Notice key={title} tone="critical">
              <strong>{title} has failed.</strong> {trace.split('\n', 1)[0]}
              <details>
                <summary>Stack trace</summary>
                <Code label="Stack trace" text={trace} />
              </details>
            </Notice>
          ),
      )}
      <Table
        title="Tasks"
        rows={tasks}
        rowKey={(row) => String(row.id)}
        actions={
          overallState(connector) === 'FAILED' && (
            <QuickAction
              label="Restart failed tasks"
              done="Restarting the failed tasks."
              run={operation(name, 'restart-failed')}
            />
          )
        }
        columns={(column) => [
          column.text('Task', (row) => row.id),
          column.state('State', (row) => row.state),
          column.text('Worker', (row) => row.workerId),
          column.actions(({ id }) => (
            <QuickAction
              label={`Restart task ${id}`}
              done={`Restarting task ${id}.`}
              run={operation(name, 'restart', id)}
            />
          )),
        ]}
      />
      <Table
        title="Topics"
        rows={topics}
        empty="The connector has not used a topic yet."
        columns={(column) => [column.link('Topic', 'topics', (topic) => topic)]}
      />
    </>
  )
}

function Log({ name }: { name: string }) {
  return (
    <Loaded query={useApi('connectorLogs', { name })}>
      {(log) =>
        log === null ? (
          <Notice tone="note">
            This worker does not serve its log. The tab Tasks shows the stack traces of failures.
          </Notice>
        ) : (
          <>
            {log.warnings.map((warning) => (
              <Notice key={warning} tone="warning">
                {warning}
              </Notice>
            ))}
            <Table
              isMain
              title="Log"
              rows={log.lines.toReversed()}
              empty="The connector has logged nothing."
              columns={(column) => [
                column.text('Time', (row) => time(row.atMs)),
                column.state('Level', (row) => row.level),
                column.prose('Message', (row) => row.text),
              ]}
            />
          </>
        )
      }
    </Loaded>
  )
}

function Offsets({ connector: { name, state, offsets } }: { connector: Connector }) {
  const obstacle = state === 'STOPPED' ? undefined : 'A reset needs a stopped connector.'
  return (
    <Table
      title="Offsets"
      rows={offsets}
      empty="The connector has committed no offset."
      actions={
        <>
          <small>{obstacle}</small>
          <Action
            label="Reset offsets"
            obstacle={obstacle}
            loss="The connector loses its position. It starts as a new one does, and can copy everything a second time."
            confirmation={name}
            done="Reset the offsets."
            run={operation(name, 'reset-offsets')}
          />
        </>
      }
      columns={(column) => [
        column.prose('Partition', (row) => row.partition),
        column.prose('Offset', (row) => row.offset),
      ]}
    />
  )
}
