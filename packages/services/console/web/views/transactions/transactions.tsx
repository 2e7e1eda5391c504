import { partitionName } from '@samsa/stdx'
import { Link } from 'react-router'

import { messagePath } from '../../data/address.ts'
import type { OpenTransaction } from '../../data/api.ts'
import { useApi } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { Page } from '../../components/page.tsx'
import { Badge, Loaded } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { count, time } from '../../text/figures.ts'

export function TransactionsPage() {
  return (
    <Page
      title="Transactions"
      summary="Consumers with read_committed stop at the first record of an open transaction."
    >
      <Loaded query={useApi('transactions', {})}>
        {({ open, producers }) => (
          <>
            <OpenTransactions open={open} />
            <Table
              title="Transactional producers"
              rows={producers}
              empty="No producer has a transactional id, or none that you may see."
              columns={(column) => [
                column.prose('Transactional id', (row) => row.transactionalId),
                column.state('State', (row) => row.state),
                column.text('Producer id', (row) => row.producerId),
                column.text('Coordinator', (row) => row.coordinatorId),
              ]}
            />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function OpenTransactions({ open }: { open: OpenTransaction[] }) {
  return (
    <Table
      title="Open transactions"
      rows={open}
      rowKey={(row) => `${partitionName(row)} ${row.startOffset}`}
      empty="No transaction is open in the topics that you may read."
      columns={(column) => [
        {
          title: 'Transactional id',
          kind: 'prose',
          value: (row) => row.transactionalId,
          cell: (row) => row.transactionalId ?? <Badge tone="critical">Hanging or hidden</Badge>,
        },
        column.text('Producer id', (row) => row.producerId),
        column.link('Topic', 'topics', (row) => row.topic),
        column.text('Partition', (row) => row.partition),
        {
          title: 'First record',
          value: (row) => row.startOffset,
          cell: (row) => (
            <Link to={messagePath({ ...row, offset: row.startOffset })}>
              Offset {count(row.startOffset)}
            </Link>
          ),
        },
        column.figure('Open since', (row) => row.sinceMs, time),
        column.figure('Times out', (row) => row.expiresAtMs, time),
        column.actions((row) => <Abort transaction={row} />),
      ]}
    />
  )
}

function Abort({ transaction }: { transaction: OpenTransaction }) {
  const { topic, partition, startOffset, transactionalId } = transaction
  const place = partitionName(transaction)
  return (
    <Action
      label="Abort"
      title={`Abort the transaction in ${place}`}
      loss={
        transactionalId === null
          ? `Its records in ${place} are lost to consumers with read_committed. If its other partitions have committed it, it is then incomplete.`
          : `Its records in all partitions are lost to consumers with read_committed. The producer ${transactionalId} is fenced, and must start again.`
      }
      confirmation={transactionalId ?? place}
      done="Aborted the transaction."
      run={() => call('abortTransaction', { topic, partition, startOffset })}
    />
  )
}
