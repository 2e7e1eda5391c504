import type { KsqlQuery } from '../../data/api.ts'
import { call } from '../../data/requests.ts'
import { Action, QuickAction } from '../../components/action.tsx'
import { quoted } from '../../text/sql-script.ts'

/** `next` is the page that follows the end of the query. */
export function QueryActions({ query, next }: { query: KsqlQuery; next?: () => string }) {
  const { id, sinks, state, type } = query
  const send = (verb: string) => () => call('alterKsql', { statements: `${verb} ${quoted(id)};` })
  return (
    <>
      {type === 'PERSISTENT' &&
        (state === 'PAUSED' ? (
          <QuickAction label="Resume" done={`Resumed ${id}.`} run={send('RESUME')} />
        ) : (
          <QuickAction label="Pause" done={`Paused ${id}.`} run={send('PAUSE')} />
        ))}
      <Action
        label="Terminate"
        title={`Terminate ${id}`}
        loss={
          sinks.length > 0
            ? `${sinks.join(', ')} gets no more rows from this query, and its state is lost.`
            : 'Its client gets no more rows.'
        }
        done={`Terminated ${id}.`}
        next={next}
        run={send('TERMINATE')}
      />
    </>
  )
}
