import type { ClusterOptions, KafkaConfig } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { LoggerLevels, World } from '@samsa/ports'
import { buildClusterOptions } from '@samsa/service-kit/cluster'
import { simLogging } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { assert } from '@samsa/stdx'
import type { Clients } from './cluster/clients.ts'
import type { Fault } from './cluster/fault-schedule.ts'
import type { WatchedCluster } from './cluster/watched-cluster.ts'
import { credentialsFor } from './access.ts'

/** Longer than the sessions of the services' groups. */
const LONGEST_OUTAGE_MS = 15_000
const PREPARE_MS = 60_000
const FINISH_MS = 300_000

/** The machines of the services, and the workloads of their users. */
export class Stage {
  readonly cluster: WatchedCluster
  readonly bootstrapServers: string
  readonly #clients: Clients
  readonly #servers: SimNode[] = []
  readonly #disturbed = new Set<SimNode>()
  readonly #workloads = new Map<SimNode, 'preparing' | 'suffering' | 'done'>()

  constructor(clients: Clients) {
    this.#clients = clients
    this.cluster = clients.cluster
    this.bootstrapServers = this.cluster.plan.brokers.map((id) => `node${id}:9092`).join()
  }

  /** Whether all faults have ended. */
  get isCalm(): boolean {
    return this.#clients.isCalm && this.#disturbed.size === 0
  }

  config(
    world: World,
    user: 'app' | 'admin' = 'app',
  ): KafkaConfig & { world: World; bootstrapServers: string } {
    return { world, bootstrapServers: this.bootstrapServers, ...credentialsFor(user) }
  }

  options(world: World): ClusterOptions {
    const { world: _, ...config } = this.config(world)
    return buildClusterOptions(world, config)
  }

  logging(host: string): LoggerLevels {
    const { print } = this.cluster
    return simLogging(print && ((line) => print(`${host} ${line}`)))
  }

  /** Starts machines that the faults hit. If `main` rejects, the simulation fails. */
  serve(
    hosts: readonly string[],
    main: (world: World, host: string) => void | Promise<void>,
  ): void {
    for (const host of hosts) {
      const machine = this.cluster.simulation.node(host, (world) => main(world, host))
      this.#servers.push(machine)
      machine.start()
    }
  }

  /**
   * Starts a workload. The faults begin when all workloads have called `suffer`, which resolves when
   * they are over.
   */
  play(name: string, workload: (world: World, suffer: () => Promise<void>) => Promise<void>): void {
    const machine = this.cluster.simulation.node(name, async (world) => {
      await workload(world, async () => {
        this.#workloads.set(machine, 'suffering')
        while (!this.isCalm) await sleep(world.clock, 500)
      })
      this.#workloads.set(machine, 'done')
      machine.kill()
    })
    this.#workloads.set(machine, 'preparing')
    machine.start()
  }

  /** Ends the services on these machines. */
  end(hosts: readonly string[]): void {
    for (const machine of this.#servers) if (hosts.includes(machine.name)) machine.kill()
  }

  async prepared(): Promise<void> {
    await this.#leave('preparing', PREPARE_MS)
  }

  /** Waits for the checks of the workloads, and ends the services. */
  async finish(): Promise<void> {
    await this.#leave('suffering', FINISH_MS)
    for (const machine of this.#servers) machine.kill()
  }

  /** Kills, pauses or cuts off a service, in half of the cases until its group has noticed. */
  disturb(...[schedule]: Parameters<Fault>): ReturnType<Fault> {
    const { prng } = schedule
    const { simulation } = this.cluster
    const machine = prng.pick(this.#servers.filter((server) => !this.#disturbed.has(server)))
    if (machine === undefined) return undefined
    const others = simulation.nodes.flatMap((node) => (node === machine ? [] : node.name))
    const kind = prng.pick(['kill', 'losePower', 'pause', 'cut'] as const)
    this.cluster.print?.(`service ${machine.name}: ${kind}`)
    this.#disturbed.add(machine)
    const mend =
      kind === 'cut'
        ? schedule.cut([machine.name], others)
        : () => machine[kind === 'pause' ? 'resume' : 'start']()
    if (kind !== 'cut') machine[kind]()
    return () =>
      simulation.after(prng.chance(0.5) ? 0 : prng.below(LONGEST_OUTAGE_MS), () => {
        this.#disturbed.delete(machine)
        mend()
      })
  }

  async #leave(phase: 'preparing' | 'suffering', limitMs: number): Promise<void> {
    const { simulation } = this.cluster
    const behind = (): string[] =>
      [...this.#workloads].flatMap(([{ name }, found]) => (found === phase ? name : []))
    for (const endMs = simulation.nowMs + limitMs; behind().length > 0; await simulation.run(500))
      assert(simulation.nowMs < endMs, () => `no recovery: ${behind().join()} still ${phase}`)
  }
}
