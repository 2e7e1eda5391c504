import { OAuthBearerServer, plainServer, SaslConfigError, scramMechanisms, ScramServer } from '@samsa/auth'
import type { SaslServer, SaslSettings, ScramMechanism } from '@samsa/auth'
import type { BrokerConfig } from '@samsa/config'
import type { MetadataImage } from '@samsa/metadata'
import type { Logger, World } from '@samsa/ports'
import { digests, gssapiServers, scramNonce, unknownMechanism } from '@samsa/wire'
import type { ServerMechanism } from '@samsa/wire'
import { ScramAccounts } from './scram-accounts.ts'
import { tokenValidator } from './token-validation.ts'

export interface MechanismParts {
  readonly world: World
  readonly config: BrokerConfig
  readonly log: Logger
  readonly image: () => MetadataImage
  readonly listenerName: string
  readonly settings: SaslSettings
}

const HANDLER_KEY = 'sasl.server.callback.handler.class'

/** A mechanism of a listener. Throws a SaslConfigError. */
export function serverMechanism(parts: MechanismParts): ServerMechanism {
  return { maxSessionMs: parts.settings.number('connections.max.reauth.ms'), begin: serversOf(parts) }
}

function serversOf(parts: MechanismParts): () => SaslServer {
  const { world, settings, log } = parts
  const { mechanism } = settings
  if (mechanism === 'PLAIN') return plainServers(parts)
  if (mechanism === 'GSSAPI') return gssapiServers(world, settings)
  if (mechanism === 'OAUTHBEARER') {
    const server = new OAuthBearerServer(tokenValidator(world, settings, log))
    return () => server
  }
  const scram = scramMechanisms.find(({ name }) => name === mechanism)
  if (scram !== undefined) return scramServers(parts, scram)
  throw unknownMechanism('sasl.enabled.mechanisms', mechanism)
}

function plainServers({ settings, config }: MechanismParts): () => SaslServer {
  settings.builtInClass(HANDLER_KEY, ['PlainServerCallbackHandler'])
  if (settings.jaas === undefined && !config.properties.keys().some((key) => key.includes('sasl.plain.user.'))) {
    throw new SaslConfigError('sasl.plain.user.NAME', 'PLAIN has no users: set this key, or listener.name.LISTENER.plain.sasl.jaas.config')
  }
  const server = plainServer(digests, (user) => settings.text(`sasl.plain.user.${user}`, `user_${user}`))
  return () => server
}

function scramServers({ world, config, image, listenerName, settings }: MechanismParts, mechanism: ScramMechanism): () => SaslServer {
  settings.builtInClass(HANDLER_KEY, ['ScramServerCallbackHandler'])
  const isOfQuorum =
    config.controllerListenerNames.includes(listenerName) && mechanism.name === config.get('sasl.mechanism.controller.protocol')
  const user = settings.text('sasl.username', 'username')
  const password = settings.text('sasl.password', 'password')
  const accounts = new ScramAccounts({
    world,
    mechanism,
    image,
    tokenSecretKey: config.get('delegation.token.secret.key') || undefined,
    fallback: isOfQuorum && user !== undefined && password !== undefined ? { user, password } : undefined,
  })
  return () =>
    new ScramServer({
      digests,
      algorithm: mechanism.algorithm,
      nonce: scramNonce(world.random),
      accountOf: (name, isToken) => (isToken ? accounts.ofToken(name) : accounts.ofUser(name)),
    })
}
