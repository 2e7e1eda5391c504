import { Link } from 'react-router'

import { pathTo, useName } from '../../data/address.ts'
import type { KsqlQuery } from '../../data/api.ts'
import { useApi } from '../../data/queries.ts'
import { Code } from '../../components/code.tsx'
import { Card, Details, Page } from '../../components/page.tsx'
import { Loaded, Notice, State } from '../../components/status.tsx'
import { count, percent } from '../../text/figures.ts'
import { Diagrams, Processors } from '../streams/diagrams.tsx'
import { QueryActions } from './query-actions.tsx'

/** These are shown only if they have happened. */
const LEFT_OUT = {
  filtered: 'Filtered out',
  unmatched: 'Not joined',
  unreadable: 'Unreadable',
  nullKeys: 'Without a key',
  late: 'Too late',
  expressionErrors: 'Failed expressions',
}

export function QueryPage() {
  const id = useName()
  const response = useApi('ksqlQueries', { id })
  const query = response.data?.[0]
  return (
    <Page
      title={id}
      parent="sql/queries"
      summary={
        query && (
          <>
            <State state={query.state ?? 'unknown'} />
            {query.author !== null && `Runs with the rights of ${query.author}`}
          </>
        )
      }
      actions={query && <QueryActions query={query} next={() => '/sql/queries'} />}
    >
      <Loaded query={response}>{() => query && <Progress query={query} />}</Loaded>
    </Page>
  )
}

function Progress({ query }: { query: KsqlQuery }) {
  const { counts, deadLetterTopic, subtopologies } = query
  // The group has the rates, and with ksqlDB also the lag.
  const group = useApi(
    'group',
    { group: query.group ?? '' },
    { enabled: query.group !== null },
  ).data
  const known = (figure: number | undefined) => (figure === undefined ? undefined : count(figure))
  const leftOut = Object.entries(LEFT_OUT).map(([name, label]) => [
    label,
    known(counts[name] || undefined),
  ])
  return (
    <>
      <Details
        isLarge
        details={{
          Lag: count(query.lag ?? group?.lag),
          Restored: query.restored === null ? undefined : percent(query.restored),
          Rebuilt: query.rebuilt === null ? undefined : percent(query.rebuilt),
          Read: known(counts['processed']),
          Written: known(counts['produced']),
          ...Object.fromEntries(leftOut),
        }}
      />
      {query.errors.map((error, index) => (
        <Notice key={index} tone="critical">
          {error}
        </Notice>
      ))}
      {query.hints.map((hint) => (
        <Notice key={hint} tone="warning">
          {hint}
        </Notice>
      ))}
      <Card
        title="Statement"
        actions={
          <>
            {deadLetterTopic !== null && Boolean(counts['unreadable']) && (
              <Link className="button" to={pathTo('dead-letters', deadLetterTopic)}>
                Dead letters
              </Link>
            )}
            {group && query.group !== null && (
              <Link className="button" to={pathTo('groups', query.group)}>
                Lag and members
              </Link>
            )}
          </>
        }
      >
        <Code label="Statement" text={query.statement} />
      </Card>
      <Diagrams subtopologies={subtopologies} partitions={group?.partitions ?? query.partitions} />
      <Processors subtopologies={subtopologies} />
    </>
  )
}
