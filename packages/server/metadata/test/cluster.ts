import * as protocol from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { ScriptedController, uuidOf } from '../src/testing/scripted-controller.ts'
import { filled } from './messages.ts'

export const context = { nowMs: 0, apiVersion: 3 }
export const features = [
  { name: 'metadata.version', minSupportedVersion: 33, maxSupportedVersion: 33 },
  { name: 'kraft.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: 'eligible.leader.replicas.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
]

/** A controller with the requests of brokers and administrators. */
export class Cluster extends ScriptedController {
  epochOf(brokerId: number): number {
    return this.controller.image.cluster.brokers.get(brokerId)?.epoch ?? -1
  }

  partitionOf(topic: string) {
    return this.controller.image.topics.byName.get(topic)?.partitions[0]
  }

  register(brokerId: number, more: Input<typeof protocol.BrokerRegistrationRequest> = {}) {
    const request = {
      brokerId,
      clusterId: 'cluster',
      incarnationId: uuidOf(this.log.length),
      features,
      logDirs: [uuidOf(1000 + brokerId)],
      ...more,
    }
    return this.apply(
      this.controller.registerBroker(context, filled(protocol.BrokerRegistrationRequest, request)),
    ).errorCode
  }

  heartbeat(brokerId: number, more: Input<typeof protocol.BrokerHeartbeatRequest> = {}, nowMs = 0) {
    const request = {
      brokerId,
      brokerEpoch: this.epochOf(brokerId),
      currentMetadataOffset: this.log.length - 1,
      ...more,
    }
    return this.apply(
      this.controller.brokerHeartbeat(
        { ...context, nowMs },
        filled(protocol.BrokerHeartbeatRequest, request),
      ),
    )
  }

  create(name: string, ...replicas: number[][]) {
    const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
    const request = filled(protocol.CreateTopicsRequest, {
      topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments }],
    })
    return this.apply(this.controller.createTopics(context, request)).topics?.[0]?.errorCode
  }

  delete(topics: { name?: string; topicId?: string }[], apiVersion = 6) {
    const result = this.controller.deleteTopics(
      { nowMs: 0, apiVersion },
      filled(protocol.DeleteTopicsRequest, { topics }),
    )
    return this.apply(result).responses?.map(({ errorCode }) => errorCode)
  }

  failOver(): void {
    this.controller.activate(this.controller.image, this.log.length, 0)
  }
}
