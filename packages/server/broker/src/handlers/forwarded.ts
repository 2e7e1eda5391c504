import type { MessageSchema } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import type { ApiHandler } from '../requests/api-handler.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { ControllerApi } from '../controller/controller-channel.ts'
import {
  alterClientQuotasApi,
  alterPartitionReassignmentsApi,
  alterUserScramCredentialsApi,
  createAclsApi,
  createPartitionsApi,
  createTopicsApi,
  deleteAclsApi,
  deleteTopicsApi,
  electLeadersApi,
  listPartitionReassignmentsApi,
  unregisterBrokerApi,
  unregisterControllerApi,
  updateFeaturesApi,
} from '../controller/apis/controller-decisions.ts'
import {
  createDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '../controller/apis/delegation-token-apis.ts'
import {
  addRaftVoterApi,
  describeQuorumApi,
  removeRaftVoterApi,
} from '../controller/apis/quorum-apis.ts'
import { buildCaller } from '../controller/controller-caller.ts'

/** A handler that forwards the request of a client unchanged to the active controller (KIP-590). */
function forwarded<Request extends MessageSchema, Response extends MessageSchema>(
  api: ControllerApi<Request, Response>,
): ApiHandler<BrokerContext> {
  return brokerHandler(api, {
    // The controller checks the permissions.
    needs: [],
    unreadable: api.unreadable,
    handle(context, body, call) {
      const rejection = api.rejection?.(buildCaller(call), body)
      if (rejection !== undefined) return rejection
      context.controller.send(api, buildCaller(call), body, (response) => {
        if (response === undefined) call.close('no controller could be reached')
        else context.turn.run(() => call.reply(response))
      })
      return LATER
    },
  })
}

export const forwardedHandlers: readonly ApiHandler<BrokerContext>[] = [
  forwarded(createTopicsApi),
  forwarded(deleteTopicsApi),
  forwarded(createAclsApi),
  forwarded(deleteAclsApi),
  forwarded(createPartitionsApi),
  forwarded(createDelegationTokenApi),
  forwarded(renewDelegationTokenApi),
  forwarded(expireDelegationTokenApi),
  forwarded(electLeadersApi),
  forwarded(alterPartitionReassignmentsApi),
  forwarded(listPartitionReassignmentsApi),
  forwarded(alterClientQuotasApi),
  forwarded(alterUserScramCredentialsApi),
  forwarded(describeQuorumApi),
  forwarded(updateFeaturesApi),
  forwarded(unregisterBrokerApi),
  forwarded(unregisterControllerApi),
  forwarded(addRaftVoterApi),
  forwarded(removeRaftVoterApi),
]
