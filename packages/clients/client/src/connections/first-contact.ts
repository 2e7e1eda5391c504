import type { World } from '@samsa/ports'
import { errors, SaslHandshakeRequest, SaslHandshakeResponse } from '@samsa/protocol'
import { addressText } from '@samsa/stdx'
import { PEER_CLOSED, RpcError } from '@samsa/wire'
import type { BrokerAddress } from '../bootstrap.ts'
import { BrokerConnection } from '../broker-connection.ts'
import type { ConnectionOptions } from '../broker-connection.ts'
import { KafkaClientError, SslAuthenticationError } from '../kafka-client-error.ts'

const HANDSHAKE = { request: SaslHandshakeRequest, response: SaslHandshakeResponse }
const CLOSES_BEFORE_PROBE = 2
const PROBE_TIMEOUT_MS = 2000
const IN_HANDSHAKE =
  'it closed the connection during the TLS handshake: the listener may not use TLS (check security.protocol and the port)'

/**
 * A listener just closes the connection of a client that lacks TLS or SASL, as a broker does when
 * it stops. If that keeps happening to a client that has never had a response, a probe tells the
 * two apart, so that the client fails at once. A probe sends no credentials.
 */
export class FirstContact {
  readonly #withTls: (() => World) | undefined
  #hasResponse = false
  #closesAtOnce = 0
  #closesAfterVersions = 0

  /** `withTls` returns a world that trusts any certificate. A client with TLS has none. */
  constructor(withTls: (() => World) | undefined) {
    this.#withTls = withTls
  }

  /** Like `BrokerConnection.open`, but rejects for good if the listener needs more security. */
  async open(
    address: BrokerAddress,
    options: ConnectionOptions,
    closed: () => void,
  ): Promise<BrokerConnection> {
    if (this.#isSuspect(this.#closesAfterVersions)) await rejectIfSasl(address, options)
    const speaksTls =
      this.#withTls !== undefined &&
      this.#isSuspect(this.#closesAtOnce) &&
      (await probe(address, { ...options, world: this.#withTls() }, async () => true))
    const firstRequestEnded = (error?: unknown): void => {
      if (error === undefined) this.#hasResponse = true
      else if (isHangUp(error)) this.#closesAfterVersions++
    }
    try {
      return await BrokerConnection.open(address, { ...options, firstRequestEnded }, closed)
    } catch (error) {
      if (this.#withTls === undefined && isClosedInHandshake(error))
        throw new RpcError('connect', IN_HANDSHAKE)
      if (!isHangUp(error) || options.signal?.aborted === true) throw error
      this.#closesAtOnce++
      if (speaksTls !== true) throw error
      throw new SslAuthenticationError(
        `The listener at ${addressText(address)} requires TLS: set security.protocol to SSL, or to SASL_SSL with credentials`,
      )
    }
  }

  #isSuspect(closes: number): boolean {
    return !this.#hasResponse && closes >= CLOSES_BEFORE_PROBE
  }
}

function isHangUp(error: unknown): boolean {
  return error instanceof RpcError && ['closed', 'foreign'].includes(error.reason)
}

/** There is no probe for this case, since a client with TLS must send nothing in the clear. */
function isClosedInHandshake(error: unknown): boolean {
  if (!(error instanceof RpcError) || error.reason !== 'connect') return false
  return error.code === 'ECONNRESET' || error.message === PEER_CLOSED
}

/** A listener with SASL responds to an unknown mechanism with its own. */
async function rejectIfSasl(address: BrokerAddress, options: ConnectionOptions): Promise<void> {
  const response = await probe(address, options, (connection) =>
    connection.call(HANDSHAKE, { mechanism: 'NONE' }),
  )
  const mechanisms =
    response?.errorCode === errors.UNSUPPORTED_SASL_MECHANISM.code ? response.mechanisms : []
  if (mechanisms.length > 0)
    throw new KafkaClientError(
      errors.SASL_AUTHENTICATION_FAILED.code,
      `The listener at ${addressText(address)} requires SASL authentication (${mechanisms.join(', ')}): set security.protocol, sasl.mechanism and the credentials`,
    )
}

/** Asks on a connection of its own. Returns undefined if that fails. */
async function probe<T>(
  address: BrokerAddress,
  { world, clientId, signal }: ConnectionOptions,
  ask: (connection: BrokerConnection) => Promise<T>,
): Promise<T | undefined> {
  const timeouts = { connectTimeoutMs: PROBE_TIMEOUT_MS, requestTimeoutMs: PROBE_TIMEOUT_MS }
  const options = { world, clientId, ...timeouts, ...(signal && { signal }) }
  const result = await BrokerConnection.open(address, options, () => {})
    .then((connection) => ask(connection).finally(() => connection.close()))
    .catch(() => undefined)
  signal?.throwIfAborted()
  return result
}
