// Incidents in which each broker responds as if all were well.
import { BrokerNode } from '../../harness/nodes.ts'
import type { Lab } from '../../harness/lab/lab.ts'
import { eventually } from '../../harness/eventually.ts'
import { checkDoctorIsContent, checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

/** Waits until `/health/ready` of a node of Samsa has this status. */
function untilReadiness(lab: Lab, node: BrokerNode, status: number): Promise<void> {
  const script = `fetch('http://127.0.0.1:9404/health/ready').then((r) => console.log(r.status))`
  const obstacle = async (): Promise<string | undefined> => {
    const { stdout, stderr } = await lab.host(node).run([process.execPath, '-e', script])
    return Number(stdout) === status ? undefined : stdout + stderr
  }
  return eventually(`node ${node.id} has the status ${status}`, obstacle, 30_000)
}

export const isolatedBroker = incident({
  name: 'isolated-broker',
  title: 'A broker cannot reach the controller, while clients still reach it',
  async play(lab, { target, log }) {
    const broker = { target, roles: 'broker' } as const
    const isolated = (await lab.startCluster([target, broker, broker])).node(3)
    const args = ['-b', isolated.bootstrap]
    {
      await using _rule = await lab.host(isolated).firewall('OUTPUT -p tcp --dport 9093 -j DROP')
      const cause = /Broker 3 \S+ is cut off from the active controller, which has fenced it/
      await checkDoctorNames(lab, log, cause, { args })
      const { code, stdout } = await lab.operator.samsa('cluster', 'status', ...args)
      const isTrue = code === 1 && /broker 3 .* isolated +0 +0 of 3/.test(stdout)
      log.check('asked there, the status is that of the controller', isTrue, stdout)
      if (target === 'samsa') await untilReadiness(lab, isolated, 503)
    }
    await checkDoctorIsContent(lab, log)
    if (target === 'samsa') await untilReadiness(lab, isolated, 200)
  },
})

export const oneSidedRefusal = incident({
  name: 'one-sided-refusal',
  title: 'A firewall keeps rejecting the connections of one broker to another',
  async play(lab, { log }) {
    const broker = { target: 'samsa', roles: 'broker' } as const
    await lab.startCluster(['samsa', broker, broker])
    const host = lab.host('kafka2')
    {
      await using _rule = await host.rejectConnections('outgoing', 9092)
      await host.resetConnections('dport = :9092')
      await checkDoctorNames(lab, log, /Node 2 cannot connect to kafka\d:9092: .*ECONNREFUSED.*/)
    }
    await checkDoctorIsContent(lab, log)
  },
})

export const lostQuorum = incident({
  name: 'lost-quorum',
  title: 'Two of three dedicated controllers are killed, and the broker keeps its old metadata',
  async play(lab, { target, log }) {
    const controller = { target, roles: 'controller' } as const
    const broker = { target, roles: 'broker' } as const
    const cluster = await lab.startCluster([controller, controller, controller, broker])
    const survivor = await cluster.activeController()
    await Promise.all(
      cluster.controllers.filter((node) => node !== survivor).map((node) => node.kill()),
    )
    await checkDoctorNames(lab, log, /No active controller responds/)
    const { code, stdout } = await lab.operator.samsa('cluster', 'status', '-b', lab.bootstrap)
    log.check('the status is unknown', code === 1 && /broker 4 .* unknown/.test(stdout), stdout)
    if (target !== 'samsa') return
    for (const node of [survivor, cluster.node(4)]) await untilReadiness(lab, node, 503)
  },
})

export const twoClusters = incident({
  name: 'two-clusters',
  title: 'A node was formatted as a cluster of its own, and is among the bootstrap servers',
  async play(lab, { target, log }) {
    await lab.startCluster([target])
    const { name, prefix } = await lab.addHost('stray', 2)
    const options = { host: name, prefix, ports: [9092, 9093], cheapJvm: true } as const
    const stray = await BrokerNode.withoutPeers(target, options)
    const args = ['-b', `${lab.bootstrap},${stray.bootstrap}`]
    await stray.format()
    await stray.start()
    await checkDoctorNames(lab, log, /have the same cluster id, but separate quorums/, { args })
    await stray.kill()
    await checkDoctorNames(lab, log, /stray:9092 was given, but no broker responds there/, { args })

    stray.configure({ 'log.dirs': `${stray.dir}/other` })
    const format = ['storage', 'format', '--standalone', '-t', 'b3RoZXItY2x1c3Rlci0wMQ']
    await lab.host(name).samsa(...format, '-c', stray.properties)
    await stray.start()
    await checkDoctorNames(lab, log, /The addresses belong to different clusters/, { args })
    const { code, stdout } = await lab.operator.samsa('cluster', 'status', ...args)
    log.check('the status says so too', code === 1 && /different clusters/.test(stdout), stdout)
  },
})
