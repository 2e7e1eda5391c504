import { packageFolders } from '../workspace.ts'

/** These decide nothing about a user's data or access. */
const EXEMPT = ['connect-datagen', 'sim', 'terminal', 'testing']

/**
 * The packages that get every fault each night, with their number of parts. A part has about 400
 * faults.
 */
export const CORES: Readonly<Record<string, number>> = {
  log: 8,
  raft: 2,
  group: 5,
  txn: 1,
  metadata: 4,
}

/** The folders of all other packages, which get a sample. So a new package is covered. */
export const sampledPackages = [...packageFolders]
  .filter(([name]) => !EXEMPT.includes(name) && !Object.hasOwn(CORES, name))
  .map(([, folder]) => folder)
