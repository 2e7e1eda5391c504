import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cluster, Member } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Target } from '../../harness/nodes.ts'
import type { TwinOptions, TwinStep } from '../../harness/twin-tools.ts'

export const clusterMembers = (target: Target): Member[] =>
  ['east', 'west', 'north'].map((rack) => ({
    target,
    logDirs: 2,
    heapMb: 256,
    settings: { 'broker.rack': rack, 'auto.leader.rebalance.enable': 'false' },
  }))

const THIRD_DIRECTORY = Buffer.alloc(16, 3).toString('base64url')
const LOG = '__cluster_metadata-0/00000000000000000000.log'
const anyNumbers = (text: string): string =>
  text.replaceAll(/(?<![\w-])(A[\w-]{21}|-?\d+)( ms ago)? */g, 'N$2')
const noNumbers: TwinOptions = { clean: anyNumbers }
const noEpochs: TwinOptions = { clean: (text) => text.replaceAll(/(Epoch: |epoch=)\d+/g, '$1N') }
/**
 * Which of two equally used directories gets a replica depends on the order in which a broker
 * creates the logs.
 */
const anyDirectory = (text: string): string => text.replaceAll(/(?<=\/data-)\d(?="[,\]])/g, 'N')
/**
 * Apache Kafka lists voters in the order of a hash set, which their random directory ids decide.
 */
const sortedVoters: TwinOptions = {
  clean: (text) =>
    text.replaceAll(/(?<=voters \[)[^\]]*/g, (voters) =>
      voters
        .split(/, (?=ReplicaKey)/)
        .sort()
        .join(', '),
    ),
}
const reassign = (verb: string, plan: string): TwinStep => [
  `kafka-reassign-partitions ${verb} --reassignment-json-file <dir>/${plan}.json`,
  { clean: anyDirectory },
]
const DESCRIBE = 'kafka-topics --describe --topic moved'
/** Only the first report is compared. */
const VERIFICATION: TwinStep = [
  'kafka-replica-verification --no-bootstrap --broker-list <broker> --topics-include copied --time -2 --report-interval-ms 500',
  {
    timeoutMs: 120_000,
    stopAt: /max lag is 0 .* at offset 3 /,
    clean: (text) => /max lag is 0 .* at offset 3 .*/.exec(text)?.[0] ?? '',
  },
]

function writePlans(cluster: Cluster): void {
  const write = (name: string, value: object): void =>
    writeFileSync(
      join(cluster.node(1).dir, `${name}.json`),
      JSON.stringify({ version: 1, ...value }),
    )
  const plan = (name: string, partition: number, replicas: number[], more = {}): void =>
    write(name, { partitions: [{ topic: 'moved', partition, replicas, ...more }] })
  write('topics', { topics: [{ topic: 'moved' }] })
  plan('more', 0, [2, 1, 3])
  plan('fewer', 0, [2, 1])
  plan('directory', 1, [2, 1], { log_dirs: ['any', cluster.node(1).logDirs[1]] })
  plan('stuck', 1, [2, 3])
}

/** The tools for the cluster on three nodes: first all are running, then the third is stopped. */
export function clusterLines(cluster: Cluster): TwinStep[] {
  const [first, third] = [cluster.node(1), cluster.node(3)]
  const moved = async (): Promise<void> => {
    await eventually('the moves are complete', async () => {
      const directories = (await cluster.admin.describeLogDirs([1])).one(1)
      if (directories.some(({ replicas }) => replicas.some(({ isFuture }) => isFuture)))
        return 'a replica changes its directory'
      return (await cluster.admin.listPartitionReassignments()).length === 0
        ? undefined
        : 'a reassignment is running'
    })
    await cluster.inSync()
  }
  /**
   * If the leader of the quorum is removed, Apache Kafka's brokers can go on forwarding changes of
   * the voters to it, which fail with NOT_LEADER_OR_FOLLOWER.
   */
  const leaderIsAnother = (): Promise<void> =>
    eventually('another node leads the quorum', async () => {
      if ((await cluster.activeController()) !== third) return undefined
      await cluster.restart(third)
      return 'the third node has led it'
    })
  const removeThird = `kafka-metadata-quorum --before remove-controller -i 3 -d ${THIRD_DIRECTORY}`
  const addThird =
    'kafka-metadata-quorum --before --command-config <dir>/third.properties add-controller'
  writePlans(cluster)
  cpSync(third.properties, join(first.dir, 'third.properties'))
  return [
    leaderIsAnother,
    'kafka-topics --create --topic moved --replica-assignment 1:2,2:1',
    'kafka-topics --create --topic copied --replica-assignment 1:2:3',
    'kafka-topics --create --topic third --replica-assignment 3',
    ['kafka-console-producer --topic copied --sync', { stdin: 'a\nb\nc\n' }],
    VERIFICATION,
    'kafka-cluster list-endpoints',
    'kafka-cluster list-endpoints --controller',
    'kafka-cluster cluster-id --controller',
    ['kafka-metadata-quorum --before describe --status', noNumbers],
    [
      'kafka-metadata-quorum --bootstrap-controller <controller> describe --replication --human-readable',
      noNumbers,
    ],
    ['kafka-features --before describe --node-id 2', noEpochs],
    ['kafka-features --bootstrap-controller <controller> describe --node-id 3', noEpochs],
    'kafka-features --before disable --feature group.version',
    'kafka-features --bootstrap-controller <controller> upgrade --feature group.version=1',
    'kafka-features --before upgrade --release-version 4.4 --dry-run',
    'kafka-features --before downgrade --feature kraft.version=0',
    [
      'kafka-reassign-partitions --generate --topics-to-move-json-file <dir>/topics.json --broker-list 2,3',
      { clean: (text) => anyNumbers(anyDirectory(text)) },
    ],
    'kafka-reassign-partitions --generate --topics-to-move-json-file <dir>/topics.json --broker-list 3',
    reassign('--execute --disallow-replication-factor-change', 'more'),
    reassign('--execute --throttle 1000000', 'more'),
    moved,
    reassign('--verify --preserve-throttles', 'more'),
    'kafka-configs --describe --topic moved',
    reassign('--verify', 'more'),
    reassign('--verify', 'fewer'),
    'kafka-leader-election --election-type preferred --all-topic-partitions',
    reassign('--execute', 'fewer'),
    reassign('--execute --replica-alter-log-dirs-throttle 1000000', 'directory'),
    moved,
    reassign('--verify', 'directory'),
    DESCRIBE,
    [addThird, sortedVoters],
    `${removeThird} --dry-run`,
    removeThird,
    [removeThird, sortedVoters],
    `${addThird} --dry-run`,
    addThird,
    async () => void (await third.stop()),
    'kafka-cluster list-endpoints --include-fenced-brokers',
    'kafka-topics --describe --under-replicated-partitions --topic copied',
    'kafka-topics --describe --unavailable-partitions',
    'kafka-leader-election --election-type preferred --topic third --partition 0',
    'kafka-leader-election --election-type unclean --all-topic-partitions',
    reassign('--execute --throttle 5000', 'stuck'),
    // The tools reject a stopped broker, but the controller accepts it.
    async () =>
      void (
        await cluster.admin.alterPartitionReassignments([
          { topic: 'moved', partition: 1, replicas: [2, 3] },
        ])
      ).all(),
    'kafka-reassign-partitions --list',
    'kafka-reassign-partitions --list --controller',
    DESCRIBE,
    reassign('--verify', 'stuck'),
    reassign('--execute', 'more'),
    reassign('--execute --additional', 'more'),
    reassign('--cancel --preserve-throttles', 'stuck'),
    'kafka-reassign-partitions --list',
    `${removeThird} --unregister`,
    'kafka-cluster unregister-controller --id 3',
    'kafka-cluster unregister --id 3',
    [
      'kafka-storage --no-bootstrap info -c <dir>/third.properties',
      { clean: (text) => text.replaceAll(/directory.id=[\w-]+/g, '') },
    ],
    () => Promise.resolve(cpSync(join(first.logDirs[0] ?? '', LOG), join(first.dir, 'copy', LOG))),
    [
      `kafka-metadata-shell --no-bootstrap --snapshot <dir>/copy/${LOG} find /image/cluster`,
      { until: /brokers\/2\n[^\n3]*\n/ },
    ],
  ]
}
