import type { Suite } from '../../harness/suite.ts'
import { silentHost } from './silent-host.ts'

export const incidentSuites: readonly Suite[] = [
  // Names and addresses
  silentHost,
]
