// One node with a listener for each kind of store, and clients of Java, librdkafka, kafkajs and
// Samsa with certificates.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import type { Credentials } from '@samsa/node-runtime/certificates'
import { Kafka } from '@samsa/client'
import { Kafka as OurKafkaJs } from '@samsa/kafkajs'
import kafkajs from 'kafkajs'
import { kcat } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, CHEAP_JVM, freePort } from '../../harness/nodes.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'

type Properties = Readonly<Record<string, string>>

const SLOW_MS = 120_000
const PASSWORD = 'not-secret'
/** Only a node that writes this subject exactly as Java does finds the super user. */
const ALICE = String.raw`E=a@example.org,CN=Alice,O=Shop\, Inc`
const RULES = String.raw`RULE:^1.2.840.113549.1.9.1=#160d61406578616d706c652e6f7267,CN=(.*),O=Shop\\\\, Inc$/$1/L,DEFAULT`

/** A certificate authority that writes stores into a folder, and returns their settings. */
class Stores {
  readonly ca: Credentials
  readonly #dir: string
  #count = 0

  constructor(ca: Credentials, dir: string) {
    this.ca = ca
    this.#dir = dir
  }

  issue(subject: string, hosts: readonly string[] = ['127.0.0.1']): Promise<Credentials> {
    return issueCertificate(this.ca, { subject, hosts, nowMs: Date.now(), days: 90 })
  }

  file(text: string): string {
    const path = join(this.#dir, `store-${this.#count++}`)
    writeFileSync(path, text)
    return path
  }

  truststore(): Properties {
    return {
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': this.file(this.ca.certificate),
    }
  }

  async keystore(subject: string, type: string): Promise<Properties> {
    const { key, certificate } = await this.issue(subject)
    const oneLine = (pem: string): string => pem.replaceAll('\n', ' ')
    if (type === 'INLINE')
      return {
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': oneLine(key),
        'ssl.keystore.certificate.chain': oneLine(certificate),
      }
    const pem = this.file(key + certificate)
    if (type === 'PEM') return { 'ssl.keystore.type': type, 'ssl.keystore.location': pem }
    await mustRun('openssl', [
      'pkcs12',
      '-export',
      '-in',
      pem,
      '-out',
      `${pem}.PKCS12`,
      '-passout',
      `pass:${PASSWORD}`,
    ])
    if (type === 'JKS') {
      const from = ['-srckeystore', `${pem}.PKCS12`, '-srcstorepass', PASSWORD]
      const to = ['-destkeystore', `${pem}.JKS`, '-deststorepass', PASSWORD, '-deststoretype', type]
      await mustRun(
        'keytool',
        [...CHEAP_JVM.map((flag) => `-J${flag}`), '-importkeystore', ...from, ...to],
        { timeoutMs: SLOW_MS },
      )
    }
    return {
      'ssl.keystore.type': type,
      'ssl.keystore.location': `${pem}.${type}`,
      'ssl.keystore.password': PASSWORD,
    }
  }
}

const LISTENERS: Readonly<Record<string, Properties>> = {
  PEM: {},
  INLINE: { 'ssl.client.auth': 'requested' },
  PKCS12: {
    'ssl.enabled.protocols': 'TLSv1.2',
    'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  },
  JKS: {},
}

export const tls: Suite = {
  name: 'tls',
  title:
    'TLS with every kind of store, certificates as users, rejected handshakes, new certificates without a restart',
  ownNode: true,
  async run(context) {
    const node = await BrokerNode.prepare(context.target, { cheapJvm: true })
    try {
      const stores = new Stores(
        await createCa({ subject: 'CN=authority', nowMs: Date.now(), days: 90 }),
        node.dir,
      )
      const addresses = await configure(node, stores)
      await node.format()
      await node.start()
      await using admin = new Kafka({ bootstrapServers: node.bootstrap }).admin()
      ;(await admin.createTopics([{ name: 'secret', partitions: 1 }])).all()
      for (const [type, address] of addresses) await commandLines(context, stores, type, address)
      await libraries(context, stores, addresses.get('PEM') ?? '')
      await renewal({ ...context, node }, stores, addresses.get('PEM') ?? '')
    } finally {
      await node.kill()
      node.remove()
    }
  },
}

async function configure(node: BrokerNode, stores: Stores): Promise<ReadonlyMap<string, string>> {
  const addresses = new Map<string, string>()
  for (const [name, own] of Object.entries(LISTENERS)) {
    addresses.set(name, `127.0.0.1:${await freePort()}`)
    const settings = Object.entries({ ...own, ...(await stores.keystore('CN=node', name)) })
    node.configure(
      Object.fromEntries(
        settings.map(([key, value]) => [`listener.name.${name.toLowerCase()}.${key}`, value]),
      ),
    )
  }
  const listeners = [
    ['PLAINTEXT', node.bootstrap],
    ['CONTROLLER', node.controllerAddress],
    ...addresses,
  ]
    .map((listener) => listener.join('://'))
    .join()
  node.configure({
    listeners,
    'advertised.listeners': listeners,
    'listener.security.protocol.map': [
      'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      ...addresses.keys().map((name) => `${name}:SSL`),
    ].join(),
    ...stores.truststore(),
    'ssl.client.auth': 'required',
    'ssl.principal.mapping.rules': RULES,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:alice',
  })
  return addresses
}

/** Apache's tool and ours get the same file. Only Alice may see the topic. */
async function commandLines(
  { log, tools }: SuiteContext,
  stores: Stores,
  type: string,
  address: string,
): Promise<void> {
  const list = async (name: string, properties: Properties, expected: RegExp): Promise<void> => {
    const lines = Object.entries({ 'security.protocol': 'SSL', ...properties }).map(
      (entry) => `${entry.join('=')}\n`,
    )
    const args = [
      '--bootstrap-server',
      address,
      '--list',
      '--command-config',
      stores.file(lines.join('')),
    ]
    const [program = '', ...ours] = BrokerNode.samsa(['tool', 'kafka-topics', ...args])
    const outcomes = {
      Apache: await tools.run('TopicCommand', args, '', SLOW_MS),
      Samsa: await run(program, ours, { timeoutMs: SLOW_MS }),
    }
    for (const [tool, { code, stdout, stderr }] of Object.entries(outcomes)) {
      log.check(
        `${type}, ${name}, tool of ${tool}`,
        expected.test(`${code} ${stdout}`.trim()),
        `${code} ${stdout} ${stderr.slice(0, 500)}`,
      )
    }
  }
  await list(
    'Alice',
    { ...stores.truststore(), ...(await stores.keystore(ALICE, type)) },
    /^0 secret$/,
  )
  if (type === 'INLINE') await list('no certificate', stores.truststore(), /^0 secret$/)
  if (type !== 'PEM') return
  await list('Bob', { ...stores.truststore(), ...(await stores.keystore('CN=Bob', type)) }, /^0$/)
  await list('no certificate', stores.truststore(), /^1 .*handshake/)
  await list('no truststore', {}, /^1 .*SSL handshake failed/)
}

async function libraries({ log }: SuiteContext, stores: Stores, address: string): Promise<void> {
  const { key, certificate } = await stores.issue(ALICE)
  const ssl = { ca: [stores.ca.certificate], cert: certificate, key }
  const value = 'x'.repeat(500_000)
  const config = { brokers: [address], ssl, logLevel: 0 as const, connectionTimeout: SLOW_MS }
  for (const producer of [
    new kafkajs.Kafka(config).producer(),
    new OurKafkaJs(config).producer(),
  ]) {
    await producer.connect()
    await producer.send({ topic: 'secret', messages: [{ value }] })
    await producer.disconnect()
  }
  await using producer = new Kafka({ bootstrapServers: address, ssl }).producer()
  await producer.send({ topic: 'secret', value })
  const settings = [
    'security.protocol=SSL',
    `ssl.ca.pem=${ssl.ca.join()}`,
    `ssl.certificate.pem=${certificate}`,
    `ssl.key.pem=${key}`,
  ]
  const args = [
    '-b',
    address,
    '-C',
    '-e',
    '-m',
    '60',
    '-t',
    'secret',
    ...settings.flatMap((setting) => ['-X', setting]),
  ]
  const { stdout, stderr } = await run(await kcat(), args, { timeoutMs: SLOW_MS })
  log.check('librdkafka reads what three clients wrote', stdout === `${value}\n`.repeat(3), stderr)
}

async function renewal(
  { log, tools, node }: SuiteContext,
  stores: Stores,
  address: string,
): Promise<void> {
  const alice = await stores.issue(ALICE)
  const options = {
    host: '127.0.0.1',
    port: Number(address.split(':')[1]),
    ca: stores.ca.certificate,
    cert: alice.certificate,
    key: alice.key,
  }
  const served = (): Promise<string> =>
    new Promise((resolve, reject) => {
      const socket = connect(options, () => {
        resolve(String(socket.getPeerX509Certificate()))
        socket.destroy()
      }).on('error', reject)
    })
  const alter = async ({ key, certificate }: Credentials): Promise<string> => {
    const change = `listener.name.pem.ssl.keystore.location=${stores.file(key + certificate)}`
    const args = [
      '--bootstrap-server',
      node.bootstrap,
      '--alter',
      '--broker',
      '1',
      '--add-config',
      change,
    ]
    const { code, stderr } = await tools.run('ConfigCommand', args, '', SLOW_MS)
    return `${code} ${stderr
      .match(/Invalid\w+Exception|Keystore \w+ do(es)? not match/g)
      ?.slice(0, 2)
      .join(' ')}`
  }
  const open = connect(options)
    .resume()
    .on('error', () => {})
  await log.step('another subject', async () => alter(await stores.issue('CN=other')))
  await log.step('another host name', async () =>
    alter(await stores.issue('CN=node', ['example.org'])),
  )
  const next = await stores.issue('CN=node', ['127.0.0.1', 'example.org'])
  await log.step('one more host name', () => alter(next))
  await eventually('the new certificate is served', async () =>
    (await served()) === next.certificate ? undefined : 'it is the old one',
  )
  log.check('an open connection stays open', !open.destroyed)
  open.destroy()
}
