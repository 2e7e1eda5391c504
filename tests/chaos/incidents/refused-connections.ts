import { sleep } from '../../harness/children.ts'
import type { Host } from '../../harness/lab/host.ts'
import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'
import { checkNothingMoves, timeFailover } from './steady-writer.ts'

const REFUSALS = {
  incoming: 'INPUT -i eth0 -p tcp --syn -j REJECT --reject-with tcp-reset',
  outgoing: 'OUTPUT -o eth0 -p tcp --syn -j REJECT --reject-with tcp-reset',
}

const REFUSED = /Node \d (cannot|could not) connect to kafka\d:909\d.*/
const DEAD = /Broker 3 \S+ is down\. Connecting to it fails: .*/

/** Refuses new connections and resets the open ones. One script does it, to keep to the time. */
async function reload(host: Host, seconds: number, ...rules: string[]): Promise<void> {
  await host.shell(`
    export XTABLES_LOCKFILE=xtables.lock
    ${rules.map((rule) => `iptables -A ${rule}`).join('\n')}
    ss --tcp --kill state established
    sleep ${seconds}
    iptables -F`)
}

export const firewallReload = incident({
  name: 'firewall-reload',
  title: 'A firewall refuses and resets connections for a moment, and no leader moves',
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target])
    for (const role of ['controller', 'broker']) {
      const active = await cluster.activeController()
      const host = lab.host(role === 'controller' ? active : cluster.node((active.id % 3) + 1))
      await checkNothingMoves(lab, log, `the ${role}, both directions`, () =>
        reload(host, 0.8, REFUSALS.incoming, REFUSALS.outgoing),
      )
      for (const [direction, rule] of Object.entries(REFUSALS))
        await checkNothingMoves(lab, log, `the ${role}, ${direction}`, () => reload(host, 3, rule))
      if (target === 'samsa') await checkDoctorNames(lab, log, REFUSED, { isOver: true })
    }
  },
})

export const sidecarRestart = incident({
  name: 'sidecar-restart',
  title: 'Envoy is the sidecar of each node. Its restart moves no leader, and a killed node does',
  sidecars: true,
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target])
    for (const role of ['controller', 'broker']) {
      const active = await cluster.activeController()
      const sidecar = lab.sidecar(
        role === 'controller' ? active : cluster.node((active.id % 3) + 1),
      )
      await checkNothingMoves(lab, log, `the sidecar of the ${role}`, async () => {
        await sidecar.kill()
        await sleep(2500)
        await sidecar.start()
      })
      if (target === 'samsa') await checkDoctorNames(lab, log, REFUSED, { isOver: true })
    }
    const seconds = await timeFailover(lab, ((await cluster.activeController()).id % 3) + 1)
    log.check('the session of a killed broker expires', seconds < 15, `${seconds} s`)
    log.note(`a killed leader stalls a producer for ${seconds.toFixed(1)} s`)
  },
})

export const kafkaBroker = incident({
  name: 'kafka-broker',
  title: "A broker of Apache Kafka is fenced early by Samsa's controller only if it is dead",
  async play(lab, { log }) {
    await lab.startCluster([
      'samsa',
      { target: 'samsa', roles: 'broker' },
      { target: 'kafka', roles: 'broker' },
    ])
    await checkNothingMoves(lab, log, 'incoming', () =>
      reload(lab.host('kafka3'), 4, REFUSALS.incoming),
    )
    log.note(`its death stalls a producer for ${(await timeFailover(lab, 3)).toFixed(1)} s`)
    await checkDoctorNames(lab, log, DEAD)
    const isEarly = lab.cluster.node(1).output().includes('broker 3 is silent, and')
    log.check('it is fenced before its session expires', isEarly || lab.hasSidecars)
  },
})

export const kafkaController = incident({
  name: 'kafka-controller',
  title: "Apache Kafka's controller skips the reports in the heartbeats of Samsa's brokers",
  async play(lab, { log }) {
    const broker = { target: 'samsa', roles: 'broker' } as const
    const witness = (await lab.startCluster(['kafka', broker, broker])).node(2)
    const logged = witness.output().length
    log.note(`a killed leader stalls a producer for ${(await timeFailover(lab, 3)).toFixed(1)} s`)
    await checkDoctorNames(lab, log, DEAD)
    const lines = witness.output().slice(logged)
    log.check(
      'the other broker reports it',
      lines.includes('reporting a broker') || lab.hasSidecars,
    )
    log.check('its heartbeats succeed', !/heartbeat .* failed|was fenced/.test(lines), lines)
  },
})
