import { eventually } from '../../harness/eventually.ts'
import { incident } from './incident.ts'

export const silentHost = incident({
  name: 'silent-host',
  title: 'A host loses its power, and clients that have it among their bootstrap servers work',
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target])
    const lost = cluster.node(3)
    await using _silence = await lab.host(lost).silence()
    await lost.kill()
    await eventually('its partition takes writes', async () => {
      const command = ['kcat', '-P', '-b', lab.bootstrap, '-t', 't', '-p', '2']
      const { code, stderr } = await lab.operator.run(command, { stdin: 'x', timeoutMs: 10_000 })
      return code === 0 ? undefined : stderr
    })
    log.note('a partition of the silent host takes writes')
  },
})
