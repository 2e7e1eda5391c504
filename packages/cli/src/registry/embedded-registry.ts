import { hostname } from 'node:os'
import { isOnlyController } from '@samsa/broker'
import type { Node, ServiceHost } from '@samsa/broker'
import type { BrokerConfig } from '@samsa/config'
import type { Listener, Logger } from '@samsa/ports'
import { present } from '@samsa/stdx'
import { addressText, isLoopback, isWildcard, listenAddress } from '../start/listen-address.ts'
import type { HostAndPort } from '../start/listen-address.ts'
import { REGISTRY_PORT } from '../start/ports.ts'
import { messageOf } from '../words.ts'
import { RegistryThread } from './registry-thread.ts'

const KEY = 'registry.listener'
/** For this time a failed registry reports its error to clients. Then the next connection starts it again. */
const RESTART_MS = 5000

/** The address of a node's registry. By default only a node that is its own cluster has one. */
export function registryAddress(config: BrokerConfig, defaultPort = REGISTRY_PORT): HostAndPort | undefined {
  const text = config.properties.get(KEY) ?? (isOnlyController(config, hostname()) ? String(defaultPort) : '')
  return text === '' || !config.isBroker ? undefined : listenAddress(KEY, text)
}

interface Parts {
  readonly config: BrokerConfig
  readonly node: Node
  readonly log: Logger
}

/** The registry of `samsa start`. Until its first connection it is only a port: no thread is started, and no topic is created. */
export class EmbeddedRegistry {
  /** Undefined while it does not listen. */
  url: string | undefined
  readonly #parts: Parts
  readonly #host: ServiceHost
  readonly #scheme: string
  /** After `listen`: the address for clients and other nodes. */
  #address: HostAndPort
  #listener: Listener | undefined
  #thread: RegistryThread | undefined

  constructor(parts: Parts, address: HostAndPort) {
    this.#address = address
    this.#parts = parts
    this.#host = parts.node.serviceHost()
    this.#scheme = this.#host.listener.securityProtocol.endsWith('SSL') ? 'https' : 'http'
  }

  /** Resolves to the URL, or to the reason why the address cannot be used. The broker continues in both cases. */
  async listen(): Promise<string> {
    const address = this.#address
    const { config, log } = this.#parts
    const { listener, network } = this.#host
    try {
      if (!isLoopback(address.host) && isLoopback(listener.host) && !listener.securityProtocol.startsWith('SASL_'))
        throw new Error(`the listener ${listener.listenerName} is on loopback and has no logins, so the registry must be on loopback too`)
      const port = await new Promise<number>((listening, failed) => {
        this.#listener = network.listen(
          { ...address, backlog: 511 },
          { listening, failed, accepted: (each) => (this.#thread ??= this.#load()).accept(each) },
        )
      })
      const host = isWildcard(address.host) ? this.#advertised(listener.listenerName).host : address.host
      this.#address = { host, port }
      const url = `${this.#scheme}://${addressText(this.#address)}`
      log.info('The schema registry is listening', { url })
      this.url = url
      return url
    } catch (error) {
      const level = config.properties.has(KEY) ? 'error' : 'info'
      log[level](`The schema registry is not served: set ${KEY} to another address`, { ...address, reason: messageOf(error) })
      return `not served (${messageOf(error)})`
    }
  }

  async stop(): Promise<void> {
    this.#listener?.close(() => {})
    await this.#unload()
  }

  #load(): RegistryThread {
    const { config, log } = this.#parts
    const bootstrapServers = addressText(this.#advertised(config.interBrokerListenerName))
    const thread = new RegistryThread(this.#host, log, { bootstrapServers, address: { scheme: this.#scheme, ...this.#address } })
    void thread.failed.then((error) => {
      log.error('The schema registry has stopped', { reason: messageOf(error) })
      setTimeout(() => void this.#unload(), RESTART_MS).unref()
    })
    return thread
  }

  async #unload(): Promise<void> {
    const thread = this.#thread
    this.#thread = undefined
    await thread?.close()
  }

  #advertised(name: string): HostAndPort {
    const { config, node } = this.#parts
    const endpoint = [...config.advertisedListeners, ...config.listeners].find(({ listenerName }) => listenerName === name)
    const { host, port } = present(endpoint, 'the node has the listener')
    return { host: isWildcard(host) ? hostname() : host, port: port || (node.port(name) ?? 0) }
  }
}
