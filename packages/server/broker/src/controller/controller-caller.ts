import { ANONYMOUS, unrestricted } from '@samsa/auth'
import type { Access, Impersonation } from '@samsa/auth'
import type { Call } from '../requests/call.ts'
import type { RequestThrottle } from '../security/quotas/request-throttle.ts'

/** The client that sent a request to the controller. */
export interface ControllerCaller {
  readonly apiVersion: number
  /** `User:alice`. */
  readonly principal: string
  readonly clientHost: string
  readonly clientId?: string
  /**
   * The client has neither authenticated nor shown a certificate. An Envelope request does not
   * state this.
   */
  readonly isAnonymous?: boolean
  /**
   * The client has authenticated with a delegation token, or is impersonated. It cannot create
   * tokens.
   */
  readonly isDelegated?: boolean
  /** Set if a node acts for the principal. It has further grants, and a super user fewer rights. */
  readonly impersonation?: Impersonation | undefined
  /** The request came to a controller listener, not through a broker. */
  readonly direct?: true
  /** The node sends the request for itself, not in an Envelope request for a client. */
  readonly isOwn?: true
  /**
   * What the caller may do, if the active controller is in this process. Another node asks its own
   * authorizer.
   */
  readonly access: Access
  readonly throttle?: RequestThrottle | undefined
  /** Set by `withMutationQuota`; see `ControllerContext`. */
  readonly admitsMutations?: (partitions: number) => boolean
  /** Set by `withHeapAdmission`; see `ControllerContext`. */
  readonly reserveHeap?: (placements: readonly (readonly number[])[]) => string | undefined
}

/** The caller of a request that is passed on for a client. */
export function buildCaller({
  apiVersion,
  principal,
  session,
  clientId,
  access,
  throttle,
}: Call): ControllerCaller {
  const isAnonymous = session.identity === undefined && session.principal.name === ANONYMOUS.name
  const { impersonation } = session
  const isDelegated = session.identity?.isDelegated === true || impersonation !== undefined
  const clientHost = impersonation?.host ?? session.clientHost
  return {
    apiVersion,
    principal,
    clientHost,
    isAnonymous,
    isDelegated,
    impersonation,
    clientId,
    access,
    throttle,
  }
}

/** The caller of a request that this node makes for itself. */
export function ownCaller(apiVersion: number): ControllerCaller {
  return {
    apiVersion,
    principal: 'User:ANONYMOUS',
    clientHost: '',
    isOwn: true,
    access: unrestricted,
  }
}
