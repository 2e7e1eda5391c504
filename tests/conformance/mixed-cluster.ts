// Clusters of Apache Kafka and Samsa under the load of three clients. With `--target kafka` all
// nodes are Apache Kafka, which tests the script.
import { setTimeout as sleep } from 'node:timers/promises'
import { Cluster } from '../harness/cluster.ts'
import type { ClusterOptions, Member } from '../harness/cluster.ts'
import { eventually } from '../harness/eventually.ts'
import type { BrokerNode, Target } from '../harness/nodes.ts'
import type { Suite } from '../harness/suite.ts'
import { PARTITIONS } from '../harness/load/ledger.ts'
import { Load } from '../harness/load/load.ts'

/** Frequent snapshots: each implementation then starts from a snapshot that the other wrote. */
const settings = { 'metadata.log.max.record.bytes.between.snapshots': '16384' }

/** Longer than two records of an idle controller take, and shorter than the fetch timeout. */
const LAG_MS = 1200

const nameOf = (node: BrokerNode): string => `node ${node.id} (${node.target})`

/** The `lagging` nodes miss the last records before the kill. */
async function killAndRestart(
  cluster: Cluster,
  load: Load,
  node: BrokerNode,
  lagging: readonly BrokerNode[] = [],
): Promise<void> {
  await cluster.electPreferredLeaders()
  await load.progress('the election of preferred leaders')
  await load.burst()
  for (const other of lagging) other.signal('SIGSTOP')
  if (lagging.length > 0) await sleep(LAG_MS)
  await node.kill()
  for (const other of lagging) other.signal('SIGCONT')
  await load.progress(`the kill of ${nameOf(node)}`)
  await node.start()
  await cluster.inSync()
}

/**
 * Moves all partitions, the coordinators' too, to these brokers. The first one becomes the leader.
 */
async function moveTo(cluster: Cluster, load: Load, replicas: readonly number[]): Promise<void> {
  const topics = [...load.topics, '__consumer_offsets', '__transaction_state']
  const moves = topics.flatMap((topic) =>
    PARTITIONS.map((partition) => ({ topic, partition, replicas })),
  )
  await load.burst()
  ;(await cluster.admin.alterPartitionReassignments(moves)).all()
  await eventually(`all partitions are on ${replicas.join()}`, async () => {
    const partitions = [...(await cluster.admin.describeTopics(topics)).all().values()].flatMap(
      (topic) => topic.partitions,
    )
    const unmoved = partitions.find(
      (partition) =>
        partition.replicas.join() !== replicas.join() || partition.isr.length < replicas.length,
    )
    return unmoved && JSON.stringify(unmoved)
  })
  await cluster.electPreferredLeaders()
  await load.progress(`the move to ${replicas.join()}`)
}

/** Kills the active controller until it is of the given implementation. */
async function activate(cluster: Cluster, load: Load, target: Target): Promise<void> {
  for (let attempt = 0; attempt < 20; attempt++) {
    const active = await cluster.activeController()
    if (active.target === target) return
    // With equal logs, the voter that gives its leader up last mostly wins, which is Apache Kafka's.
    const rivals = cluster.controllers.filter((node) => node !== active && node.target !== target)
    await killAndRestart(cluster, load, active, rivals)
  }
  throw new Error(`no node of ${target} became the active controller`)
}

/** The last member must be a broker of the target. */
function mixed(
  name: string,
  title: string,
  members: (target: Target) => (Target | Member)[],
  options: ClusterOptions,
): Suite {
  return {
    name,
    title: `${title}: each node is killed, partitions move off and onto Samsa`,
    ownNode: true,
    async run({ target, log, smoke }) {
      await using cluster = await Cluster.start(members(target), { settings, ...options })
      using load = await Load.start(cluster, log)
      await load.progress('the start')
      for (const node of cluster.nodes.slice(smoke ? -2 : 0))
        await killAndRestart(cluster, load, node)
      if (smoke) return await load.verify()
      const brokers = cluster.brokers.map(({ id }) => id)
      for (const implementation of new Set(cluster.controllers.map((node) => node.target))) {
        await activate(cluster, load, implementation)
        await moveTo(cluster, load, brokers.slice(0, -1))
        await moveTo(cluster, load, brokers.toReversed())
      }
      await load.verify()
    },
  }
}

function roll(quorum: 'static' | 'dynamic'): Suite {
  return {
    name: `mixed-roll-${quorum}`,
    title: `Three nodes with a ${quorum} quorum roll from Apache Kafka to Samsa and back on the same directories, without an error in a client`,
    ownNode: true,
    async run({ target, log }) {
      await using cluster = await Cluster.start(['kafka', 'kafka', 'kafka'], {
        settings,
        quorum,
        logDirs: quorum === 'static' ? 1 : 2,
      })
      using load = await Load.start(cluster, log)
      await load.progress('the start')
      for (const next of [target, 'kafka'] as const) await load.roll(next)
      await load.verify()
    },
  }
}

const controller = (target: Target): Member => ({ target, roles: 'controller' })
const broker = (target: Target): Member => ({ target, roles: 'broker' })

export const mixedClusterSuites: readonly Suite[] = [
  mixed(
    'mixed-brokers',
    'Three controllers and two brokers of Apache Kafka, one broker of Samsa',
    (ours) => [controller('kafka'), 'kafka', 'kafka', broker(ours)],
    { quorum: 'static' },
  ),
  mixed(
    'mixed-controllers',
    'Three controllers of Samsa with brokers of both',
    (ours) => [controller(ours), controller(ours), broker('kafka'), broker('kafka'), ours],
    { quorum: 'dynamic', logDirs: 2 },
  ),
  mixed('mixed-quorum', 'A quorum and brokers of both', (ours) => ['kafka', 'kafka', ours], {
    quorum: 'dynamic',
  }),
  roll('static'),
  roll('dynamic'),
]
