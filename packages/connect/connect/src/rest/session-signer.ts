import { createHmac } from 'node:crypto'
import type { Signer } from '@samsa/http'
import { HttpError } from '@samsa/http'
import { sharedKey, SIGNATURE_MS } from '@samsa/http/signatures'
import type { Services } from '../worker/services.ts'

const KEY_WAIT_MS = 10_000

/**
 * Signs assertions with the session key (KIP-507), which only the readers of the config topic know.
 */
export function sessionSigner({ stores, changes, world }: Services): Signer {
  // The prefix keeps these signatures apart from those of KIP-507, which cover JSON.
  const keyOf = (secret: Buffer) => sharedKey(secret, 'assertion')
  const isValid = (claims: string, proof: string): boolean => {
    const { sessionKey, previousSessionKey } = stores.configs
    const isJustRenewed = world.clock.nowMs() - (sessionKey?.createdAtMs ?? 0) < SIGNATURE_MS
    const sessions = isJustRenewed ? [sessionKey, previousSessionKey] : [sessionKey]
    return sessions.some(
      (session) => session !== undefined && keyOf(session.key).verify(claims, proof),
    )
  }
  return {
    async sign(claims) {
      await changes.until(() => stores.configs.sessionKey !== undefined, KEY_WAIT_MS)
      const key = stores.configs.sessionKey?.key
      if (key === undefined)
        throw new HttpError(
          503,
          'The request cannot be forwarded without a session key. Set connect.protocol=sessioned on all workers',
        )
      return keyOf(key).sign(claims)
    },
    async verify(claims, proof) {
      if (isValid(claims, proof)) return true
      await stores.log('config').catchUp()
      return isValid(claims, proof)
    },
  }
}

/** Apache's signature of a request between workers (KIP-507). */
export function sign(algorithm: string, key: Buffer, text: string): Buffer {
  return createHmac(algorithm.replace('Hmac', ''), key).update(text).digest()
}
