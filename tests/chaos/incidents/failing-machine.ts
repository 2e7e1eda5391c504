// Incidents of one node's clock, disk and object store.
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { Kafka } from '@samsa/client'
import { mustRun, run } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { SUITE_ADDRESS } from '../../harness/lab/lab.ts'
import { installMinio, S3Server } from '../../harness/servers/s3.ts'
import { QUICK_TIERING } from '../../harness/tiered.ts'
import { checkDoctorIsContent, checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

export const clockSkew = incident({
  name: 'clock-skew',
  title: 'The clock of a controller is ahead, and then that of a broker is behind',
  ownClocks: true,
  async play(lab, { target, log }) {
    await lab.startCluster([target, { target, roles: 'broker' }])
    lab.host('kafka1').setClock(600)
    await checkDoctorNames(lab, log, /The clock of node 1 is (59\d|60\d) s ahead/)
    lab.host('kafka1').setClock(0)
    // Apache Kafka tells only the time of its active controller.
    if (target === 'samsa') {
      lab.host('kafka2').setClock(-20)
      await checkDoctorNames(lab, log, /The clock of node 2 is (1\d|2\d) s behind/)
      lab.host('kafka2').setClock(0)
    }
    await checkDoctorIsContent(lab, log)
  },
})

/** Lets the hosts reach a server on the suite's loopback. */
async function forward(port: number): Promise<void> {
  const server = createServer((from) => {
    const to = connect(port, '127.0.0.1')
    pipeline(from, to, from, () => {})
  })
  await once(server.listen(port, SUITE_ADDRESS).unref(), 'listening')
}

export const failingStore = incident({
  name: 'failing-store',
  title: 'The object store of tiered storage refuses connections, and later drops their packets',
  install: installMinio,
  async play(lab, { log }) {
    await using s3 = await S3Server.start()
    await forward(s3.port)
    await lab.startCluster(['samsa'], {
      settings: {
        ...QUICK_TIERING,
        ...s3.tieredSettings,
        'rsm.config.s3.endpoint': `http://${SUITE_ADDRESS}:${s3.port}`,
        'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
        'rlmm.config.remote.log.metadata.topic.min.isr': '1',
      },
    })
    for (const [action, reason] of [
      ['REJECT --reject-with tcp-reset', /fails for broker 1: .*ECONNRE.*/],
      ['DROP', /fails for broker 1: .*(not responded|imed? ?out).*/],
    ] as const) {
      await checkDoctorIsContent(lab, log)
      const rule = `OUTPUT -p tcp --dport ${s3.port} -j ${action}`
      await using _rule = await lab.host('kafka1').firewall(rule)
      await checkDoctorNames(lab, log, reason)
    }
  },
})

export const fullDisk = incident({
  name: 'full-disk',
  title: 'Another program fills one of two disks of a broker, and then the other',
  async play(lab, { log }) {
    // A host sees only the mounts that existed before it.
    const root = mkdtempSync(join(tmpdir(), 'disks-'))
    const [first, second] = [join(root, 'first'), join(root, 'second')]
    for (const disk of [first, second])
      await mustRun('mount', ['--mkdir', '-t', 'tmpfs', '-o', 'size=64m', 'none', disk])
    const settings = { 'log.dirs': `${first}/data,${second}/data` }
    const cluster = await lab.startCluster(['samsa'], { settings })
    await cluster.admin.createTopics([{ name: 't', partitions: 2 }])
    await using kafka = new Kafka({ bootstrapServers: lab.bootstrap })
    const producer = kafka.producer({ deliveryTimeoutMs: 3000, requestTimeoutMs: 1000 })
    const value = 'x'.repeat(100_000)
    const write = (): Promise<unknown> =>
      Promise.allSettled([0, 1].map((partition) => producer.send({ topic: 't', partition, value })))
    await write()

    // On a full disk the next checkpoint would take the directory offline before the warning is seen.
    await mustRun('fallocate', ['--length', '62M', join(second, 'most')])
    await checkDoctorNames(lab, log, /Only .* are free for \S+second\/data of broker 1/)
    await run('cp', ['/dev/zero', second])
    await write()
    await checkDoctorNames(lab, log, /Broker 1 has taken \S+second\/data offline .*ENOSPC.*/)
    await run('cp', ['/dev/zero', first])
    await write()
    const node = cluster.node(1)
    await eventually('the node stops', () => (node.running ? 'it runs' : undefined))
    const onHost = { host: lab.host(node), args: ['-c', node.properties] }
    await checkDoctorNames(lab, log, /The disk of \S+first\/data has only 0 B free/, onHost)
  },
})
