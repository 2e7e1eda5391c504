import { longHost, parseAddress } from '@samsa/auth'
import type { Logger, Network } from '@samsa/ports'

/**
 * The limits of `max.connections.per.ip.overrides` by address. As in Kafka, a host name stands for
 * its first address, which is looked up at the start and when the setting changes. Until the
 * response arrives, a name keeps its earlier address, or has no effect.
 */
export class AddressLimits {
  readonly #network: Pick<Network, 'lookUp'>
  readonly #logger: Pick<Logger, 'warn'>
  readonly #addresses = new Map([['localhost', '127.0.0.1']])
  #byHost: ReadonlyMap<string, number> = new Map()
  #byAddress: ReadonlyMap<string, number> = new Map()

  constructor(network: Pick<Network, 'lookUp'>, logger: Pick<Logger, 'warn'>) {
    this.#network = network
    this.#logger = logger
  }

  get(address: string): number | undefined {
    return this.#byAddress.size === 0 ? undefined : this.#byAddress.get(longHost(address))
  }

  set(byHost: ReadonlyMap<string, number>): void {
    if ([...byHost].join() === [...this.#byHost].join()) return
    this.#byHost = byHost
    this.#index()
    for (const host of byHost.keys()) {
      if (host === '' || host === 'localhost' || parseAddress(host) !== undefined) continue
      this.#network.lookUp?.(host, (addresses) => {
        const address = addresses.find((found) => !found.includes(':')) ?? addresses[0]
        if (address === undefined)
          this.#logger.warn('A host name in max.connections.per.ip.overrides cannot be resolved', {
            host,
          })
        else this.#addresses.set(host, address)
        this.#index()
      })
    }
  }

  #index(): void {
    this.#byAddress = new Map(
      Array.from(this.#byHost, ([host, limit]) => [
        longHost(this.#addresses.get(host) ?? host),
        limit,
      ]),
    )
  }
}
