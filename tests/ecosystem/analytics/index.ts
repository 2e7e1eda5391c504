import { exampleJobs } from './example-jobs.ts'
import { analyticsGuide } from './guide.ts'
import { icebergApache } from './iceberg-apache.ts'
import { icebergChanges } from './iceberg-changes.ts'
import { icebergEngines } from './iceberg-engines.ts'
import { icebergExport } from './iceberg-export.ts'
import { druid } from './recipes/druid.ts'
import { nifi } from './recipes/nifi.ts'
import { pinot } from './recipes/pinot.ts'
import { sql } from './sql.ts'

export const analyticsSuites = [
  sql,
  analyticsGuide,
  icebergExport,
  icebergChanges,
  icebergApache,
  icebergEngines,
  ...exampleJobs,
  druid,
  pinot,
  nifi,
]
