import { eventually } from '../../harness/eventually.ts'
import type { BrokerNode } from '../../harness/nodes.ts'
import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'
import { timeFailover } from './steady-writer.ts'

function untilLogged(node: BrokerNode, line: RegExp): Promise<void> {
  const obstacle = (): string | undefined =>
    line.test(node.output()) ? undefined : node.output().slice(-3000)
  return eventually(`node ${node.id} logs ${line}`, obstacle, 30_000)
}

export const killedBroker = incident({
  name: 'killed-broker',
  title:
    'A leader is killed, then the active controller. Both are replaced soon, with logged causes',
  async play(lab, { log }) {
    const cluster = await lab.startCluster(['samsa', 'samsa', 'samsa'])
    const evidence = lab.hasSidecars ? 'sent no heartbeat' : 'is silent, and .* refuses connections'
    for (const role of ['leader', 'controller']) {
      const { id } = await cluster.activeController()
      const killed = cluster.node(role === 'controller' ? id : (id % 3) + 1)
      const seconds = await timeFailover(lab, killed.id)
      log.note(`a killed ${role} stalls a producer for ${seconds.toFixed(1)} s`)
      const active = await cluster.activeController()
      for (const event of ['fenced a broker', 'elected a leader', 'changed the ISR'])
        await untilLogged(active, new RegExp(`${event} .*broker ${killed.id} ${evidence}`))
      if (role === 'controller')
        await untilLogged(active, new RegExp(`leader of the quorum .*the leader ${id} `))
      const cause = `Broker ${killed.id} \\S+ is down\\. Connecting to it fails: .*`
      await checkDoctorNames(lab, log, new RegExp(cause))
      await killed.start()
      await cluster.inSync()
    }
  },
})

export const frozenBroker = incident({
  name: 'frozen-broker',
  title: 'The process of a broker stands still. Both it and the controller log that',
  async play(lab, { log }) {
    const cluster = await lab.startCluster(['samsa', 'samsa', 'samsa'])
    const active = await cluster.activeController()
    const frozen = cluster.node((active.id % 3) + 1)
    frozen.signal('SIGSTOP')
    await untilLogged(active, new RegExp(`fenced a broker .*broker ${frozen.id} sent no heartbeat`))
    await checkDoctorNames(lab, log, /Broker \d \S+ is down\. .*it does not respond/)
    frozen.signal('SIGCONT')
    await checkDoctorNames(lab, log, /Node \d stood still for \d+ s/, { isOver: true })
    await untilLogged(frozen, /WARN .*the event loop was blocked.*blockedMs=\d{4}/)
    await cluster.inSync()
    await untilLogged(active, /changed the ISR .*joined=.*a follower has caught up/)
  },
})
