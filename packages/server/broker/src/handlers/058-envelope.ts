import { addressText, parseImpersonation, parsePrincipal, unrestricted } from '@samsa/auth'
import {
  apis,
  decodeMessage,
  decodeRequestHeader,
  encodeResponseFrame,
  parseVersions,
  ProtocolError,
} from '@samsa/protocol'
import type { Input, MessageSchema } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import type { ApiHandler } from '../requests/api-handler.ts'
import { cluster } from '../security/authorization/needs.ts'
import type { ActiveController } from '../controller/active-controller.ts'
import { serveForwarded } from '../controller/controller-channel.ts'
import type { ControllerApi } from '../controller/controller-channel.ts'
import { controllerHandler } from './controller-context.ts'
import type { ControllerRoleContext } from './controller-context.ts'
import { PrincipalData } from '../controller/envelope.ts'
import { code } from '../base/error-codes.ts'
import { createThrottle } from '../security/quotas/request-throttle.ts'
import type { ControllerCaller } from '../controller/controller-caller.ts'

const SIZE_BYTES = 4

interface Head {
  readonly apiVersion: number
  readonly correlationId: number
  /** The position at which the body begins. */
  readonly end: number
}

/** An API that can be sent in an envelope, without the types of its messages. */
export interface ForwardedApi {
  readonly apiKey: number
  readonly lowestVersion: number
  readonly highestVersion: number
  /** `done` gets the response with its header, or an error code of the envelope. */
  serve(
    controller: ActiveController,
    caller: ControllerCaller,
    bytes: Uint8Array,
    head: Head,
    done: (response: Uint8Array | number) => void,
  ): void
}

export function forwardedApi<Request extends MessageSchema, Response extends MessageSchema>(
  api: ControllerApi<Request, Response>,
): ForwardedApi {
  const { lowest, highest } = parseVersions(api.request.validVersions)
  return {
    apiKey: api.request.apiKey ?? -1,
    lowestVersion: lowest,
    highestVersion: highest,
    serve(controller, caller, bytes, head, done) {
      const body = decodeMessage(api.request, head.apiVersion, bytes, head.end)
      serveForwarded(api, controller, caller, body, (response) => {
        if (response === undefined) done(code.NOT_CONTROLLER)
        else done(encoded(api.response, head, response))
      })
    },
  }
}

function encoded<Response extends MessageSchema>(
  response: Response,
  head: Head,
  result: Input<Response>,
): Uint8Array | number {
  try {
    return Buffer.concat(
      encodeResponseFrame(response, head.apiVersion, head.correlationId, result),
    ).subarray(SIZE_BYTES)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    // This is a bug in the broker, and must not stop the node.
    return code.UNKNOWN_SERVER_ERROR
  }
}

/** Envelope (58): a client's request that a broker forwards to the controller (KIP-590). */
export function envelope(forwardable: readonly ForwardedApi[]): ApiHandler<ControllerRoleContext> {
  const byKey = new Map(forwardable.map((api) => [api.apiKey, api]))
  return controllerHandler(apis.Envelope, {
    needs: [cluster('ClusterAction')],
    handle(context, { requestData, requestPrincipal, clientHostAddress }, call) {
      const client = decodePrincipal(requestPrincipal)
      if (client === undefined) return { errorCode: code.PRINCIPAL_DESERIALIZATION_FAILURE }
      const { principal, groups, isDelegated, impersonation } = client
      // A controller that has just started would reject what the ACLs allow. The broker tries
      // again.
      if (context.authorization?.canDecideFor(principal) === false)
        return { errorCode: code.NOT_CONTROLLER }
      const clientHost = addressText(clientHostAddress)
      if (clientHost === undefined) return { errorCode: code.INVALID_REQUEST }
      try {
        const head = decodeRequestHeader(requestData)
        const api = byKey.get(head.apiKey)
        if (api === undefined) return { errorCode: code.INVALID_REQUEST }
        const { apiVersion } = head
        if (apiVersion < api.lowestVersion || apiVersion > api.highestVersion)
          return { errorCode: code.UNSUPPORTED_VERSION }
        const access =
          context.authorization?.accessFor(
            { principal, groups, clientHost, impersonation },
            head,
          ) ?? unrestricted
        const clientId = head.clientId ?? ''
        const throttle = createThrottle(
          context.quotas,
          parsePrincipal(principal)?.name ?? '',
          clientId,
        )
        const caller = {
          apiVersion,
          principal,
          isDelegated,
          clientHost,
          clientId,
          access,
          throttle,
        }
        api.serve(context.controller, caller, requestData, head, (responseData) => {
          const response =
            typeof responseData === 'number' ? { errorCode: responseData } : { responseData }
          context.turn.run(() => call.reply(response))
        })
        return LATER
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error
        return { errorCode: code.UNSUPPORTED_VERSION }
      }
    },
  })
}

function decodePrincipal(bytes: Uint8Array | null) {
  // The principal begins with a version.
  const isOtherFormat = bytes === null || bytes.length < 2 || bytes[0] !== 0 || bytes[1] !== 0
  if (isOtherFormat) return undefined
  try {
    const data = decodeMessage(PrincipalData, 0, bytes, 2)
    return {
      principal: `${data.type}:${data.name}`,
      groups: data.groups,
      isDelegated: data.tokenAuthenticated,
      impersonation: data.impersonation === '' ? undefined : parseImpersonation(data.impersonation),
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return undefined
  }
}
