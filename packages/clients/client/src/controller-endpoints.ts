import { DescribeClusterRequest, DescribeClusterResponse, errors } from '@samsa/protocol'
import type { BrokerConnection } from './broker-connection.ts'
import { KafkaClientError } from './kafka-client-error.ts'
import type { NodeAddress } from './metadata-cache.ts'

const DESCRIBE_CLUSTER = { request: DescribeClusterRequest, response: DescribeClusterResponse }
const CONTROLLERS = 2

/** The controllers of the quorum, for an admin with `bootstrap.controllers` (KIP-919). */
export class ControllerEndpoints {
  nodes = new Map<number, NodeAddress>()
  #activeId = -1

  /** The id of the active controller. It is requested if it is not known. */
  async activeId(
    askAnyNode: (ask: (connection: BrokerConnection) => Promise<number>) => Promise<number>,
  ): Promise<number> {
    if (!this.nodes.has(this.#activeId))
      await askAnyNode(async (connection) => await this.refresh(connection))
    if (!this.nodes.has(this.#activeId)) throw new KafkaClientError(errors.NOT_CONTROLLER.code)
    return this.#activeId
  }

  /** Returns the id of the active controller, or -1. */
  async refresh(connection: BrokerConnection): Promise<number> {
    const response = await connection.call(DESCRIBE_CLUSTER, { endpointType: CONTROLLERS })
    if (response.errorCode !== 0)
      throw new KafkaClientError(response.errorCode, response.errorMessage)
    this.nodes = new Map(
      response.brokers.map(({ brokerId, host, port, rack }) => [brokerId, { host, port, rack }]),
    )
    this.#activeId = response.controllerId
    return this.#activeId
  }

  forget(): void {
    this.#activeId = -1
  }
}
