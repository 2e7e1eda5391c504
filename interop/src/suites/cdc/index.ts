import type { Suite } from '../../harness/suite.ts'
import { eventSuites } from './events.ts'

export const cdcSuites: readonly Suite[] = [...eventSuites]
