import type { UseQueryResult } from '@tanstack/react-query'
import { useState } from 'react'
import type { ReactNode } from 'react'

import { words } from '../text/figures.ts'
import { Icon } from './icon.tsx'

export type Tone = 'good' | 'note' | 'warning' | 'critical'

export function Badge({ tone, children }: { tone?: Tone | undefined; children: ReactNode }) {
  return <span className={`badge ${tone ?? ''}`}>{children}</span>
}

const STATE_TONES: readonly (readonly [RegExp, Tone])[] = [
  [/^(running|stable|up|done|leader|allow)$/i, 'good'],
  [/^(failed|down|unreachable|unresponsive|isolated|dead|denied|deny|error)$/i, 'critical'],
  [/rebalance|reconciling|assign|restarting|restoring|paused|ready|warn|^started$/i, 'warning'],
]

/** The state of a broker, group, connector or task. */
export function State({ state }: { state: string }) {
  return (
    <Badge tone={STATE_TONES.find(([pattern]) => pattern.test(state))?.[1]}>{words(state)}</Badge>
  )
}

export function Notice({ tone, children }: { tone: Tone; children: ReactNode }) {
  return (
    <div className={`notice ${tone}`}>
      <Icon name={tone} />
      <div>{children}</div>
    </div>
  )
}

/** An error that screen readers announce. Shows nothing without a text. */
export function ErrorNotice({ text }: { text: string | null | undefined }) {
  if (!text) return null
  return (
    <div role="alert">
      <Notice tone="critical">{text}</Notice>
    </div>
  )
}

export function Loading() {
  return (
    <p className="empty loading" aria-busy>
      Loading…
    </p>
  )
}

/** Shows the response of a query. If a refresh fails, the last response stays below the error. */
export function Loaded<Data>({
  query,
  children,
}: {
  query: UseQueryResult<Data>
  children: (data: Data) => ReactNode
}) {
  // A query without data forgets its error during each new attempt.
  const [error, setError] = useState(query.error)
  if (!query.isFetching && error !== query.error) setError(query.error)
  if (query.data === undefined) return error ? <ErrorNotice text={error.message} /> : <Loading />
  return (
    <>
      <ErrorNotice text={error && `This view is out of date. ${error.message}`} />
      {children(query.data)}
    </>
  )
}
