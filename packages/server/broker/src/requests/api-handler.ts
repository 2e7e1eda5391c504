import { unrestricted } from '@samsa/auth'
import { decodeInSteps, decodeMessage, parseVersions, ProtocolError } from '@samsa/protocol'
import type { ApiMessages, Input, Message, MessageSchema } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import type { ServerConnection, ServerRequest } from '@samsa/wire'
import type { Authorization } from '../security/authorization/authorization.ts'
import { requestDenial } from '../security/authorization/needs.ts'
import type { Need, Needs } from '../security/authorization/needs.ts'
import { Call } from './call.ts'
import type { TurnContext } from '../base/in-turns.ts'
import type { ClientQuotas } from '../security/quotas/client-quotas.ts'
import { createThrottle } from '../security/quotas/request-throttle.ts'
import type { ResponseMeter } from '../metrics/request-meters.ts'
import type { RequestError } from '../base/request-error.ts'
import { wholeError } from '../base/request-error.ts'

/** Returned by a handler that sends its response with `call.reply`, now or later. */
export const LATER = Symbol('later')

/** What the handlers of all listeners have. */
export interface HandlerContext extends TurnContext {
  /** Undefined if no authorizer is configured. */
  readonly authorization: Authorization | undefined
  readonly quotas: ClientQuotas
}

export interface HandlerDefinition<
  Context,
  Request extends MessageSchema,
  Response extends MessageSchema,
> {
  /** The permissions that the API checks, in Kafka's order. */
  readonly needs: Needs<Request>
  /** The response if the whole request is denied. By default it has only a top-level error. */
  readonly errorResponse?:
    | ((request: Message<Request>, error: RequestError, apiVersion: number) => Input<Response>)
    | undefined
  /**
   * Set if the handler keeps no bytes or records of the request after it returns, so that the
   * request can be decoded in borrowed memory. Otherwise the frame is copied first. Strings and
   * numbers can always be kept.
   */
  readonly inPlace?: true
  /**
   * The reason if Kafka cannot parse a request although its bytes are valid. The connection is then
   * closed, as for malformed bytes.
   */
  readonly unreadable?: ((request: Message<Request>) => string | undefined) | undefined
  readonly handle: (
    context: Context,
    request: Message<Request>,
    call: Call<Response>,
  ) => Input<Response> | typeof LATER
}

/** A handler without the types of its messages. */
export interface ApiHandler<Context> {
  readonly apiKey: number
  readonly name: string
  readonly lowestVersion: number
  readonly highestVersion: number
  /** The highest version including an unstable one, which `unstable.api.versions.enable` allows. */
  readonly highestUnstableVersion: number
  /** The permissions that the API checks. */
  readonly needs: readonly Need<never>[]
  /**
   * Decodes and handles a request. Throws a ProtocolError before any response if the body is
   * malformed. If the request has thousands of elements, it returns the steps that decode and
   * handle it.
   */
  serve(
    context: Context,
    connection: ServerConnection,
    request: ServerRequest,
    meter: ResponseMeter,
  ): Iterator<void, void> | undefined
}

/** `apiHandler` for one context. The types of the messages are inferred. */
export type HandlerFactory<Context> = <
  Request extends MessageSchema,
  Response extends MessageSchema,
>(
  api: ApiMessages<Request, Response>,
  definition: NoInfer<HandlerDefinition<Context, Request, Response>>,
) => ApiHandler<Context>

/** A smaller frame has too few elements to take long. */
const LONG_FRAME_BYTES = 64 * 1024

/** Creates a handler from its definition. */
export function apiHandler<
  Context extends HandlerContext,
  Request extends MessageSchema,
  Response extends MessageSchema,
>(
  api: ApiMessages<Request, Response>,
  definition: NoInfer<HandlerDefinition<Context, Request, Response>>,
): ApiHandler<Context> {
  const { request: schema, response } = api
  const versions = parseVersions(schema.validVersions)
  // Kafka neither advertises nor accepts an unstable version unless the configuration enables them.
  const unstable: MessageSchema = schema
  const highestVersion =
    unstable.latestVersionUnstable === true ? versions.highest - 1 : versions.highest
  const inPlace = definition.inPlace === true
  const { needs, errorResponse = (_request, error) => wholeError(response, error) } = definition
  const canDeny = definition.errorResponse !== undefined || 'errorCode' in response.fields
  assert(
    canDeny || needs.every(({ denial }) => denial !== 'request'),
    'a denied request must get an error code',
  )
  const handle = (context: Context, call: Call<Response>, message: Message<Request>): void => {
    const reason = definition.unreadable?.(message)
    if (reason !== undefined) throw new ProtocolError(schema.name, call.apiVersion, '', reason)
    const denial =
      context.authorization && requestDenial(call.access, needs, message, call.apiVersion)
    const result =
      denial === undefined
        ? definition.handle(context, message, call)
        : errorResponse(message, denial, call.apiVersion)
    if (result !== LATER) call.reply(result)
  }
  return {
    apiKey: schema.apiKey ?? -1,
    name: schema.name.replace(/Request$/, ''),
    lowestVersion: versions.lowest,
    highestVersion,
    highestUnstableVersion: versions.highest,
    needs,
    serve(context, connection, request, meter) {
      const { apiVersion, bodyOffset } = request
      const access = context.authorization?.accessOf(connection.session, request) ?? unrestricted
      const throttle = createThrottle(
        context.quotas,
        connection.session.principal.name,
        request.clientId,
      )
      const call = new Call<Response>(connection, request, response, meter, access, throttle)
      const ownsFrame = request.ownsFrame === true
      const frame = inPlace || ownsFrame ? request.frame : Buffer.from(request.frame)
      if (frame.byteLength < LONG_FRAME_BYTES) {
        handle(context, call, decodeMessage(schema, apiVersion, frame, bodyOffset))
        return undefined
      }
      const steps = decodeInSteps(schema, apiVersion, frame, bodyOffset)
      const first = steps.next()
      if (first.done === true) {
        handle(context, call, first.value)
        return undefined
      }
      call.respondInTurns(context)
      const rest =
        inPlace && !ownsFrame
          ? decodeInSteps(schema, apiVersion, Buffer.from(frame), bodyOffset)
          : steps
      return (function* () {
        const message = yield* rest
        yield
        handle(context, call, message)
      })()
    },
  }
}
