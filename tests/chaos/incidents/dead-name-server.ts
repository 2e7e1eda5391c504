import { Kafka } from '@samsa/client'
import { sleep } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

const PARTITIONS = [0, 1, 2]
/** Longer than the 30 s for which Java caches an address. */
const EXPIRY_MS = 32_000
/** The failover takes under 2 s. A single lookup by the system would take 5 s. */
const LIMIT_MS = 4500

export const deadNameServer = incident({
  name: 'dead-name-server',
  title:
    'The first name server is dead and the second one slow when the active controller is killed',
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target])
    await using kafka = new Kafka({ bootstrapServers: lab.bootstrap })
    const producer = kafka.producer()
    const write = (): Promise<unknown> =>
      Promise.all(
        PARTITIONS.map((partition) => producer.send({ topic: 't', partition, value: 'x' })),
      )
    await write()
    const [first, second] = lab.nameServers
    first.state = 'dead'
    // Nodes of Apache Kafka do not report on themselves.
    const who = target === 'samsa' ? 'Node \\d' : 'This machine'
    const cause = `${who} has a problem with .*: the name server ${first.address} does not respond`
    await checkDoctorNames(lab, log, new RegExp(cause))
    const listed = await lab.operator.samsa('topics', 'list', '-b', lab.bootstrap)
    log.check('a new command uses the second name server', listed.code === 0, listed.stderr)
    second.delayMs = 3000
    if (target === 'kafka') await sleep(EXPIRY_MS)
    else {
      const pattern = new RegExp(`the name server ${first.address} does not respond`)
      await eventually('the nodes log the dead name server', () =>
        cluster.nodes.every((node) => pattern.test(node.output())) ? undefined : 'not yet',
      )
    }

    const active = await cluster.activeController()
    await active.kill()
    const killedMs = performance.now()
    await write()
    const tookMs = Math.round(performance.now() - killedMs)
    log.note(`all partitions took writes ${tookMs} ms after the kill`)
    if (target === 'samsa') log.check('the failover is quick', tookMs < LIMIT_MS, `${tookMs} ms`)

    // The node has no earlier addresses, and each of its lookups is slower than the quorum's timeout.
    await active.start()
    await cluster.inSync()
  },
})
