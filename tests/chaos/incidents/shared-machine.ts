import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

export const sharedMachine = incident({
  name: 'shared-machine',
  title: 'Two brokers with different addresses run on one machine, and a partition is on both',
  async play(lab, { target, log }) {
    const machines = ['big', 'second', 'third', 'big']
    const cluster = await lab.startCluster(
      machines.map((machine, index) => ({
        target,
        roles: index === 0 ? 'broker,controller' : 'broker',
        settings: { 'broker.machine': machine },
      })),
    )
    const samsa = (...args: string[]) => lab.operator.samsa(...args, '-b', lab.bootstrap)
    const countOnBoth = async (topic: string): Promise<number> => {
      const { partitions } = (await cluster.admin.describeTopics([topic])).one(topic)
      return partitions.filter(({ replicas }) => replicas.includes(1) && replicas.includes(4))
        .length
    }
    const isNamed = (text: string): boolean =>
      text.includes('The machine big has more than one replica')
    await checkDoctorNames(lab, log, /The machine big has more than one replica/)
    const before = await samsa('cluster', 'status')
    log.check('cluster status names the machine', isNamed(before.stdout), before.stdout)
    await samsa('topics', 'create', 'fresh', '--partitions', '12', '--replication-factor', '3')
    log.equal('new partitions on both brokers', await countOnBoth('fresh'), 0)
    const grown = await samsa('cluster', 'grow')
    log.check('cluster grow', grown.code === 0, grown.stdout + grown.stderr)
    log.equal(
      'partitions on both afterwards',
      [await countOnBoth('t'), await countOnBoth('fresh')],
      [0, 0],
    )
    const { stdout } = await samsa('cluster', 'status')
    log.check('the finding is gone', !isNamed(stdout), stdout)
  },
})
