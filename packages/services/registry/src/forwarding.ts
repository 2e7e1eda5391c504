import type { IncomingMessage } from 'node:http'
import type { Cluster } from '@samsa/client'
import { Assertions, exchange } from '@samsa/http'
import type { Asserted, Identity, Reply } from '@samsa/http'
import type { Connection } from '@samsa/ports'
import { errors } from './errors.ts'
import { urlOf } from './options.ts'
import type { NodeAddress, RegistryOptions, RegistrySettings } from './options.ts'
import type { Grant, Permissions } from './rest/call.ts'
import { MEDIA_TYPE } from './rest/messages.ts'
import { ALL_FIELDS_HEADER } from './rest/old-clients.ts'
import { topicSigner } from './store/topic-signer.ts'

/**
 * A client with the changes that the first node has allowed it. An alias may point elsewhere by the
 * time that the leader decides.
 */
interface Writer extends Identity {
  readonly grants: readonly Grant[]
}

/** Takes writes from a follower to the leader, without the credentials of their clients. */
export class Forwarding {
  readonly #options: RegistryOptions
  readonly #assertions: Assertions<Writer>

  constructor(cluster: Cluster, options: RegistryOptions & RegistrySettings) {
    this.#options = options
    this.#assertions = new Assertions(
      cluster.world,
      topicSigner(cluster, options.topic),
      options.httpLimits,
    )
  }

  /**
   * Resolves to the leader's response, or rejects with an HttpError. A request is forwarded only
   * once.
   */
  async send(
    leader: NodeAddress,
    incoming: IncomingMessage,
    body: string,
    writer: Writer | undefined,
  ): Promise<Reply> {
    const {
      network,
      cluster,
      address,
      authenticate,
      hasAuthentication = authenticate !== undefined,
    } = this.#options
    if (incoming.headers['x-forward'] === 'true') throw errors.unknownLeader()
    const request = { method: incoming.method ?? '', path: incoming.url ?? '', body }
    const hasTls = address.scheme === 'https' && leader.scheme === 'https'
    try {
      if (hasAuthentication && !hasTls)
        throw new Error(
          'a registry with authentication forwards only over TLS. Give all nodes an https listener, or write to the leader',
        )
      const assertion =
        hasTls && writer && (await this.#assertions.issue(writer, urlOf(leader), request))
      const headers = {
        'content-type': MEDIA_TYPE,
        'x-forward': 'true',
        ...assertion,
        // The leader writes the response, so it must know which fields the client takes.
        ...(ALL_FIELDS_HEADER in incoming.headers && { [ALL_FIELDS_HEADER]: 'true' }),
      }
      const reply = await exchange(network, cluster.world.clock, leader, { ...request, headers })
      if (reply.status === 401)
        throw new Error(
          "it asks for the client's credentials, which are never forwarded. Send the request there",
        )
      return reply
    } catch (error) {
      throw errors.forwarding(urlOf(leader), error)
    }
  }

  /** Rejects with an InvalidAssertion unless another node has sent the request. */
  async accept(
    request: IncomingMessage,
    connection: Connection,
  ): Promise<Asserted & { readonly permissions: Permissions }> {
    const asserted = await this.#assertions.accept(
      urlOf(this.#options.address),
      request,
      connection,
    )
    const has: Permissions['has'] = (operation, type, name) =>
      asserted.caller.grants.some(
        (grant) =>
          grant.type === type &&
          grant.name === name &&
          [grant.operation, 'Describe'].includes(operation),
      )
    // A write requires Describe for its references. They are in the body, and the first node has
    // checked them.
    const allows: Permissions['allows'] = (operation, type, name) =>
      operation === 'Describe' || has(operation, type, name)
    return { ...asserted, permissions: { has, allows } }
  }
}
