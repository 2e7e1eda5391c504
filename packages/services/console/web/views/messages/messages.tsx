import { messageOf } from '@samsa/stdx'
import { useState } from 'react'
import { useSearchParams } from 'react-router'

import { useParameter } from '../../data/address.ts'
import { download } from '../../data/download.ts'
import type { Sent } from '../../data/requests.ts'
import { ErrorNotice } from '../../components/status.tsx'
import { Entries } from '../../text/entries.ts'
import { messagesAsCsv, messagesAsJsonLines } from '../../text/exports.ts'
import { ColumnChoice, useColumns } from './column-choice.tsx'
import { MessageDetail } from './message-detail.tsx'
import { MessageList } from './message-list.tsx'
import { SavedFilters } from './saved-filters.tsx'
import { SearchForm, parseSearch } from './search-form.tsx'
import { SearchErrors, SearchStatus } from './search-status.tsx'
import { useSearch } from './search.ts'
import { Export, Replay } from './transfer.tsx'

const WITHOUT_HITS = {
  searching: 'Searching…',
  live: 'No message yet. New ones appear here at once.',
  stopped: 'The search has stopped without a hit.',
  done: 'No message matches.',
}

const HELD = 'No committed message is shown. The others wait for an open transaction.'

/** `isHeld`: a partition has an open transaction. */
export function Messages({ topic, isHeld }: { topic: string; isHeld: boolean }) {
  const [address, setAddress] = useSearchParams()
  const [submissions, setSubmissions] = useState(0)
  const submit = (next: URLSearchParams): void => {
    setAddress(next, { replace: next.toString() === address.toString() })
    setSubmissions(submissions + 1)
  }
  const results = () => {
    try {
      const input = parseSearch(topic, new Entries(address))
      return <Results key={JSON.stringify([input, submissions])} input={input} isHeld={isHeld} />
    } catch (error) {
      return <ErrorNotice text={messageOf(error)} />
    }
  }
  return (
    <>
      <SearchForm address={address} onSearch={submit} />
      <SavedFilters topic={topic} address={address} onSearch={submit} />
      {results()}
    </>
  )
}

function Results({ input, isHeld }: { input: Sent<'search'>; isHeld: boolean }) {
  const { topic, keyFormat, valueFormat } = input
  const [search, state] = useSearch(input)
  const [, open] = useParameter('message')
  const columns = useColumns()
  const { messages, phase } = state
  const waits = isHeld && !input.uncommitted && phase !== 'searching'
  return (
    <>
      <SearchErrors state={state} />
      <div className="card">
        <div className="card-head">
          <SearchStatus search={search} state={state} />
          {messages.length > 0 && (
            <div className="row compact">
              <ColumnChoice messages={messages} />
              <Replay search={input} />
              <Export search={input} />
              <button onClick={() => download(`${topic}.jsonl`, messagesAsJsonLines(messages))}>
                Save JSON
              </button>
              <button onClick={() => download(`${topic}.csv`, messagesAsCsv(messages, columns))}>
                Save CSV
              </button>
            </div>
          )}
        </div>
        {messages.length === 0 ? (
          <p className="empty">{waits ? HELD : WITHOUT_HITS[phase]}</p>
        ) : (
          <MessageList
            messages={messages}
            columns={columns}
            arrived={state.arrived}
            onOpen={open}
          />
        )}
      </div>
      <MessageDetail topic={topic} keyFormat={keyFormat} valueFormat={valueFormat} />
    </>
  )
}
