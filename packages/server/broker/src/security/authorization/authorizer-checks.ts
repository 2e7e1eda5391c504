import { ANONYMOUS, parsePrincipal, principalText } from '@samsa/auth'
import { authorizerConfig, STANDARD_AUTHORIZER } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'

/** Returns a message for the user if the node cannot run with the settings of its authorizer. */
export function authorizerProblem(
  config: BrokerConfig,
  isOnlyController: boolean,
): string | undefined {
  const { isEnabled, superUsers, nodePrincipals, workers, allowsIfNoAcl } = authorizerConfig(config)
  if (!isEnabled) return undefined
  const className = config.get('authorizer.class.name')
  if (className !== STANDARD_AUTHORIZER) {
    return `authorizer.class.name is ${className}, but Samsa runs no Java classes. Set it to ${STANDARD_AUTHORIZER}.`
  }
  for (const [key, principals] of Object.entries({
    'super.users': superUsers,
    'authorizer.node.principals': nodePrincipals,
    'authorizer.connect.principals': workers,
  })) {
    const invalid = [...principals].find((principal) => parsePrincipal(principal) === undefined)
    if (invalid !== undefined)
      return `${key} contains ${invalid}, which is not a principal. Write User:${invalid}.`
  }
  // A single controller elects itself. Apache Kafka also starts then, if its broker needs no ACL to
  // register.
  if (isOnlyController && allowsIfNoAcl) return undefined
  const listener = config.controllerListeners.find(
    ({ listenerName }) => listenerName === config.controllerListenerNames[0],
  )
  if (listener === undefined || !isUntrustedOn(config, listener.listenerName)) return undefined
  const { listenerName, securityProtocol } = listener
  return (
    `The controller listener ${listenerName} (${securityProtocol}) does not authenticate, so the authorizer would deny the requests of all nodes. ` +
    'Give it SASL_SSL in listener.security.protocol.map, or SSL with ssl.client.auth=required. ' +
    `If only the nodes can reach it and all other listeners authenticate, you can add ${principalText(ANONYMOUS)} to super.users instead.`
  )
}

/** Whether nodes are anonymous on a listener, and that principal does not count as a node's. */
export function isUntrustedOn(config: BrokerConfig, listenerName: string): boolean {
  const { superUsers, nodePrincipals } = authorizerConfig(config)
  const anonymous = principalText(ANONYMOUS)
  if (superUsers.has(anonymous) || nodePrincipals.has(anonymous)) return false
  const protocol = config.listenerSecurityProtocolMap.get(listenerName)
  if (protocol !== 'SSL') return protocol === 'PLAINTEXT'
  return config.listenerGet(listenerName, 'ssl.client.auth')?.toLowerCase() === 'none'
}
