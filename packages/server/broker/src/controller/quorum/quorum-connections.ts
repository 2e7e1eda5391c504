import { apis } from '@samsa/protocol'
import type { ApiMessages } from '@samsa/protocol'
import type { OutgoingRequest, Peer, QuorumResponse } from '@samsa/raft'
import type { RpcError } from '@samsa/wire'
import { NodeConnections } from '../../network/node-connections.ts'
import type { NodeLink } from '../../network/node-connections.ts'

/** `isRejected`: nothing listens at the address. */
type OnResponse = (response: QuorumResponse | undefined, isRejected: boolean) => void

/**
 * Sends the requests of the metadata log's replica to other replicas (Kafka's KafkaNetworkChannel).
 */
export class QuorumConnections {
  readonly #connections: NodeConnections

  constructor(link: NodeLink, nodeId: number, requestTimeoutMs: number) {
    this.#connections = new NodeConnections({
      link,
      clientId: `raft-client-${nodeId}`,
      requestTimeoutMs,
    })
  }

  /** `onResponse` is called once, with undefined if there is no response. */
  send(to: Peer, sent: OutgoingRequest, onResponse: OnResponse): void {
    const api: ApiMessages = apis[sent.api]
    this.#connections.send(to, api, sent.body, (body, error) => {
      // TypeScript does not see that the body is the response of this very API.
      const response = body && ({ api: sent.api, body } as QuorumResponse)
      onResponse(response, isRejected(error))
    })
  }

  close(): void {
    this.#connections.close()
  }
}

function isRejected(error: RpcError | undefined): boolean {
  return error?.reason === 'connect' && error.code === 'ECONNREFUSED'
}
