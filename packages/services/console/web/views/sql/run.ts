import { chooseEngine, splitScript } from '@samsa/sql-client/engines'
import type { Engine } from '@samsa/sql-client/engines'
import { messageOf } from '@samsa/stdx'
import { useEffect, useRef, useState } from 'react'

import type { KsqlResponse, KsqlRows, SqlResult } from '../../data/api.ts'
import { call, stream } from '../../data/requests.ts'
import { describeScript } from '../../text/sql-script.ts'

export const MAX_ROWS = 1000

export interface Outcome {
  /** The text that was run. */
  script?: string
  engine?: Engine
  isRunning?: boolean
  /** Of DuckDB. */
  result?: SqlResult
  /** Of a pull or push query. `total` also counts the rows that are no longer kept. */
  live?: KsqlRows & { total: number }
  responses?: KsqlResponse[]
  error?: string
}

export interface Request {
  script: string
  engine: Engine | 'automatic'
  fromStart: boolean
}

/** The rule of `samsa sql`. DuckDB still answers if the SQL server does not. */
async function engineFor({ script, engine }: Request): Promise<Engine> {
  if (engine !== 'automatic') return engine
  const [statement, another] = splitScript(script)
  if (statement === undefined || another !== undefined) return 'streaming'
  return await chooseEngine(statement.text, {
    sources: () => call('ksqlSources', {}).catch(() => []),
    topics: async () => (await call('topics', {})).map(({ name }) => name),
  })
}

async function* outcomesOf(request: Request, signal: AbortSignal): AsyncGenerator<Outcome> {
  const { script, fromStart } = request
  const engine = await engineFor(request)
  yield { engine }
  if (engine === 'duckdb') {
    for await (const event of stream('sql', { query: script }, signal))
      if (event.type === 'done') yield { result: event }
  } else if (describeScript(script).kind === 'query') {
    let [rows, total]: [KsqlRows['rows'], number] = [[], 0]
    for await (const event of stream('ksqlQuery', { query: script, fromStart }, signal)) {
      rows = [...rows, ...event.rows].slice(-MAX_ROWS)
      total += event.rows.length
      yield { live: { ...event, rows, total } }
    }
  } else yield { responses: await call('ksqlInspect', { statements: script }) }
}

/** Runs one script at a time, and stops it when the view is left. */
export function useRun() {
  const [outcome, setOutcome] = useState<Outcome>({})
  const running = useRef<AbortController>(undefined)
  useEffect(() => () => running.current?.abort(), [])

  /** For a script that only reads. */
  async function start(request: Request): Promise<void> {
    running.current?.abort()
    const { signal } = (running.current = new AbortController())
    const update = (change: Outcome): void =>
      void (signal.aborted || setOutcome((last) => ({ ...last, ...change })))
    setOutcome({ script: request.script, isRunning: true })
    try {
      for await (const change of outcomesOf(request, signal)) update(change)
    } catch (failure) {
      update({ error: messageOf(failure) })
    }
    update({ isRunning: false })
  }

  function stop(): void {
    running.current?.abort()
    setOutcome((last) => ({ ...last, isRunning: false }))
  }

  /** For a script with changes. It rejects if one fails. */
  async function execute(script: string, fromStart: boolean | undefined): Promise<void> {
    try {
      setOutcome({ responses: await call('alterKsql', { statements: script, fromStart }) })
    } catch (failure) {
      setOutcome({ script, error: messageOf(failure) })
      throw failure
    }
  }

  return { outcome, start, stop, execute }
}
