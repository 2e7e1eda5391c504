import type { Scenario } from '@samsa/sim'
import { assert, Prng } from '@samsa/stdx'
import { DefaultCluster, PARTITIONS, TOPIC } from './incidents/default-cluster.ts'

const SLOW_MS = 5000
/** A failover, a producer's backoff of up to a second, and the pause between two records. */
const LONGEST_STALL_MS = 3500
/** If two voters draw the same delay, the election is repeated after up to this long. */
const SPLIT_VOTE_MS = 2000
const SPLIT_VOTE = /the last election had no winner/

/**
 * The name server becomes slow or fails, and then the active controller is killed. The failover
 * must take as long as without the name server's fault, and the logs must name that fault. In a
 * third of the seeds the name server is slow from the start, and the cluster must form.
 */
async function run(seed: number, print?: (line: string) => void): Promise<void> {
  const prng = new Prng(seed).fork()
  const cluster = new DefaultCluster(seed, print)
  const { simulation } = cluster.nodes
  const { nameServer } = simulation.network
  if (seed % 3 === 0) nameServer.delayMs = SLOW_MS
  const active = await cluster.start()

  // These producers have no connection to the broker that will take over their partition.
  for (const partition of PARTITIONS)
    cluster.repeat(`producer${partition}`, async (world) => {
      const producer = cluster.kafka(world, { bootstrapServers: 'node1:9092' }).producer()
      return () => producer.send({ topic: TOPIC, partition, value: 'x' })
    })
  cluster.repeat('operator', async (world) => {
    const admin = cluster.kafka(world).admin()
    return () => admin.describeMetadataQuorum()
  })
  await simulation.run(nameServer.delayMs * 5 + 3000)

  const fault = prng.pick(['slow', 'dead', 'failing', 'denying'] as const) ?? 'slow'
  cluster.print(`the name server is ${fault}`)
  if (fault === 'slow') nameServer.delayMs = SLOW_MS
  else nameServer.state = fault
  await simulation.run(prng.below(10_000))
  cluster.checkStalls(() => Infinity)
  const count = (pattern: RegExp): number =>
    cluster.lines.filter((line) => pattern.test(line)).length
  const earlierTies = count(SPLIT_VOTE)
  cluster.nodes.machine(active).kill()
  await simulation.run(45_000)
  const ties = count(SPLIT_VOTE) - earlierTies
  cluster.checkStalls(() => LONGEST_STALL_MS + (ties > 0 ? SPLIT_VOTE_MS : 0))

  assert(count(/a problem with the name .*(name server|took more)/) > 0, 'no log names the fault')
  const failures = count(new RegExp(`node${active}:9093.*ECONNREFUSED`))
  const { length } = cluster.nodes.ids
  assert(failures > 0 && failures < length, () => `${failures} lines name the killed controller`)
}

export const scenario: Scenario = { name: 'name-servers', run }
