import type { TieredPartition } from '../../data/api.ts'
import { SELDOM, useApi } from '../../data/queries.ts'
import { Details } from '../../components/page.tsx'
import { Loaded } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { bytes, count, sumIfKnown } from '../../text/figures.ts'

const between = (from: number | null, to: number | null): number | null =>
  from === null || to === null ? null : Math.max(0, to - from)
const onlyRemote = (row: TieredPartition) => between(row.startOffset, row.localStartOffset)
const inBoth = (row: TieredPartition) => between(row.localStartOffset, row.tieredEndOffset)
const onlyLocal = (row: TieredPartition) => between(row.tieredEndOffset, row.endOffset)

export function Tiers() {
  return (
    <Loaded query={useApi('tiers', {}, SELDOM)}>
      {(partitions) => (
        <>
          {partitions.length > 0 && (
            <Details
              isLarge
              details={{
                'Offsets only remote': count(sumIfKnown(partitions.map(onlyRemote))),
                'In both tiers': count(sumIfKnown(partitions.map(inBoth))),
                'Not uploaded yet': count(sumIfKnown(partitions.map(onlyLocal))),
                'Local size': bytes(sumIfKnown(partitions.map(({ localBytes }) => localBytes))),
              }}
            />
          )}
          <Table
            isMain
            title="Tiered partitions"
            rows={partitions}
            empty={
              <>
                No topic has <code>remote.storage.enable=true</code>, or none whose settings you may
                see.
              </>
            }
            columns={(column) => [
              column.link('Topic', 'topics', (row) => row.topic),
              column.text('Partition', (row) => row.partition),
              column.figure('Start offset', (row) => row.startOffset),
              column.figure('Only remote', onlyRemote),
              column.figure('In both tiers', inBoth),
              column.figure('Not uploaded yet', onlyLocal),
              column.figure('End offset', (row) => row.endOffset),
              column.figure('Local size', (row) => row.localBytes, bytes),
            ]}
          />
        </>
      )}
    </Loaded>
  )
}
