import { CLUSTER_NAME } from '@samsa/auth'
import { machinesOf } from '@samsa/metadata'
import { DESCRIBE_CLUSTER_WITH_DETAILS } from '@samsa/protocol'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { readEventPage } from '../timeline/event-page.ts'
import { clusterOperations } from '../security/authorization/authorized-operations.ts'
import { brokerHandler } from './broker-context.ts'
import { addressOn } from '../base/metadata-view.ts'
import { BROKER_ENDPOINT, endpointTypeProblem } from './endpoint-type.ts'

/**
 * 1 endpoint type (KIP-919) · 2 fenced brokers (KIP-1073). Tagged fields of Samsa's own ask for the
 * machines of the brokers, and for the events of the timeline.
 */
export const describeCluster = brokerHandler(DESCRIBE_CLUSTER_WITH_DETAILS, {
  needs: [],
  handle(context, request, call) {
    const problem = endpointTypeProblem(request.endpointType, BROKER_ENDPOINT, call.apiVersion)
    if (problem !== undefined) return problem
    const brokers: {
      brokerId: number
      host: string
      port: number
      rack: string | null
      isFenced: boolean
    }[] = []
    for (const [, broker] of context.metadata.image.cluster.brokers) {
      if (broker.fenced && !request.includeFencedBrokers) continue
      const address = addressOn(broker, call.listenerName)
      if (address === undefined) continue
      brokers.push({
        brokerId: broker.id,
        host: address.host,
        port: address.port,
        rack: broker.rack,
        isFenced: broker.fenced,
      })
    }
    const alive = brokers.filter((broker) => !broker.isFenced)
    // Machines may be named by the hosts of other listeners, which not every client may know.
    const hasMachines =
      request.includeMachines && call.access.allows('Describe', 'Cluster', CLUSTER_NAME)
    const machines = hasMachines ? [...machinesOf(context.metadata.image)] : []
    const response = {
      machines: machines.map(([brokerId, machine]) => ({ brokerId, machine })),
      clusterId: context.clusterId,
      controllerId: alive[context.world.random.below(Math.max(1, alive.length))]?.brokerId ?? -1,
      clusterAuthorizedOperations: clusterOperations(
        call.access,
        request.includeClusterAuthorizedOperations,
      ),
      brokers,
      endpointType: BROKER_ENDPOINT,
    }
    const [query] = request.eventQueries
    if (query === undefined) return response
    const withEvents = function* () {
      return {
        ...response,
        eventPages: [yield* readEventPage(context.journal, query, call.access)],
      }
    }
    return respondInTurns(context, call, withEvents())
  },
})
