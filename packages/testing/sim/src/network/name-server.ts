import { NetworkError } from '@samsa/ports'
import type { Resolved, Resolver } from '@samsa/ports'

import type { SimNode } from '../node.ts'
import type { SimProcess } from '../process.ts'

/** The time after which glibc gives up, by default. */
const TIMEOUT_MS = 10_000

/** The DNS of a simulation. It knows each node by its name. */
export class SimNameServer {
  /** How long each lookup takes. */
  delayMs = 0
  /** `failing` responds with SERVFAIL, `denying` with NXDOMAIN, and `dead` not at all. */
  state: 'up' | 'failing' | 'denying' | 'dead' = 'up'
  /** More names, or other addresses for the name of a node. */
  readonly names = new Map<string, string>()
  readonly #nodes: readonly SimNode[]

  constructor(nodes: readonly SimNode[]) {
    this.#nodes = nodes
  }

  /** The resolver of a process. A response has the state at the time of its query. */
  resolverOf(process: SimProcess): Resolver {
    return (host, done) => {
      const result = this.#respond(host)
      process.later(this.state === 'dead' ? TIMEOUT_MS : this.delayMs, 'lookup', () => done(result))
    }
  }

  #respond(host: string): Resolved | NetworkError {
    if (this.state === 'dead')
      return new NetworkError('EAI_AGAIN', 'the name server does not respond')
    if (this.state === 'failing')
      return new NetworkError('EAI_AGAIN', 'the name server responds with SERVFAIL')
    const address = this.names.get(host) ?? this.#nodes.find(({ name }) => name === host)?.address
    return address === undefined || this.state === 'denying'
      ? new NetworkError('ENOTFOUND', `the name server does not know ${host} (ENOTFOUND)`)
      : { addresses: [address] }
  }
}

/** Whether the host is an address, or the name that every hosts file has. */
export const needsNoLookup = (host: string): boolean => /^(localhost|[\d.]+|.*:.*)$/.test(host)
