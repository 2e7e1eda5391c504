import { eventually } from '../../harness/eventually.ts'
import type { Lab } from '../../harness/lab/lab.ts'
import { BrokerNode } from '../../harness/nodes.ts'
import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

/** Each has a timeout of 10 s or more, which a connection to the silent host would use up. */
const commands = (lab: Lab): string[][] => {
  const servers = ['--bootstrap-server', lab.bootstrap]
  const controllers = ['--bootstrap-controller', lab.bootstrap.replaceAll('9092', '9093')]
  return [
    ...[
      'topics list',
      'topics create fresh --replication-factor 2',
      'topics describe t',
      'produce t',
      'consume t --from-beginning --until-end',
      'groups list',
      'transactions list',
      'tool kafka-topics --describe',
      'tool kafka-configs --alter --topic t --add-config retention.ms=1000000',
      'tool kafka-get-offsets --topic t',
      'tool kafka-consumer-groups --list',
      'tool kafka-log-dirs --describe',
      'tool kafka-console-consumer --topic t --from-beginning --max-messages 1',
    ].map((line) => [...line.split(' '), ...servers]),
    ['tool', 'kafka-metadata-quorum', ...controllers, 'describe', '--status'],
  ]
}

export const silentHost = incident({
  name: 'silent-host',
  title: 'A host loses its power, and commands that have it among their bootstrap servers work',
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target], {
      // A cluster creates this topic only while it has enough brokers.
      settings: { 'offsets.topic.replication.factor': '2' },
    })
    const lost = cluster.node(3)
    await using _silence = await lab.host(lost).silence()
    await lost.kill()
    await checkDoctorNames(lab, log, /Broker 3 \S+ is down\. .*does not respond/)
    await eventually('the cluster has fenced it', async () => {
      const { nodes } = await cluster.admin.describeCluster({ timeoutMs: 5000 })
      return nodes.length === 2 ? undefined : `${nodes.length} brokers`
    })

    for (const args of commands(lab)) {
      const { code, stderr } = await lab.operator.run(BrokerNode.samsa(args), { stdin: 'x\n' })
      log.check(args.join(' '), code === 0, stderr)
    }
  },
})
