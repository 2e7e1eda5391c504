import { parseAddress } from '@samsa/auth'
import {
  apis,
  decodeMessage,
  decodeResponseHeader,
  DefaultPrincipalData,
  encodeMessage,
  encodeRequestFrame,
  ProtocolError,
} from '@samsa/protocol'
import type { EnvelopeRequest, Input, Message, MessageSchema } from '@samsa/protocol'
import type { ControllerCaller } from './controller-caller.ts'

export const envelopeApi = apis.Envelope

/**
 * Kafka's principal with the groups of an OIDC token, and an `Impersonation` as JSON. Apache Kafka
 * skips the tagged fields, which are absent if they are empty.
 */
export const PrincipalData = {
  ...DefaultPrincipalData,
  fields: {
    ...DefaultPrincipalData.fields,
    groups: { type: '[]string', versions: '0+', tag: 10_000, taggedVersions: '0+' },
    impersonation: { type: 'string', versions: '0+', tag: 10_001, taggedVersions: '0+' },
  },
} as const satisfies MessageSchema

const SIZE_BYTES = 4
/** The controller ignores the correlation id of a forwarded request. */
const CORRELATION_ID = 0

/**
 * Creates the Envelope request for a client's request, with the principal and the address of the
 * client (KIP-590). Returns undefined if a string is too long to be encoded again.
 */
export function sealed<Request extends MessageSchema>(
  request: Request,
  caller: ControllerCaller,
  body: Input<Request>,
): Input<typeof EnvelopeRequest> | undefined {
  const head = { correlationId: CORRELATION_ID, clientId: caller.clientId ?? '' }
  try {
    return {
      requestData: Buffer.concat(
        encodeRequestFrame(request, caller.apiVersion, head, body),
      ).subarray(SIZE_BYTES),
      requestPrincipal: principalBytes(caller),
      clientHostAddress: parseAddress(caller.clientHost) ?? new Uint8Array(0),
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return undefined
  }
}

/** Decodes the response in an Envelope response. */
export function unsealed<Response extends MessageSchema>(
  response: Response,
  apiVersion: number,
  bytes: Uint8Array,
): Message<Response> {
  return decodeMessage(
    response,
    apiVersion,
    bytes,
    decodeResponseHeader(response, apiVersion, bytes).end,
  )
}

/**
 * Encodes `User:alice` as Kafka's DefaultKafkaPrincipalBuilder does: the version, then the data.
 */
function principalBytes(caller: ControllerCaller): Uint8Array {
  const { principal, isDelegated = false, impersonation, access } = caller
  const colon = principal.indexOf(':')
  const data = {
    type: principal.slice(0, colon),
    name: principal.slice(colon + 1),
    tokenAuthenticated: isDelegated,
    impersonation: impersonation === undefined ? '' : JSON.stringify(impersonation),
  }
  return Buffer.concat([
    Buffer.from([0, 0]),
    ...encodeMessage(PrincipalData, 0, { ...data, groups: access.groups ?? [] }),
  ])
}
