import { Kafka } from '@samsa/client'
import { sleep } from '../../harness/children.ts'
import { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import { freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { javaProperties } from './clients.ts'
import { nodeSettings, openSite, SCRAM_USERS } from './site.ts'
import type { Mechanism, Site } from './site.ts'

/**
 * Between brokers, and with controllers. Apache Kafka's controllers cannot use SCRAM among
 * themselves.
 */
const PAIRS: readonly (readonly [Mechanism, Mechanism])[] = [
  ['SCRAM-SHA-512', 'GSSAPI'],
  ['OAUTHBEARER', 'PLAIN'],
]

export const saslCluster: Suite = {
  name: 'sasl-cluster',
  title:
    'Apache Kafka and Samsa in one cluster over SASL_SSL: quorum, replication, forwarded principals, delegation tokens',
  ownNode: true,
  async run({ node, log }) {
    using site = await openSite(node.dir)
    for (const [ofBrokers, ofControllers] of PAIRS) {
      const settings = {
        ...nodeSettings(site, ['secure', 'controller']),
        'listener.security.protocol.map': 'CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL',
        'inter.broker.listener.name': 'SECURE',
        'sasl.mechanism.inter.broker.protocol': ofBrokers,
        'sasl.mechanism.controller.protocol': ofControllers,
        'connections.max.reauth.ms': '8000',
        // On a busy machine, the first TLS handshake and authentication of a JVM take seconds.
        'initial.broker.registration.timeout.ms': '300000',
        'controller.quorum.request.timeout.ms': '20000',
        'controller.quorum.fetch.timeout.ms': '20000',
        'controller.quorum.election.timeout.ms': '5000',
        'broker.session.timeout.ms': '60000',
      }
      // Both are voters, so every commit needs credentials between them.
      await using cluster = await Cluster.prepare(['kafka', 'samsa'], {
        host: 'localhost',
        settings,
        formatFlags: SCRAM_USERS,
      })
      const addresses: string[] = []
      for (const member of cluster.nodes) {
        addresses.push(`localhost:${await freePort()}`)
        const listeners = `PLAINTEXT://${member.bootstrap},CONTROLLER://${member.controllerAddress},SECURE://${addresses.at(-1)}`
        member.configure({
          listeners: listeners.replaceAll('localhost', '127.0.0.1'),
          'advertised.listeners': listeners,
        })
      }
      await cluster.start()
      const topics = [
        [1, 2],
        [2, 1],
      ].map((replicas) => ({
        name: `led-by-${replicas[0]}`,
        assignments: new Map([[0, replicas]]),
        configs: { 'min.insync.replicas': '2' },
      }))
      await cluster.admin.createTopics(topics)
      for (const address of addresses) await useToken(log, site, address)
      const active = await cluster.activeController()
      log.note(
        `${ofBrokers} between brokers, ${ofControllers} with controllers; the active controller was ${active.target}`,
      )
    }
  },
}

/**
 * The controller must learn the principal from the broker, and both brokers must derive the same
 * password for the token.
 */
async function useToken(log: Transcript, site: Site, bootstrapServers: string): Promise<void> {
  await using kafka = new Kafka({ bootstrapServers, ...javaProperties(site, 'PLAIN') })
  const { tokenId, hmac, owner } = await kafka.admin().createDelegationToken()
  log.equal('the owner of the token', owner, { type: 'User', name: 'alice' })
  const denial = await kafka
    .admin({ saslUsername: 'bob' })
    .listPartitionReassignments()
    .catch(String)
  log.check(
    'the controller denies what a broker forwards for bob',
    /permission|authoriz/i.test(String(denial)),
    String(denial),
  )
  const sasl = {
    mechanism: 'SCRAM-SHA-256',
    username: tokenId,
    password: Buffer.from(hmac).toString('base64'),
    tokenAuth: true,
  } as const
  const producer = kafka.producer({ sasl, enableIdempotence: false })
  const write = async (): Promise<undefined> =>
    void (await Promise.all(
      [1, 2].map((id) => producer.send({ topic: `led-by-${id}`, value: 'v' })),
    ))
  await eventually('both brokers know the token', write)
  // Longer than a session.
  for (let round = 0; round < 20; round++) await Promise.all([write(), sleep(500)])
}
