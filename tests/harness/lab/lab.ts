// Hosts on a bridge, with name servers and a cluster. It is built inside the namespaces of an
// isolated suite (isolation.ts), so it meets no other lab and ends with that suite's process.
import assert from 'node:assert/strict'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mustRun } from '../children.ts'
import { Cluster } from '../cluster.ts'
import type { ClusterOptions, Member } from '../cluster.ts'
import { isIsolated } from '../isolation.ts'
import type { BrokerNode, Target } from '../nodes.ts'
import { BRIDGE, Host } from './host.ts'
import { NameServer } from './name-server.ts'
import { Sidecar } from './sidecar.ts'

const SUBNET = '10.9.0'
/** The search domain of all hosts: the name servers know `kafka1` as `kafka1.lab.test`. */
export const DOMAIN = 'lab.test'
/** The address at which the hosts reach servers in the suite's own process. */
export const SUITE_ADDRESS = `${SUBNET}.100`

export interface LabOptions {
  /** Makes `host.setClock` work. It slows down each reading of the clock. */
  ownClocks?: boolean
  /** Puts Envoy beside each node. `LAB_SIDECARS=1` does so in all labs. */
  sidecars?: boolean
}

export const hasSidecars = (options: LabOptions): boolean =>
  options.sidecars ?? process.env['LAB_SIDECARS'] === '1'

export class Lab implements AsyncDisposable {
  /** The hosts ask the first one, and the second one after 5 seconds without a response. */
  readonly nameServers: readonly [NameServer, NameServer]
  readonly #zone: Map<string, readonly string[]>
  readonly #hosts = new Map<string, Host>()
  readonly #sidecars = new Map<string, Sidecar>()
  readonly #dir = mkdtempSync(join(tmpdir(), 'samsa-lab-'))
  readonly #options: LabOptions
  #cluster: Cluster | undefined

  private constructor(
    zone: Map<string, readonly string[]>,
    nameServers: readonly [NameServer, NameServer],
    options: LabOptions,
  ) {
    this.#zone = zone
    this.nameServers = nameServers
    this.#options = options
  }

  /** A lab whose only host is `operator`. A suite can have one lab. */
  static async create(options: LabOptions = {}): Promise<Lab> {
    assert(isIsolated, 'the lab would change the network of this machine')
    const [first, second] = [`${SUBNET}.53`, `${SUBNET}.54`]
    await mustRun('sh', [
      '-ec',
      `ip link add name ${BRIDGE} type bridge; ip link set ${BRIDGE} up
       for address in ${SUITE_ADDRESS} ${first} ${second}
       do ip address add $address/24 dev ${BRIDGE}; done`,
    ])
    const zone = new Map<string, readonly string[]>()
    const servers = [
      await NameServer.start(first, zone),
      await NameServer.start(second, zone),
    ] as const
    const lab = new Lab(zone, servers, options)
    await mustRun('mount', ['--bind', lab.#writeHostsFile(), '/etc/hosts'])
    await lab.addHost('operator', 99)
    return lab
  }

  /** The host for commands and clients. */
  get operator(): Host {
    return this.host('operator')
  }

  get cluster(): Cluster {
    assert(this.#cluster, 'the lab has no cluster yet')
    return this.#cluster
  }

  /** The value for `bootstrap.servers`. */
  get bootstrap(): string {
    return this.cluster.bootstrap
  }

  /** The host with this name, or that of this node. */
  host(which: string | BrokerNode): Host {
    const name = typeof which === 'string' ? which : `kafka${which.id}`
    const host = this.#hosts.get(name)
    assert(host, `the lab has no host ${name}`)
    return host
  }

  get hasSidecars(): boolean {
    return hasSidecars(this.#options)
  }

  sidecar(node: BrokerNode): Sidecar {
    const sidecar = this.#sidecars.get(this.host(node).name)
    assert(sidecar, `node ${node.id} has no sidecar`)
    return sidecar
  }

  /** Its address ends in `number`, which is from 1 to 52. */
  async addHost(name: string, number: number): Promise<Host> {
    const dir = join(this.#dir, name)
    const hasOwnClock = this.#options.ownClocks ?? false
    const host = await Host.create(name, `${SUBNET}.${number}`, dir, hasOwnClock)
    const servers = this.nameServers.map(({ address }) => `nameserver ${address}`)
    host.setResolver([`search ${DOMAIN}`, ...servers])
    this.#hosts.set(name, host)
    this.setName(name, [host.address])
    return host
  }

  /** Sets the addresses of a name at the name servers. An empty list removes the name. */
  setName(name: string, addresses: readonly string[]): void {
    if (addresses.length === 0) this.#zone.delete(`${name}.${DOMAIN}`)
    else this.#zone.set(`${name}.${DOMAIN}`, addresses)
    this.#writeHostsFile()
  }

  /**
   * Creates the hosts `kafka1`, `kafka2` and so on, and writes the properties of a node for each.
   * `cluster.start()` starts them all; `cluster.format(node)` and `node.start()` start one.
   */
  async prepareCluster(
    members: readonly (Target | Member)[],
    options: ClusterOptions = {},
  ): Promise<Cluster> {
    const placed: Member[] = []
    for (const member of members) {
      const { name, prefix } = await this.addHost(`kafka${placed.length + 1}`, placed.length + 1)
      if (this.hasSidecars) this.#sidecars.set(name, await Sidecar.inject(this.host(name)))
      const own = typeof member === 'string' ? { target: member } : member
      placed.push({ host: name, ports: [9092, 9093], ...own, prefix })
    }
    return (this.#cluster = await Cluster.prepare(placed, options))
  }

  /**
   * Starts a cluster. If it has three brokers or more, it gets the topic `t`, whose partition N is
   * led by the broker at index N, with replicas on the next two and `min.insync.replicas=2`.
   */
  async startCluster(
    members: readonly (Target | Member)[],
    options: ClusterOptions = {},
  ): Promise<Cluster> {
    const cluster = await this.prepareCluster(members, options)
    await cluster.start()
    const ids = cluster.brokers.map(({ id }) => id)
    if (ids.length < 3) return cluster
    const assignments = new Map(
      ids.map((_id, index) => [index, [...ids, ...ids].slice(index, index + 3)]),
    )
    const configs = { 'min.insync.replicas': '2' }
    const created = await cluster.admin.createTopics([{ name: 't', assignments, configs }])
    created.all()
    await cluster.inSync()
    return cluster
  }

  /** The suite's own process does not depend on the name servers. */
  #writeHostsFile(): string {
    const file = join(this.#dir, 'hosts')
    const lines = [...this.#zone].flatMap(([name, addresses]) =>
      addresses.map((address) => `${address} ${name} ${name.replace(`.${DOMAIN}`, '')}\n`),
    )
    writeFileSync(file, ['127.0.0.1 localhost\n', ...lines].join(''))
    return file
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]()
    for (const server of this.nameServers) server[Symbol.dispose]()
  }
}
