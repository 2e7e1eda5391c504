import { oauthBearerMessage, plainMessage } from '@samsa/auth'
import { KafkaClientError } from '@samsa/client'
import type { SaslClient, SaslExchange, SaslOptions } from '@samsa/client'
import { messageOf } from '@samsa/stdx'
import { RpcError } from '@samsa/wire'
import { KafkaJSSASLAuthenticationError } from './errors/errors.ts'
import type { Logger } from './logger.ts'
import type { AuthenticationProviderArgs, Mechanism, SASLOptions } from './security-types.ts'

type OptionsOf<Name> = Partial<Extract<SASLOptions, { mechanism: Name }>>

/**
 * All fields that kafkajs reads. Programs often take them from the environment, so any may be
 * missing.
 */
type Credentials = Omit<OptionsOf<'plain'>, 'mechanism'> &
  Omit<OptionsOf<'aws'>, 'mechanism'> &
  Omit<OptionsOf<'oauthbearer'>, 'mechanism'>

const LENGTH_BYTES = 4

/**
 * The native option for kafkajs's `sasl`. Throws a KafkaJSSASLAuthenticationError if a credential
 * is missing.
 */
export function nativeSasl(sasl: SASLOptions | Mechanism, logger: Logger): SaslOptions {
  const mechanism = sasl.mechanism.toUpperCase()
  const saslLogger = logger.namespace(`SaslAuthenticator-${mechanism}`)
  if ('authenticationProvider' in sasl) return custom(mechanism, sasl, saslLogger)
  const given: Credentials = sasl
  const required = <Value>(
    value: Value | undefined | null,
    problem = 'Invalid username or password',
  ): Value => {
    if (value !== undefined && value !== null && value !== '') return value
    throw new KafkaJSSASLAuthenticationError(
      `SASL ${mechanism === 'PLAIN' ? 'Plain' : shownName(mechanism)}: ${problem}`,
    )
  }
  const sending = (message: Uint8Array): SaslClient => ({
    mechanism,
    authenticate: async ({ send }) => void (await send(message)),
  })
  switch (mechanism) {
    case 'PLAIN':
      return sending(
        plainMessage(
          required(given.username),
          required(given.password),
          given.authorizationIdentity ?? '',
        ),
      )
    case 'SCRAM-SHA-256':
    case 'SCRAM-SHA-512':
      return { mechanism, username: required(given.username), password: required(given.password) }
    case 'AWS': {
      const fields = (['authorizationIdentity', 'accessKeyId', 'secretAccessKey'] as const).map(
        (name) => required(given[name], `Missing ${name}`),
      )
      return sending(Buffer.from([...fields, given.sessionToken ?? ''].join('\0')))
    }
    case 'OAUTHBEARER': {
      const provider = required(given.oauthBearerProvider, 'Missing OAuth bearer token provider')
      // kafkajs calls the provider for every authentication, and leaves it to the program to reuse
      // tokens.
      const authenticate = async ({ send }: SaslExchange): Promise<void> => {
        const { value, extensions } = await Promise.resolve()
          .then(() => provider())
          .catch((error: unknown) => {
            throw providerOutage('oauthBearerProvider', error, saslLogger)
          })
        const error = await send(
          oauthBearerMessage(
            required(value, 'Invalid OAuth bearer token'),
            extensions,
            given.authorizationIdentity ?? '',
          ),
        )
        if (error.length > 0) await send(Uint8Array.of(1))
      }
      return { mechanism, authenticate }
    }
    default:
      throw new KafkaJSSASLAuthenticationError(
        `SASL ${mechanism} is not built in: pass an authenticationProvider`,
      )
  }
}

/** kafkajs's error for a failed authentication; undefined for other errors. */
export function translateAuthenticationFailure(error: unknown, mechanism = ''): Error | undefined {
  if (!KafkaClientError.is(error, 'SASL_AUTHENTICATION_FAILED')) return undefined
  if (error.cause instanceof KafkaJSSASLAuthenticationError) return error.cause
  const what = `SASL ${shownName(mechanism.toUpperCase())}`.trim()
  return new KafkaJSSASLAuthenticationError(`${what} authentication failed: ${error.message}`, {
    cause: error,
  })
}

/** The messages of a custom mechanism begin with their length, in both directions. */
function custom(mechanism: string, sasl: Mechanism, logger: Logger): SaslClient {
  return {
    mechanism,
    async authenticate({ host, port, send }) {
      let hasSent = false
      // Providers wrap errors, which would turn a lost connection into rejected credentials.
      let lost: RpcError | undefined
      const saslAuthenticate: AuthenticationProviderArgs['saslAuthenticate'] = async ({
        request,
        response,
      }) => {
        const message = (await request.encode()).subarray(LENGTH_BYTES)
        hasSent = true
        const received = await send(message).catch((error: unknown) => {
          if (error instanceof RpcError) lost = error
          throw error
        })
        const framed = Buffer.alloc(LENGTH_BYTES + received.length)
        framed.set(received, framed.writeInt32BE(received.length))
        return response?.parse(await response.decode(framed))
      }
      try {
        await sasl.authenticationProvider({ host, port, logger, saslAuthenticate }).authenticate()
      } catch (error) {
        throw hasSent ? (lost ?? error) : providerOutage('authenticationProvider', error, logger)
      }
    },
  }
}

/**
 * A provider usually asks another service, so its error is retried like a broker that cannot be
 * reached, unless it has `retriable: false`.
 */
function providerOutage(name: string, error: unknown, logger: Logger): Error {
  if (error instanceof Error && Reflect.get(error, 'retriable') === false) return error
  const message = `${name} threw: ${messageOf(error)}`
  logger.error(message)
  return new RpcError('connect', message)
}

function shownName(mechanism: string): string {
  return mechanism === 'AWS' ? 'AWS-IAM' : mechanism.replace('SCRAM-SHA-', 'SCRAM SHA')
}
