import { isSameDigest } from './digests.ts'
import type { DigestAlgorithm, Digests } from './digests.ts'
import { checkAuthorizationId, SaslRejection, textOf } from './sasl-server.ts'
import type { Identity, SaslServer, SaslStep } from './sasl-server.ts'
import { base64, unescapeName, xor } from './scram.ts'
import type { ScramVerifier } from './scram.ts'

/** A user or a delegation token, and the identity that its password allows. */
export interface ScramAccount {
  readonly verifier: ScramVerifier
  /** Another valid password, with the same salt and iterations. */
  readonly alternative?: ScramVerifier
  readonly identity: Identity
}

export interface ScramServerOptions {
  readonly digests: Digests
  readonly algorithm: DigestAlgorithm
  /** Random printable characters without a comma, new for each authentication. */
  readonly nonce: string
  /** With `isToken` the name is the id of a delegation token (KIP-48). */
  readonly accountOf: (name: string, isToken: boolean) => ScramAccount | undefined
}

interface FirstRound {
  readonly name: string
  readonly isToken: boolean
  readonly nonce: string
  /** The two messages, with which AuthMessage begins. */
  readonly transcript: string
}

/**
 * The server keeps the first message, so this limits the memory of an unfinished authentication.
 */
const MAX_MESSAGE_BYTES = 4096
const CLIENT_FIRST =
  /^n,(?:a=([^,]+))?,(n=((?:[^=,]|=2C|=3D)+),r=([!-+\--~]+)((?:,[A-Za-z]+=[^,]+)*))$/
const CLIENT_FINAL = /^(c=[A-Za-z\d+/=]*,r=([^,]+)(?:,[A-Za-z]+=[^,]+)*),p=([A-Za-z\d+/]+={0,2})$/

/**
 * SCRAM (RFC 5802, RFC 7677) without channel binding. An authentication costs the server three digests; only
 * the client salts the password.
 */
export class ScramServer implements SaslServer {
  readonly #options: ScramServerOptions
  #first: FirstRound | undefined

  constructor(options: ScramServerOptions) {
    this.#options = options
  }

  step(message: Uint8Array): SaslStep {
    if (message.length > MAX_MESSAGE_BYTES)
      throw new SaslRejection(`a SCRAM message of ${message.length} bytes is too long`)
    return this.#first === undefined
      ? this.#challenge(textOf(message))
      : this.#verify(this.#first, textOf(message))
  }

  #challenge(message: string): SaslStep {
    const [, authorizationId = '', bare, escapedName = '', clientNonce = '', extensions = ''] =
      CLIENT_FIRST.exec(message) ?? []
    if (bare === undefined) throw new SaslRejection('the first SCRAM message is malformed')
    const name = unescapeName(escapedName)
    const isToken = extensions.toLowerCase().split(',').includes('tokenauth=true')
    const { verifier } = this.#account(name, isToken)
    checkAuthorizationId(unescapeName(authorizationId), name)
    const nonce = clientNonce + this.#options.nonce
    const challenge = `r=${nonce},s=${base64(verifier.salt)},i=${verifier.iterations}`
    this.#first = { name, isToken, nonce, transcript: `${bare},${challenge}` }
    return { challenge: Buffer.from(challenge) }
  }

  #verify(first: FirstRound, message: string): SaslStep {
    const { digests, algorithm } = this.#options
    const [, withoutProof, nonce = '', proof = ''] = CLIENT_FINAL.exec(message) ?? []
    if (withoutProof === undefined) throw new SaslRejection('the final SCRAM message is malformed')
    if (nonce !== first.nonce) {
      const hint = nonce.endsWith(first.nonce)
        ? ', as librdkafka before 2.6.1 sends it: upgrade the client'
        : ''
      throw new SaslRejection(`the final SCRAM message has a wrong nonce${hint}`)
    }
    // The account may have been removed since the first message.
    const { verifier, alternative = verifier, identity } = this.#account(first.name, first.isToken)
    const signed = Buffer.from(`${first.transcript},${withoutProof}`)
    const proven = [verifier, alternative].find(({ storedKey }) => {
      const clientKey = xor(
        Buffer.from(proof, 'base64'),
        digests.hmac(algorithm, storedKey, signed),
      )
      return isSameDigest(digests.hash(algorithm, clientKey), storedKey)
    })
    if (proven === undefined) throw new SaslRejection(`wrong password for ${first.name}`)
    return {
      challenge: Buffer.from(`v=${base64(digests.hmac(algorithm, proven.serverKey, signed))}`),
      identity,
    }
  }

  #account(name: string, isToken: boolean): ScramAccount {
    const account = this.#options.accountOf(name, isToken)
    if (account === undefined)
      throw new SaslRejection(isToken ? 'unknown or expired delegation token' : 'unknown user')
    return account
  }
}
