import { listed } from '@samsa/stdx'
import { Link } from 'react-router'

import { pathTo } from '../../data/address.ts'
import type { Partition, Topic } from '../../data/api.ts'
import { Notice } from '../../components/status.tsx'
import { count } from '../../text/figures.ts'

/** A transaction that has been open for less time is ordinary. */
const NOTABLE_MS = 5000

export function isHeld({ stableOffset, endOffset }: Partition): boolean {
  return (stableOffset ?? 0) < (endOffset ?? 0)
}

/** Explains why a topic has more records than its list of messages. */
export function HeldPartitions({ topic }: { topic: Topic }) {
  const { name, openTransactions } = topic
  const notable = openTransactions.filter(({ sinceMs }) => Date.now() - sinceMs > NOTABLE_MS)
  if (notable.length === 0) return null
  const owners = new Set(
    notable.map((open) => open.transactionalId ?? `producer ${open.producerId}`),
  )
  const places = notable.map(
    ({ partition, startOffset }) => `partition ${partition} from offset ${count(startOffset)}`,
  )
  return (
    <Notice tone="warning">
      <div className="problem">
        <div>
          <strong>
            An open transaction of {listed([...owners])} holds back {listed(places)}.
          </strong>
          <p>Until it ends, the list and consumers with read_committed stop there.</p>
        </div>
        <Link className="button" to={`${pathTo('topics', name)}?uncommitted=on`}>
          Show uncommitted records
        </Link>
        <Link className="button" to="/transactions">
          Transactions
        </Link>
      </div>
    </Notice>
  )
}
