import { apis, errors } from '@samsa/protocol'
import type {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
  Input,
  KafkaError,
} from '@samsa/protocol'
import { cluster, eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { OFFSETS_TOPIC } from '../coordinators/group/group-coordinator.ts'
import { TRANSACTIONS_TOPIC } from '../coordinators/transaction/transaction-coordinator.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import type { NodeAddress } from '../base/metadata-view.ts'
import { SHARE_STATE_TOPIC } from '../coordinators/share/share-coordinator.ts'
import type { RequestError } from '../base/request-error.ts'

const GROUP = 0
const TRANSACTION = 1
const SHARE = 2

const BATCH_VERSION = 4
const SHARE_VERSION = 6
/** Group id, topic id and partition (KIP-932). */
const SHARE_KEY = /^.+:[\w-]{22}:-?\d+$/
const NO_NODE = { nodeId: -1, host: '', port: -1 }

/**
 * 1 key type, throttle time, message · 2 throttled after responding · 3 flexible · 4 several keys
 * (KIP-699) · 5 transactions (KIP-890) · 6 share groups
 */
export const findCoordinator = brokerHandler(apis.FindCoordinator, {
  needs: [
    eachOf('Group', 'Describe'),
    eachOf('TransactionalId', 'Describe'),
    cluster('ClusterAction', {
      when: ({ keyType }, version) => keyType === SHARE && version >= SHARE_VERSION,
    }),
  ],
  errorResponse,
  handle(context, request, call) {
    const { keyType } = request
    if (keyType !== GROUP && keyType !== TRANSACTION && keyType !== SHARE) {
      const { code: errorCode, message: errorMessage } = errors.INVALID_REQUEST
      return errorResponse(request, { errorCode, errorMessage }, call.apiVersion)
    }
    if (call.apiVersion >= BATCH_VERSION)
      return respondInTurns(context, call, findCoordinators(context, call, request))
    const found = locateCoordinator(context, call, keyType, request.key)
    if (isError(found)) return { errorCode: found.code, errorMessage: found.message, ...NO_NODE }
    // As in Kafka, the message is `NONE` if there is no error.
    return { errorMessage: 'NONE', ...findNode(found) }
  },
})

function* findCoordinators(
  context: BrokerContext,
  call: Call<typeof FindCoordinatorResponse>,
  { keyType, coordinatorKeys }: FindCoordinatorRequest,
): Generator<void, Input<typeof FindCoordinatorResponse>> {
  const coordinators = []
  for (const key of coordinatorKeys) {
    const found = locateCoordinator(context, call, keyType, key)
    coordinators.push(
      isError(found) ? { key, errorCode: found.code, ...NO_NODE } : { key, ...findNode(found) },
    )
    yield
  }
  return { coordinators }
}

function errorResponse(
  request: FindCoordinatorRequest,
  error: RequestError,
  apiVersion: number,
): Input<typeof FindCoordinatorResponse> {
  const failed = { ...error, ...NO_NODE }
  return apiVersion < BATCH_VERSION
    ? failed
    : { coordinators: request.coordinatorKeys.map((key) => ({ ...failed, key })) }
}

function locateCoordinator(
  context: BrokerContext,
  call: Call<typeof FindCoordinatorResponse>,
  keyType: number,
  key: string,
): NodeAddress | KafkaError {
  const { access, apiVersion } = call
  if (keyType === GROUP && !access.allows('Describe', 'Group', key))
    return errors.GROUP_AUTHORIZATION_FAILED
  if (keyType === TRANSACTION && !access.allows('Describe', 'TransactionalId', key))
    return errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  const isBadShareKey = keyType === SHARE && (apiVersion < SHARE_VERSION || !SHARE_KEY.test(key))
  if (isBadShareKey) return errors.INVALID_REQUEST
  const name =
    keyType === GROUP
      ? OFFSETS_TOPIC
      : keyType === TRANSACTION
        ? TRANSACTIONS_TOPIC
        : SHARE_STATE_TOPIC
  const topic = context.metadata.topic(name)
  if (topic === undefined) {
    context.autoTopicCreation.create([name])
    return errors.COORDINATOR_NOT_AVAILABLE
  }
  const coordinator =
    keyType === GROUP
      ? context.groups
      : keyType === TRANSACTION
        ? context.transactions
        : context.shares.coordinator
  const partition = coordinator.partitionOf(key)
  const leader = topic.partitions[partition]?.leader ?? -1
  return context.metadata.address(leader, call.listenerName) ?? errors.COORDINATOR_NOT_AVAILABLE
}

function isError(found: NodeAddress | KafkaError): found is KafkaError {
  return 'code' in found
}

function findNode({ id, host, port }: NodeAddress): { nodeId: number; host: string; port: number } {
  return { nodeId: id, host, port }
}
