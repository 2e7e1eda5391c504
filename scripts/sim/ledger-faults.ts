import type { PlantedFault } from './coordinator-faults.ts'

/** Faults after which a move to another cluster differs from what its command has reported. */
export const ledgerFaults: Readonly<Record<string, PlantedFault>> = {
  'commits-before-results': {
    what: 'a link copies the offsets of an application before its state and its output',
    file: 'services/link/src/commit-gate.ts',
    code: '!hasMetadata(group) ||',
    broken: 'true ||',
    scenario: 'ledger',
    seed: 8,
  },
  'short-ranges': {
    what: 'a failover names fewer offsets than a group gets again',
    file: 'services/link/src/positions.ts',
    code: 'Math.max(offset, start), end',
    broken: 'Math.max(offset, start) + 2, end',
    scenario: 'ledger',
    seed: 1,
  },
  'no-commit-metadata': {
    what: 'a link drops the metadata of commits',
    file: 'services/link/src/group-offsets.ts',
    code: 'offset, metadata: theirs.metadata }',
    broken: "offset, metadata: '' }",
    scenario: 'ledger',
    seed: 3,
  },
  'short-export': {
    what: 'an export leaves out a record',
    file: 'services/link/src/export.ts',
    code: 'yield { topic, partition, records }',
    broken: 'yield { topic, partition, records: records.slice(1) }',
    scenario: 'ledger',
    seed: 8,
  },
}
