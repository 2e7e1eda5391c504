import { messageOf } from '@samsa/stdx'
import { useEffect, useMemo, useState } from 'react'
import type { KeyboardEvent } from 'react'

import { useParameter } from '../data/address.ts'
import type { SqlResult } from '../data/api.ts'
import { ONCE, useApi } from '../data/queries.ts'
import { stream } from '../data/requests.ts'
import { CodeEditor } from '../components/code-editor.tsx'
import type { Column } from '../components/columns.tsx'
import { Page } from '../components/page.tsx'
import { ErrorNotice, Notice } from '../components/status.tsx'
import { Table } from '../components/table.tsx'
import { count, counted } from '../text/figures.ts'

const NUMBER_TYPE = /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(\d+,\d+\))$/
const HINT =
  'Each topic is a table, with its fields and _key, _partition, _offset, _timestamp and _headers. Ctrl+Enter runs the query.'

/** A link only fills in the query. It does not run it. */
export function SqlPage() {
  const [linked, setLinked] = useParameter('query')
  const [text, setText] = useState(linked || 'show tables')
  const topics = useApi('topics', {}, ONCE).data
  const tables = useMemo(() => topics?.map(({ name }) => name), [topics])
  const [running, setRunning] = useState<string>()
  const [{ result, error }, setOutcome] = useState<{ result?: SqlResult; error?: string }>({})
  useEffect(() => {
    if (running === undefined) return
    const controller = new AbortController()
    const read = async (): Promise<void> => {
      for await (const event of stream('sql', { query: running }, controller.signal))
        if (event.type === 'done') setOutcome({ result: event })
    }
    void read()
      .catch(
        (failure: unknown) =>
          controller.signal.aborted || setOutcome({ error: messageOf(failure) }),
      )
      .then(() => controller.signal.aborted || setRunning(undefined))
    return () => controller.abort()
  }, [running])
  const run = (): void => {
    if (text.trim() === '' || running !== undefined) return
    setLinked(text)
    setOutcome({})
    setRunning(text)
  }
  const runOnEnter = (event: KeyboardEvent): void => {
    const isRunShortcut = event.key === 'Enter' && (event.ctrlKey || event.metaKey)
    if (isRunShortcut) run()
  }
  return (
    <Page title="SQL">
      <div className="card card-body stack">
        <CodeEditor
          language="sql"
          tables={tables}
          label="Query"
          hint={HINT}
          rows={6}
          value={text}
          onChange={(event) => setText(event.target.value)}
          onKeyDown={runOnEnter}
        />
        <div className="row">
          <button
            className="primary"
            onClick={running === undefined ? run : () => setRunning(undefined)}
          >
            {running === undefined ? 'Run' : 'Stop'}
          </button>
          <span className="muted" role="status">
            {running !== undefined && 'Running…'}
            {result &&
              `${counted(result.rows.length, 'row')} from ${counted(result.recordsRead, 'record')} in ${count(result.elapsedMs)} ms`}
          </span>
        </div>
        <ErrorNotice text={error} />
      </div>
      {result && <Result result={result} />}
    </Page>
  )
}

function Result({ result }: { result: SqlResult }) {
  const notes = result.isTruncated
    ? [...result.warnings, 'The result has more rows. The command samsa sql prints all of them.']
    : result.warnings
  const columns = result.columns.map(({ name, type }, index): Column<SqlResult['rows'][number]> => {
    const cell = (row: SqlResult['rows'][number]) =>
      row[index] ?? <span className="muted">NULL</span>
    if (!NUMBER_TYPE.test(type)) return { title: name, value: (row) => row[index], cell }
    return { title: name, value: (row) => exactNumber(row[index]), cell, kind: 'figure' }
  })
  return (
    <>
      {notes.map((note) => (
        <Notice key={note} tone="warning">
          {note}
        </Notice>
      ))}
      <Table title="Result" rows={result.rows} columns={columns} empty="No rows." />
    </>
  )
}

/** A number sorts better than its text, but must not lose digits in the CSV file. */
function exactNumber(text: string | null | undefined): number | string | null | undefined {
  return text && text.length <= 15 && Number.isFinite(Number(text)) ? Number(text) : text
}
