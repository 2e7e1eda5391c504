// The contract between the server and the page. This folder has only types and imports nothing from
// outside.
import type { BalanceApi } from './balance.ts'
import type { ClusterApi } from './cluster.ts'
import type { ConnectApi } from './connect.ts'
import type { DelaysApi } from './delays.ts'
import type { GroupsApi } from './groups.ts'
import type { KsqlApi } from './ksql.ts'
import type { MessagesApi } from './messages.ts'
import type { SchemasApi } from './schemas.ts'
import type { SecurityApi } from './security.ts'
import type { SessionApi } from './session.ts'
import type { SetupApi } from './setup.ts'
import type { SqlApi } from './sql.ts'
import type { StorageApi } from './storage.ts'
import type { TimelineApi } from './timeline.ts'
import type { TopicsApi } from './topics.ts'
import type { TrafficApi } from './traffic.ts'
import type { TransactionsApi } from './transactions.ts'
import type { TransferApi } from './transfer.ts'

export type * from './balance.ts'
export type * from './cluster.ts'
export type * from './connect.ts'
export type * from './delays.ts'
export type * from './groups.ts'
export type * from './ksql.ts'
export type * from './messages.ts'
export type * from './schemas.ts'
export type * from './security.ts'
export type * from './session.ts'
export type * from './setup.ts'
export type * from './sql.ts'
export type * from './storage.ts'
export type * from './timeline.ts'
export type * from './topics.ts'
export type * from './traffic.ts'
export type * from './transactions.ts'
export type * from './transfer.ts'

/**
 * An operation is `POST /api/NAME?cluster=CLUSTER` with its input as `application/json`. Without
 * `cluster` it goes to the first one. The response is its output as JSON, and `{}` for void. An
 * AsyncIterable has one JSON value per line and stops when the request is aborted. Times are
 * milliseconds since 1970. Null stands for a figure that is unknown, or that the user may not see.
 */
export interface Api
  extends
    SessionApi,
    ClusterApi,
    TimelineApi,
    TopicsApi,
    MessagesApi,
    GroupsApi,
    TransactionsApi,
    TrafficApi,
    StorageApi,
    DelaysApi,
    BalanceApi,
    TransferApi,
    SchemasApi,
    ConnectApi,
    SecurityApi,
    SqlApi,
    KsqlApi,
    SetupApi {}

export type Input<Name extends keyof Api> =
  Parameters<Api[Name]> extends [infer Given] ? Given : object
export type Output<Name extends keyof Api> = ReturnType<Api[Name]>

/**
 * The body of a response with a status from 400, and the last line of a stream that has failed. 401
 * asks for a login.
 */
export interface Failure {
  type: 'error'
  message: string
}
