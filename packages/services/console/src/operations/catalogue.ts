import type { Api, SessionApi, SetupApi } from '../api/api.ts'
import { aclOperations } from './acls.ts'
import { alertOperations } from './alerts.ts'
import { brokerOperations } from './brokers.ts'
import { connectOperations } from './connectors.ts'
import { groupOperations } from './groups.ts'
import { ksqlOperations } from './ksql.ts'
import { messageOperations } from './messages.ts'
import type { Operations } from './operation.ts'
import { overviewOperations } from './overview.ts'
import { reassignmentOperations } from './reassignments.ts'
import { schemaOperations } from './schemas.ts'
import { sqlOperations } from './sql.ts'
import { topicOperations } from './topics.ts'
import { transactionOperations } from './transactions.ts'
import { userOperations } from './users.ts'

export const operations: Operations<Exclude<keyof Api, keyof SessionApi | keyof SetupApi>> = {
  ...overviewOperations,
  ...brokerOperations,
  ...reassignmentOperations,
  ...topicOperations,
  ...messageOperations,
  ...sqlOperations,
  ...ksqlOperations,
  ...groupOperations,
  ...alertOperations,
  ...transactionOperations,
  ...schemaOperations,
  ...connectOperations,
  ...aclOperations,
  ...userOperations,
}
