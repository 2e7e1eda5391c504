import type { BrokerConfig } from '@samsa/config'

/** The node cannot start. The message is for the user. */
export class NodeStartError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'NodeStartError'
  }
}

const LOOPBACK: readonly string[] = ['localhost', '127.0.0.1', '::1']

/** Whether this node is the only controller in its configuration, so that it can create a cluster by itself. */
export function isOnlyController(config: BrokerConfig, hostName: string): boolean {
  if (!config.isController) return false
  if (config.quorumVoters.length > 0) return config.quorumVoters.every(({ nodeId }) => nodeId === config.nodeId)
  const advertised = [...config.advertisedControllerListeners, ...config.advertisedListeners, ...config.listeners]
  const hosts = new Set([...LOOPBACK, hostName, ...advertised.map(({ host }) => host)].map(withoutDomain))
  const ports = config.controllerListeners.map(({ port }) => port)
  const [server, ...others] = config.quorumBootstrapServers
  if (server === undefined) return true
  return others.length === 0 && hosts.has(withoutDomain(server.host)) && ports.some((port) => port === 0 || port === server.port)
}

/** A machine can have the names `kafka1` and `kafka1.example.org`. */
function withoutDomain(host: string): string {
  return /^[\d.]+$|:/.test(host) ? host : (host.split('.')[0] ?? host)
}
