import { createPrivateKey, sign } from 'node:crypto'
import type { KeyObject } from 'node:crypto'
import {
  jwtContent,
  optionsWithPrefix,
  parseJsonObject,
  SaslConfigError,
  unsecuredToken,
} from '@samsa/auth'
import type { JsonObject, SaslSettings } from '@samsa/auth'
import type { World } from '@samsa/ports'
import { requestToken } from '@samsa/ports/oauth'
import type { TokenRequest } from '@samsa/ports/oauth'
import { providerEndpoint } from './provider-endpoint.ts'

/** An OAuth access token. */
export interface BearerToken {
  readonly value: string
  /**
   * Milliseconds since the epoch. By default the claim `exp`, if the token is a JWT. A token
   * without an expiry is not reused.
   */
  readonly expiresAtMs?: number | undefined
  /** SASL extensions (KIP-342), such as `logicalCluster` for Confluent Cloud. */
  readonly extensions?: Readonly<Record<string, string>> | undefined
}

type Grant = () => TokenRequest

const URL_KEY = 'sasl.oauthbearer.token.endpoint.url'
const CLIENT_ID = 'sasl.oauthbearer.client.credentials.client.id'
const ASSERTION = 'sasl.oauthbearer.assertion'
const RETRIEVERS = [
  'DefaultJwtRetriever',
  'ClientCredentialsJwtRetriever',
  'JwtBearerJwtRetriever',
  'FileJwtRetriever',
]

/**
 * Gets tokens as the settings state: from an identity provider (KIP-768, KIP-1139), from a file, or
 * unsecured. Throws a SaslConfigError.
 */
export function tokenRetrieval(world: World, settings: SaslSettings): () => Promise<BearerToken> {
  settings.builtInClass('sasl.login.callback.handler.class', [
    'OAuthBearerLoginCallbackHandler',
    'OAuthBearerUnsecuredLoginCallbackHandler',
  ])
  const retriever = settings.builtInClass('sasl.oauthbearer.jwt.retriever.class', RETRIEVERS)
  const { jaas } = settings
  const extensions = Object.fromEntries(
    ['extension_', 'unsecuredLoginExtension_'].flatMap((prefix) => optionsWithPrefix(jaas, prefix)),
  )
  if (
    settings.text(URL_KEY) === undefined &&
    jaas?.keys().some((name) => name.startsWith('unsecuredLogin'))
  ) {
    return async () => ({ value: unsecuredToken(jaas, world.clock.nowMs()), extensions })
  }
  if (settings.required(URL_KEY).startsWith('file:'))
    return async () => ({ value: settings.file(URL_KEY).trim(), extensions })
  const endpoint = providerEndpoint(world, settings, URL_KEY)
  const grant =
    retriever === 'JwtBearerJwtRetriever'
      ? jwtBearerGrant(world, settings)
      : clientCredentialsGrant(world, settings)
  const scope = settings.text('sasl.oauthbearer.scope', 'scope')
  return async () => {
    const request = { ...grant(), scope, tokenFields: ['access_token', 'id_token'] }
    return { ...(await requestToken(world.clock, request, endpoint)), extensions }
  }
}

/** RFC 7523, 2.1. */
function jwtBearerGrant(world: World, settings: SaslSettings): Grant {
  const assertion = assertions(world, settings)
  return () => ({
    fields: { grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion: assertion() },
  })
}

/**
 * RFC 6749, 4.4. The client proves its identity with an assertion (RFC 7523, 2.2), or else with its
 * secret.
 */
function clientCredentialsGrant(world: World, settings: SaslSettings): Grant {
  if (
    (settings.text(`${ASSERTION}.file`) ?? settings.text(`${ASSERTION}.claim.iss`)) !== undefined
  ) {
    const assertion = assertions(world, settings)
    const id = settings.text(CLIENT_ID, 'clientId')
    const about = {
      client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
      ...(id && { client_id: id }),
    }
    return () => ({ fields: { ...about, client_assertion: assertion() } })
  }
  const client = {
    id: settings.required(CLIENT_ID, 'clientId'),
    secret: settings.required('sasl.oauthbearer.client.credentials.client.secret', 'clientSecret'),
    sentIn: settings.flag('sasl.oauthbearer.header.urlencode') ? 'header' : 'unencoded-header',
  } as const
  return () => ({ client })
}

/** The files are read for each assertion, since other programs replace them. */
function assertions({ clock, random }: World, settings: SaslSettings): () => string {
  if (settings.text(`${ASSERTION}.file`) !== undefined)
    return () => settings.file(`${ASSERTION}.file`).trim()
  const alg = settings.required(`${ASSERTION}.algorithm`).toUpperCase()
  const create = (): string => {
    const { header, payload } = template(settings)
    const iat = Math.floor(clock.nowMs() / 1000)
    const claims = {
      ...Object.fromEntries(
        ['aud', 'iss', 'sub'].map((name) => [name, settings.text(`${ASSERTION}.claim.${name}`)]),
      ),
      ...payload,
      iat,
      exp: iat + settings.number(`${ASSERTION}.claim.exp.seconds`),
      nbf: iat - settings.number(`${ASSERTION}.claim.nbf.seconds`),
      ...(settings.flag(`${ASSERTION}.claim.jti.include`) && {
        jti: Buffer.from(random.bytes(16)).toString('hex'),
      }),
    }
    const content = jwtContent({ ...header, alg, typ: 'JWT' }, claims)
    const signature = sign('sha256', Buffer.from(content), {
      key: privateKey(settings, alg),
      dsaEncoding: 'ieee-p1363',
    })
    return `${content}.${signature.toString('base64url')}`
  }
  // Reports wrong files now.
  create()
  return create
}

function template(settings: SaslSettings): {
  readonly header?: JsonObject
  readonly payload?: JsonObject
} {
  const key = `${ASSERTION}.template.file`
  const json = settings.text(key) === undefined ? {} : parseJsonObject(settings.file(key))
  if (json === undefined)
    throw new SaslConfigError(key, 'expected a JSON object with header and payload')
  return json
}

function privateKey(settings: SaslSettings, algorithm: string): KeyObject {
  const fileKey = `${ASSERTION}.private.key.file`
  const pem = settings.file(fileKey)
  let key: KeyObject
  try {
    key = createPrivateKey({
      key: pem,
      passphrase: settings.text(`${ASSERTION}.private.key.passphrase`) ?? '',
    })
  } catch {
    throw new SaslConfigError(
      fileKey,
      'the file is not a private key in PEM format, or the passphrase is wrong',
    )
  }
  if (key.asymmetricKeyType === (algorithm === 'ES256' ? 'ec' : 'rsa')) return key
  throw new SaslConfigError(
    `${ASSERTION}.algorithm`,
    `${algorithm} does not fit a key of type ${key.asymmetricKeyType}`,
  )
}
