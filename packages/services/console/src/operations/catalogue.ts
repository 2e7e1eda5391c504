import type { Api, SessionApi, SetupApi } from '../api/api.ts'
import { aclOperations } from './acls.ts'
import { alertOperations } from './alerts.ts'
import { balanceOperations } from './balance.ts'
import { brokerOperations } from './brokers.ts'
import { connectOperations } from './connectors.ts'
import { delayOperations } from './delays.ts'
import { groupOperations } from './groups.ts'
import { ksqlOperations } from './ksql.ts'
import { messageOperations } from './messages.ts'
import type { Operations } from './operation.ts'
import { overviewOperations } from './overview.ts'
import { reassignmentOperations } from './reassignments.ts'
import { schemaOperations } from './schemas.ts'
import { sqlOperations } from './sql.ts'
import { storageOperations } from './storage.ts'
import { timelineOperations } from './timeline.ts'
import { topicOperations } from './topics.ts'
import { trafficOperations } from './traffic.ts'
import { transactionOperations } from './transactions.ts'
import { transferOperations } from './transfer.ts'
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
  ...timelineOperations,
  ...transactionOperations,
  ...trafficOperations,
  ...storageOperations,
  ...delayOperations,
  ...balanceOperations,
  ...transferOperations,
  ...schemaOperations,
  ...connectOperations,
  ...aclOperations,
  ...userOperations,
}
