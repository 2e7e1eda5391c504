// How a node proves to another that a call is its own, without sending a secret. Nodes of different
// versions call each other, so the signed texts must not change.
import {
  createHmac,
  createPrivateKey,
  createPublicKey,
  hash,
  sign,
  timingSafeEqual,
  verify,
} from 'node:crypto'
import { unlessThrown } from '@samsa/stdx'

/** How long a signature is valid, and so how far the clocks of two nodes may differ. */
export const SIGNATURE_MS = 60_000
/** PKCS #8 for the 32 bytes of an Ed25519 key (RFC 8410). */
const KEY_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')

/** Proofs are in base64url. */
export interface SigningKey {
  sign(text: string): string
}

interface VerifyingKey {
  verify(text: string, proof: string): boolean
}

interface Call {
  /** The receiver, and its route if it has several. The signature is valid nowhere else. */
  readonly target: readonly (string | number)[]
  readonly body: string
}

/** Its time depends neither on where the two differ, nor on whether their lengths do. */
export function isSameSecret(given: string | Uint8Array, expected: string | Uint8Array): boolean {
  return timingSafeEqual(hash('sha256', given, 'buffer'), hash('sha256', expected, 'buffer'))
}

export function isRecent(signedAtMs: number, nowMs: number): boolean {
  return Math.abs(nowMs - signedAtMs) <= SIGNATURE_MS
}

/** HMAC-SHA256. A secret with several uses needs a `purpose` for each, a word without spaces. */
export function sharedKey(
  secret: string | Uint8Array,
  purpose?: string,
): SigningKey & VerifyingKey {
  const prefix = purpose === undefined ? '' : `${purpose} `
  const prove = (text: string): string =>
    createHmac('sha256', secret)
      .update(prefix + text)
      .digest('base64url')
  return { sign: prove, verify: (text, proof) => isSameSecret(proof, prove(text)) }
}

/** An Ed25519 key from 32 random bytes. `announced` is its public key: SPKI in base64. */
export function privateKey(seed: Uint8Array): SigningKey & { readonly announced: string } {
  const der = Buffer.concat([KEY_PREFIX, seed])
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
  return {
    announced: createPublicKey(key).export({ format: 'der', type: 'spki' }).toString('base64'),
    sign: (text) => sign(null, Buffer.from(text), key).toString('base64url'),
  }
}

/** A malformed key verifies nothing. */
export function publicKey(announced: string): VerifyingKey {
  const key = { key: Buffer.from(announced, 'base64'), format: 'der', type: 'spki' } as const
  return {
    verify: (text, proof) =>
      unlessThrown(() => verify(null, Buffer.from(text), key, Buffer.from(proof, 'base64url'))) ??
      false,
  }
}

/**
 * Returns `TIME PROOF` for a header. Whoever sees it can repeat the call for a minute, so a call
 * that changes something needs `Assertions`.
 */
export function signCall(key: SigningKey, call: Call, nowMs: number): string {
  return `${nowMs} ${key.sign(signedText(call, nowMs))}`
}

export function checkCall(
  key: VerifyingKey,
  call: Call,
  signature: string,
  nowMs: number,
): 'valid' | 'expired' | 'forged' {
  const [time, proof = ''] = signature.split(' ')
  if (!isRecent(Number(time), nowMs)) return 'expired'
  return key.verify(signedText(call, Number(time)), proof) ? 'valid' : 'forged'
}

function signedText({ target, body }: Call, atMs: number): string {
  return JSON.stringify([...target, atMs, body])
}
