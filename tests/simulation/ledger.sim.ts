// The ledger of harness/ledger goes through random moves between sites, with the real commands,
// while brokers are killed and paused, and sites are cut off from each other.
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import type { Scenario, Simulation } from '@samsa/sim'
import { assert } from '@samsa/stdx'
import type { Difference } from '../harness/ledger/journal.ts'
import { Ledger } from '../harness/ledger/ledger.ts'
import { Operator } from '../harness/ledger/operator.ts'
import type { Move, Site, Sites } from '../harness/ledger/operator.ts'
import { createNodes, loadModules, SimSite, withWeb } from './ledger/sites.ts'
import type { Setting } from './ledger/sites.ts'

const LIMIT_MS = 1_800_000
/** Shorter than the session of the sink, which would otherwise repeat records without any move. */
const OUTAGE_MS = 4000
const CHAINS: readonly (readonly Move[])[] = [
  ['link', 'failover', 'reverse', 'promote'],
  ['link', 'failover'],
  ['restore'],
  ['link', 'promote'],
  ['link', 'promote', 'reverse', 'failover'],
  ['restore', 'link', 'failover'],
  ['link', 'failover', 'restore'],
]

export const scenario: Scenario = {
  name: 'ledger',
  async run(seed, trace) {
    await loadModules()
    using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-ledger-'))
    const print = trace && ((line: string) => trace(`${simulation.nowMs.toFixed(0)} ${line}`))
    const shape = { size: seed < 1000 ? 1 : 3, folder: folder.path, print } as const
    const nodes = createNodes(seed, shape)
    using simulation: Simulation = nodes.simulation
    let differences: Difference[] | undefined
    const main = async (bare: World): Promise<void> => {
      const world = withWeb(bare)
      const sites = new SimSites({ ...shape, nodes }, world)
      const ledger = new Ledger(world, folder.path)
      const options = { random: (n: number) => world.random.below(n), print: print ?? (() => {}) }
      if (seed >= 100) void sites.disturb(() => ledger.size > 0)
      differences = await new Operator(world, ledger, sites, options)
        .run(CHAINS[seed % CHAINS.length] ?? [])
        .finally(() => ledger.errors.forEach(options.print))
    }
    simulation.node('operator', main).start()
    await simulation.until(() => differences !== undefined, LIMIT_MS)
    const lines = differences?.map(({ book, entry, text }) => `${book} ${entry}: ${text}`)
    assert(lines?.length === 0, () => `the ledger does not balance: ${lines?.join('\n')}`)
    return simulation.nowMs
  },
}

class SimSites implements Sites {
  readonly store = '/backups'
  readonly #setting: Setting
  readonly #world: World
  readonly #all: SimSite[] = []

  constructor(setting: Setting, world: World) {
    this.#setting = setting
    this.#world = world
  }

  async create(): Promise<Site> {
    const site = new SimSite(this.#setting, this.#all.length, this.#world)
    this.#all.push(site)
    await site.start({ isFenced: false })
    return site
  }

  /** Each machine of the standby loses each broker of the primary at a moment of its own. */
  async strike(primary: Site, standby: Site): Promise<void> {
    const { clock, random } = this.#world
    const { simulation } = this.#setting.nodes
    const lengthMs = random.below(OUTAGE_MS)
    for (const ours of this.#machinesOf(standby))
      for (const theirs of this.#machinesOf(primary)) {
        const atMs = random.below(2 * lengthMs + 1)
        if (atMs < lengthMs)
          simulation.after(atMs, () => simulation.network.partition([ours], [theirs]))
      }
    await sleep(clock, lengthMs)
    await primary.kill()
    await sleep(clock, 1000)
    simulation.network.heal()
  }

  /** One fault at a time, for ever. */
  async disturb(hasBegun: () => boolean): Promise<void> {
    const { clock, random } = this.#world
    const { network, prng } = this.#setting.nodes.simulation
    for (;;) {
      await sleep(clock, 2000 + random.below(20_000))
      const running = this.#all.filter(({ isUp }) => isUp)
      const site = prng.pick(running)
      if (site === undefined || !running.every(({ isReady }) => isReady) || !hasBegun()) continue
      const machines = prng.pick(site.brokers) ?? []
      const kind = prng.pick(['kill', 'kill', 'pause', 'cut'] as const) ?? 'cut'
      this.#setting.print?.(`fault: ${kind} ${machines[0]?.name}`)
      const others = running.filter((other) => other !== site)
      if (kind === 'cut')
        for (const other of others)
          network.partition(this.#machinesOf(site), this.#machinesOf(other))
      else for (const machine of machines) machine[kind]()
      await sleep(clock, random.below(OUTAGE_MS))
      if (kind === 'cut') network.heal()
      for (const machine of machines)
        if (machine.isRunning) machine.resume()
        else if (site.isUp) machine.start()
    }
  }

  #machinesOf(site: Site): string[] {
    const machines = this.#all.find((own) => own === site)?.brokers.flat() ?? []
    return machines.map(({ name }) => name)
  }
}
