import { messageOf } from '@samsa/stdx'
import { useEffect, useRef, useState } from 'react'
import type { KeyboardEvent } from 'react'

import { useParameter } from '../../data/address.ts'
import type { KsqlResponse, KsqlRows } from '../../data/api.ts'
import { useSession } from '../../data/queries.ts'
import { call, stream } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { Code } from '../../components/code.tsx'
import type { Column } from '../../components/columns.tsx'
import { CodeEditor } from '../../components/code-editor.tsx'
import { Checkbox } from '../../components/fields.tsx'
import { Card } from '../../components/page.tsx'
import { ErrorNotice, Notice } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { counted } from '../../text/figures.ts'

const MAX_ROWS = 1000
const HINT =
  'One SELECT, or statements with semicolons. A query with EMIT CHANGES runs until you stop it. Ctrl+Enter runs what only reads.'
const QUOTES_AND_COMMENTS = /'[^']*'|"[^"]*"|`[^`]*`|--.*|\/\*[^]*?\*\//g
const CHANGE = /(^|;)\s*(CREATE|ALTER|DROP|INSERT|TERMINATE|PAUSE|RESUME|SET|UNSET|ASSERT)\b/i

interface Outcome {
  isRunning?: boolean
  result?: KsqlRows & { total: number }
  responses?: KsqlResponse[]
  error?: string
}

/** Only chooses the button and the operation. The server checks the statements itself. */
function classifyStatement(text: string): 'query' | 'change' | 'read' {
  const bare = text.replace(QUOTES_AND_COMMENTS, ' ')
  if (CHANGE.test(bare)) return 'change'
  return /^\s*SELECT\b/i.test(bare) ? 'query' : 'read'
}

/**
 * A link only fills in the text. What is typed stays out of the address, since a statement can have
 * a password.
 */
export function Editor() {
  const [text, setText] = useState(useParameter('text')[0] || 'SHOW STREAMS;')
  const [fromStart, setFromStart] = useState(true)
  const { outcome, start, stop, show } = useRun()
  const { isReadOnly } = useSession()
  const { isRunning, result, responses, error } = outcome
  const kind = classifyStatement(text)
  const run = (): void => void start(text, kind === 'query' ? { fromStart } : undefined)
  const runOnEnter = (event: KeyboardEvent): void => {
    const isRunShortcut =
      event.key === 'Enter' && (event.ctrlKey || event.metaKey) && kind !== 'change'
    if (isRunShortcut) run()
  }
  return (
    <>
      <div className="card card-body stack">
        <CodeEditor
          language="sql"
          label="Statements"
          hint={HINT}
          rows={6}
          value={text}
          onChange={(event) => setText(event.target.value)}
          onKeyDown={runOnEnter}
        />
        <div className="row">
          {kind === 'change' && !isRunning ? (
            <Action
              label="Execute"
              isPrimary
              loss="This changes ksqlDB and its topics. What it drops or terminates cannot be restored."
              done="ksqlDB has accepted the statements."
              run={async () => show(await call('alterKsql', { statements: text }))}
            >
              <Code label="Statements to execute" text={text} />
            </Action>
          ) : (
            <button className="primary" onClick={isRunning ? stop : run}>
              {isRunning ? 'Stop' : 'Run'}
            </button>
          )}
          {kind === 'query' && (
            <Checkbox
              label="From the first record"
              checked={fromStart}
              onChange={(event) => setFromStart(event.target.checked)}
            />
          )}
          <span className="muted" role="status">
            {isRunning ? 'Running…' : result && counted(result.total, 'row')}
            {kind === 'change' && isReadOnly && 'Changes are not available in read-only mode.'}
          </span>
        </div>
        <ErrorNotice text={error} />
      </div>
      {result && result.columns.length > 0 && <Rows result={result} />}
      {responses?.map((response, index) => (
        <StatementResponse key={index} response={response} number={index + 1} />
      ))}
    </>
  )
}

function useRun() {
  const [outcome, setOutcome] = useState<Outcome>({})
  const running = useRef<AbortController>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const stop = (): void => {
    running.current?.abort()
    setOutcome((last) => ({ ...last, isRunning: false }))
  }
  const start = async (text: string, query: { fromStart: boolean } | undefined): Promise<void> => {
    running.current?.abort()
    const { signal } = (running.current = new AbortController())
    const update = (change: Outcome): void =>
      void (signal.aborted || setOutcome((last) => ({ ...last, ...change })))
    setOutcome({ isRunning: true })
    let [rows, total]: [KsqlRows['rows'], number] = [[], 0]
    try {
      if (query === undefined)
        update({ responses: await call('ksqlInspect', { statements: text }) })
      else
        for await (const event of stream('ksqlQuery', { query: text, ...query }, signal)) {
          rows = [...rows, ...event.rows].slice(-MAX_ROWS)
          total += event.rows.length
          update({ result: { ...event, rows, total } })
        }
    } catch (failure) {
      update({ error: messageOf(failure) })
    }
    update({ isRunning: false })
  }
  return {
    outcome,
    start,
    stop,
    show: (responses: KsqlResponse[]) => setOutcome({ responses }),
  }
}

/** The newest row comes first, so that a running query shows its progress on the first page. */
function Rows({
  result: { columns: names, rows, total, isMasked, type },
}: {
  result: NonNullable<Outcome['result']>
}) {
  const columns = names.map((title, index): Column<KsqlRows['rows'][number]> => ({
    title,
    value: ({ cells }) => cells[index],
    cell: ({ cells, isTombstone }) =>
      cells[index] ?? <span className="muted">{isTombstone ? 'deleted' : 'NULL'}</span>,
  }))
  const isComplete = type === 'done'
  return (
    <>
      {isMasked && <Notice tone="note">Some fields are masked.</Notice>}
      {total > rows.length && (
        <Notice tone="warning">The page keeps the last {counted(MAX_ROWS, 'row')}.</Notice>
      )}
      <Table
        title={isComplete ? 'Result' : 'Rows, the newest first'}
        rows={isComplete ? rows : rows.toReversed()}
        columns={columns}
        empty="No rows."
      />
    </>
  )
}

function StatementResponse({
  response: { statement, messages, json },
  number,
}: {
  response: KsqlResponse
  number: number
}) {
  return (
    <Card title={`Result ${number}`}>
      <Code label={`Statement ${number}`} text={statement} />
      {messages.map((message) => (
        <Notice key={message} tone="note">
          {message}
        </Notice>
      ))}
      {json !== null && <Code label={`Response ${number}`} text={json} isJson />}
    </Card>
  )
}
