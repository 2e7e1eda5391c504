import type { Suite } from '../../harness/suite.ts'
import { backfillSuites } from './backfill.ts'
import { historySuites } from './binlog-histories.ts'
import { binlogSuites } from './binlog.ts'
import { conditionsSuite } from './conditions.ts'
import { coverageSuites } from './coverage.ts'
import { differentialSuites } from './differential/index.ts'
import { eventSuites } from './events.ts'
import { failoverSuites } from './failover.ts'
import { guide } from './guide.ts'
import { migrationSuites } from './migrations.ts'
import { mongoElection, mongoShards } from './mongodb/clusters.ts'
import { mongoEvents } from './mongodb/events.ts'
import { mongoMigrations } from './mongodb/migrations.ts'
import { mongoFailover } from './mongodb/failover.ts'
import { mongoRandom } from './mongodb/random.ts'
import { mongoRecovery, mongoSecurity, mongoTakeover } from './mongodb/recovery.ts'
import { mongoSurprises } from './mongodb/surprises.ts'
import { pipeline } from './pipeline.ts'
import { postgresFailoverSuites } from './postgres-failover.ts'
import { readers } from './readers.ts'
import { recoverySuites } from './recovery.ts'
import { shortCapture } from './short.ts'
import { slots } from './slots.ts'
import { sqlTables } from './sql-tables.ts'
import { valueSuites } from './values.ts'

export const cdcSuites: readonly Suite[] = [
  ...eventSuites,
  ...recoverySuites,
  ...failoverSuites,
  ...postgresFailoverSuites,
  ...historySuites,
  ...binlogSuites,
  ...valueSuites,
  ...coverageSuites,
  ...backfillSuites,
  ...migrationSuites,
  shortCapture,
  ...differentialSuites,
  mongoEvents,
  mongoRecovery,
  mongoTakeover,
  mongoSecurity,
  mongoElection,
  mongoFailover,
  mongoRandom,
  mongoShards,
  mongoSurprises,
  mongoMigrations,
  conditionsSuite,
  slots,
  readers,
  sqlTables,
  pipeline,
  guide,
]
