import { eventually } from '../../harness/eventually.ts'
import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

export const changedAddress = incident({
  name: 'changed-address',
  title: 'A node returns at another address, and its name does not exist in between, like a pod',
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target])
    const node = cluster.node(3)
    const host = lab.host(node)
    await node.kill()
    lab.setName(host.name, [])
    const oldAddress = host.address
    await host.moveTo(oldAddress.replace(/\d+$/, '33'))
    // Nothing responds at the old address, not even with an error.
    await using _silence = await (await lab.addHost('successor', 3)).silence()
    await checkDoctorNames(lab, log, /problem with the name of kafka3: .*/)
    await eventually('the node has been fenced', async () => {
      const { nodes } = await cluster.admin.describeCluster({ timeoutMs: 5000 })
      return nodes.length === 2 ? undefined : `${nodes.length} brokers`
    })

    lab.setName(host.name, [host.address])
    await node.start()
    const startedMs = performance.now()
    await cluster.inSync()
    await cluster.electPreferredLeaders()
    const command = ['kcat', '-P', '-b', lab.bootstrap, '-t', 't', '-p', '2']
    const { code, stderr } = await lab.operator.run(command, { stdin: 'x' })
    log.check('its followers fetch from the new address', code === 0, stderr)
    log.note(`it led its partition ${Math.round(performance.now() - startedMs)} ms after its start`)
  },
})
