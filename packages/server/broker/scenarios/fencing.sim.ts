// One incident for each seed, in a cluster with the default timeouts. Firewalls and proxies must not
// get a live broker fenced, and a dead one must be fenced soon.
import type { Refusal, Scenario } from '@samsa/sim'
import { assert, present, Prng } from '@samsa/stdx'
import { FencingCluster } from './fencing/fencing-cluster.ts'

/** A fifth of the stalls that bench/results.md has for Apache Kafka 4.4.0, less a client's part. */
const FAST_MS = { broker: 1600, withController: 2100 }
/** The session timeout, less and plus what the last heartbeat and an election can change. */
const SESSION_MS = { least: 7000, most: 14_000 }

type Incident = (cluster: FencingCluster, prng: Prng) => Promise<void>

const nameOf = (id: number): string => `node${id}`

const incidents: Readonly<Record<string, Incident>> = {
  async 'a host refuses everything for a second'(cluster, prng) {
    const { epoch } = cluster.active
    const [host, others] = splitHosts(cluster, prng)
    await refuse(cluster, prng.between(500, 1100), bothWays(host, others))
    await expectNoMove(cluster)
    assert(cluster.active.epoch === epoch, 'controller unseated: by a second of refusals')
  },
  async 'a host refuses one direction'(cluster, prng) {
    const [host, others] = splitHosts(cluster, prng)
    const rule = present(prng.pick(bothWays(host, others)), 'a direction')
    const port = prng.pick([undefined, undefined, 9092, 9093])
    await refuse(cluster, prng.between(1000, 5000), [{ ...rule, ...(port && { port }) }])
    await expectNoMove(cluster)
  },
  async 'two hosts refuse each other'(cluster, prng) {
    const [host, others] = splitHosts(cluster, prng)
    await refuse(cluster, prng.between(1000, 5000), bothWays(host, [pick(prng, others)]))
    await expectNoMove(cluster)
  },
  async 'two brokers refuse everything'(cluster, prng) {
    const hosts = prng.shuffle(standbyBrokers(cluster)).slice(0, 2).map(nameOf)
    if (hosts.length < 2) return
    const all = cluster.nodes.ids.map(nameOf)
    await refuse(cluster, prng.between(2000, 4000), bothWays(hosts, all))
    await expectNoMove(cluster)
  },
  async 'a sidecar restarts'(cluster, prng) {
    const { simulation } = cluster.nodes
    const id = victim(cluster, prng, cluster.nodes.ids)
    const sidecar = cluster.sidecars.get(id)
    if (sidecar === undefined) return
    simulation.network.stopSidecar(nameOf(id))
    await simulation.run(prng.between(500, 5000))
    sidecar.isRunning = true
    await expectNoMove(cluster)
  },
  async 'a broker is killed'(cluster, prng) {
    const { controllers, brokers, nodes, active } = cluster
    const isSoleController = (id: number): boolean => controllers.length === 1 && id === active.id
    const id = victim(
      cluster,
      prng,
      brokers.filter((broker) => !isSoleController(broker)),
    )
    const killed = new Set([id])
    if (!brokers.includes(active.id) && controllers.length > 1 && prng.chance(0.5))
      killed.add(active.id)
    for (const nodeId of killed) nodes.machine(nodeId).kill()
    const hasWitness = nodes.ids.length > 2 && cluster.sidecars.size === 0
    const fastMs = killed.has(active.id) ? FAST_MS.withController : FAST_MS.broker
    await expectFenced(cluster, [id], hasWitness ? fastMs : SESSION_MS.most)
  },
  async 'two brokers are killed'(cluster, prng) {
    const { nodes, controllers } = cluster
    const ids = prng.shuffle(standbyBrokers(cluster)).slice(0, 2)
    const lostVoters = ids.filter((id) => controllers.includes(id)).length
    if (ids.length < 2 || lostVoters > controllers.length / 2) return
    const killedAtMs = cluster.nowMs
    for (const id of ids) {
      nodes.machine(id).kill()
      await nodes.simulation.run(prng.between(0, prng.pick([10, 2000])))
    }
    await expectFenced(cluster, ids, SESSION_MS.most)
    const early = ids.filter(
      (id) => (cluster.fencedAtMs.get(id) ?? 0) < killedAtMs + SESSION_MS.least,
    )
    assert(early.length < 2, () => `fenced together: brokers ${early.join(' and ')}`)
  },
  async 'a broker is killed and started again'(cluster, prng) {
    const { nodes } = cluster
    const id = victim(cluster, prng, cluster.brokers)
    nodes.machine(id).kill()
    await nodes.simulation.run(prng.between(0, 1200))
    nodes.machine(id).start()
    const isReady = await nodes.simulation.until(() => nodes.isReady(id), 4000)
    assert(isReady, () => `slow restart: broker ${id} waits for its last session`)
    await expectNoMove(cluster, [id])
  },
}

function pick<Item>(prng: Prng, items: readonly Item[]): Item {
  return present(prng.pick(items), 'there is a choice')
}

/** Often the active controller. */
function victim({ active }: FencingCluster, prng: Prng, ids: readonly number[]): number {
  return ids.includes(active.id) && prng.chance(0.4) ? active.id : pick(prng, ids)
}

function standbyBrokers({ brokers, active }: FencingCluster): number[] {
  return brokers.filter((id) => id !== active.id)
}

function splitHosts(cluster: FencingCluster, prng: Prng): [string[], string[]] {
  const { ids } = cluster.nodes
  const id = victim(cluster, prng, ids)
  return [[nameOf(id)], ids.filter((other) => other !== id).map(nameOf)]
}

function bothWays(some: readonly string[], others: readonly string[]): Refusal[] {
  return [
    { from: some, to: others },
    { from: others, to: some },
  ]
}

/** Refuses new connections, and resets the open ones between these hosts in both directions. */
async function refuse(
  { nodes: { simulation } }: FencingCluster,
  durationMs: number,
  rules: readonly Refusal[],
): Promise<void> {
  const ends = rules.map((rule) => simulation.network.refuse(rule))
  for (const { from, to } of rules) simulation.network.resetBetween(from, to)
  await simulation.run(durationMs)
  for (const end of ends) end()
}

async function expectNoMove(cluster: FencingCluster, dead: readonly number[] = []): Promise<void> {
  await cluster.nodes.simulation.run(3000)
  for (const id of cluster.brokers.filter((broker) => !dead.includes(broker))) {
    assert(!cluster.fencedAtMs.has(id), () => `live broker fenced: ${id}`)
    cluster.checkRecords(id)
  }
}

async function expectFenced(
  cluster: FencingCluster,
  ids: readonly number[],
  limitMs: number,
): Promise<void> {
  const areFenced = (): boolean => ids.every((id) => cluster.fencedAtMs.has(id))
  const isInTime = await cluster.nodes.simulation.until(areFenced, limitMs)
  assert(isInTime, () => `slow failover: ${ids.join(' or ')} is not fenced after ${limitMs} ms`)
  await expectNoMove(cluster, ids)
}

export const scenario: Scenario = {
  name: 'fencing',
  async run(seed, print) {
    const prng = new Prng(seed)
    const cluster = new FencingCluster(seed, prng, print)
    await cluster.start(prng)
    const [name, play] = pick(prng, Object.entries(incidents))
    const { brokers, controllers, sidecars, active } = cluster
    print?.(
      `incident: ${name} ${JSON.stringify({ brokers, controllers, sidecars: [...sidecars], active })}`,
    )
    await play(cluster, prng)
    return cluster.nowMs
  },
}
