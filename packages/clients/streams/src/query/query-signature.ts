// An instance learns the addresses of the others from its group. So it does not send them the
// token, but a signature made with it. That covers neither method nor path, because one route alone
// has data, and it only reads. A second such route needs its path in the target.
import { checkCall, isSameSecret, sharedKey, signCall } from '@samsa/http/signatures'

import type { HostInfo } from '../assignment/user-data.ts'

/** The Authorization header for one query to one instance. */
export function signQuery(
  token: string,
  { host, port }: HostInfo,
  body: string,
  nowMs: number,
): string {
  return `Signature ${signCall(sharedKey(token), { target: [host, port], body }, nowMs)}`
}

/**
 * Accepts a recent signature, and the token itself from programs that know the address of the
 * instance.
 */
export function isAuthorized(
  authorization: string,
  token: string,
  { host, port }: HostInfo,
  body: string,
  nowMs: number,
): boolean {
  const signature = /^Signature (.+)/.exec(authorization)?.[1]
  if (signature === undefined) return isSameSecret(authorization, `Bearer ${token}`)
  return checkCall(sharedKey(token), { target: [host, port], body }, signature, nowMs) === 'valid'
}
