// A service of a node sometimes asks another one for a user whose credential it does not have: the
// author of a query, or a client with a certificate. It then sends a voucher (ADR 0072).
import { createHmac } from 'node:crypto'
import { isSameDigest } from '@samsa/auth'
import type { Impersonation } from '@samsa/auth'

type User = Pick<Impersonation, 'principal' | 'host'>

const VALID_MS = 60_000

/** Returns an Authorization header that only the node with this key accepts, for a minute. */
export function issueVoucher(key: string, { principal, host }: User, nowMs: number): string {
  const claims = JSON.stringify({ principal, host, expiresAtMs: nowMs + VALID_MS })
  const encoded = Buffer.from(claims).toString('base64url')
  return `Voucher ${encoded}.${sign(key, encoded).toString('base64url')}`
}

/** Returns undefined for any other header, also for a voucher that is forged or has expired. */
export function readVoucher(
  key: string,
  authorization: string | undefined,
  nowMs: number,
): (User & { readonly expiresAtMs: number }) | undefined {
  const [, encoded, proof = ''] = /^Voucher ([\w-]+)\.([\w-]+)$/.exec(authorization ?? '') ?? []
  if (encoded === undefined || !isSameDigest(Buffer.from(proof, 'base64url'), sign(key, encoded)))
    return undefined
  const claims = JSON.parse(Buffer.from(encoded, 'base64url').toString())
  return nowMs < claims.expiresAtMs ? claims : undefined
}

function sign(key: string, text: string): Buffer {
  return createHmac('sha256', key).update(text).digest()
}
