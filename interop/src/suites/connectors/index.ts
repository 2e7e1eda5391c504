import { mongodb } from './mongodb.ts'
import { opensearch } from './opensearch.ts'
import { s3 } from './s3.ts'

export const connectorSuites = [s3, opensearch, mongodb]
