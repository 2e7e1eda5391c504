import { apis, errorByCode } from '@samsa/protocol'
import type { Input, ListOffsetsResponse, Message, MessageSchema } from '@samsa/protocol'
import type { RpcApi } from '@samsa/wire'
import { addressOn } from '../../base/metadata-view.ts'
import { NodeConnections } from '../../network/node-connections.ts'
import type { TieredDependencies } from './tiered-dependencies.ts'

/** The special timestamps of ListOffsets. */
export const POINTS = {
  latest: -1,
  earliest: -2,
  earliestLocal: -4,
  earliestPendingUpload: -6,
} as const

export interface AskedPartition {
  readonly partitionIndex: number
  readonly currentLeaderEpoch: number
}

/**
 * Requests to brokers, including this one, as promises. A broker responds to the requests of a
 * connection in order, so each purpose has its own.
 */
export class BrokerCalls {
  readonly #dependencies: TieredDependencies
  readonly #listenerName: string
  readonly #connections: NodeConnections

  constructor(dependencies: TieredDependencies, listenerName: string, clientId: string) {
    const requestTimeoutMs = dependencies.config.static.get('request.timeout.ms')
    this.#dependencies = dependencies
    this.#listenerName = listenerName
    this.#connections = new NodeConnections({
      link: dependencies.sasl.link(listenerName),
      clientId,
      requestTimeoutMs,
    })
  }

  send<Request extends MessageSchema, Response extends MessageSchema>(
    brokerId: number,
    api: RpcApi<Request, Response>,
    body: Input<Request>,
  ): Promise<Message<Response>> {
    const broker = this.#dependencies.metadata.broker(brokerId)
    const address = broker && addressOn(broker, this.#listenerName)
    if (address === undefined)
      return Promise.reject(new Error(`the leader (${brokerId}) cannot be reached`))
    return new Promise((resolve, reject) =>
      this.#connections.send(address, api, body, (response, error) =>
        response === undefined ? reject(error) : resolve(response),
      ),
    )
  }

  /**
   * Returns an offset or an error code for each partition. `replicaId` is -1 to ask as a consumer.
   */
  async listOffsets(
    brokerId: number,
    replicaId: number,
    name: string,
    partitions: readonly AskedPartition[],
    timestamp: number,
  ): Promise<ListOffsetsResponse['topics'][number]['partitions']> {
    const topics = [
      { name, partitions: partitions.map((partition) => ({ ...partition, timestamp })) },
    ]
    const response = await this.send(brokerId, apis.ListOffsets, { replicaId, topics })
    return response.topics[0]?.partitions ?? []
  }

  close(): void {
    this.#connections.close()
  }
}

/** Returns the response for a partition, or throws its error. */
export function accepted<Result extends { readonly errorCode: number }>(
  response: Result | undefined,
  action: string,
): Result {
  if (response?.errorCode === 0) return response
  throw new Error(`${action}: ${errorByCode(response?.errorCode ?? -1).name}`)
}
