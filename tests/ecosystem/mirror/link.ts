// A secured Apache Kafka moves to Samsa with `samsa link`, while nodes of both are killed.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Kafka } from '@samsa/client'
import type { AclBinding } from '@samsa/client'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { kcat, toolHostClassPath } from '../../harness/artifacts.ts'
import { exited, mustRun, run, sleep, start } from '../../harness/children.ts'
import type { Outcome } from '../../harness/children.ts'
import { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import { buildCommand, LoadClient, topicsOf } from '../../harness/load/load-client.ts'
import { Load } from '../../harness/load/load.ts'
import { compareSegments } from '../../harness/load/replicas.ts'
import { BrokerNode, CHEAP_JVM, freePort } from '../../harness/nodes.ts'
import type { Target } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

const TOPICS = topicsOf('java')
const [, TRANSACTIONAL] = TOPICS
const STANDBY = 'standby'
const PROTOCOLS = ['classic', 'consumer'] as const
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
const SCHEMA = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}'

export const linkSuite: Suite = {
  name: 'link',
  title: 'a secured Apache Kafka moves to Samsa with the same offsets, through kills on both sides',
  ownNode: true,
  async run({ node, log, smoke }) {
    await writeCertificates(node.dir)
    await using source = await startSecured('kafka', node.dir)
    await using target = await startSecured('samsa', node.dir)
    await using schemas = await startKafka({ registry: true })
    const move = new Move(log, node.dir, source, target)
    using load = await Load.start(source.cluster, log, ['java'])
    await move.prepare(schemas.registryUrl)
    await move.create(schemas.registryUrl)
    const before = PROTOCOLS.map((protocol) => new Member(source.cluster, protocol))
    await load.progress('the creation of the link')
    for (const { cluster } of smoke ? [] : [source, target])
      for (const victim of [cluster.node(1), cluster.node(2)]) {
        await load.burst()
        await victim.kill()
        await load.progress(`the kill of a node of ${victim.target}`)
        await victim.start()
        await cluster.inSync()
      }
    const early = await move.link('promote', 'old', ...TOPICS, '--timeout', '8')
    log.check(
      'no promotion under load',
      early.code === 1 && /Nothing was promoted/.test(early.stderr),
      early.stderr,
    )
    for (const member of before) await member.stop()
    await load.burst()
    await load.verify()
    load[Symbol.dispose]()
    await move.promote(before)
    await move.failOver()
  },
}

interface Secured extends AsyncDisposable {
  readonly cluster: Cluster
  /** With TLS and SCRAM. */
  readonly servers: string
  readonly registryUrl: string
}

async function writeCertificates(dir: string): Promise<void> {
  const validity = { nowMs: Date.now(), days: 10 }
  const ca = await createCa({ subject: 'CN=authority', ...validity })
  const own = await issueCertificate(ca, { subject: 'CN=node', hosts: ['localhost'], ...validity })
  writeFileSync(join(dir, 'ca.pem'), ca.certificate)
  writeFileSync(join(dir, 'node.pem'), `${own.key}\n${own.certificate}`)
}

/** The nodes and the load use a plaintext listener, as super users. */
async function startSecured(target: Target, dir: string): Promise<Secured> {
  const cluster = await Cluster.prepare([target, target, target], {
    heapMb: 300,
    formatFlags: ['link', 'ann'].flatMap((name) => [
      '--add-scram',
      `SCRAM-SHA-512=[name=${name},password=secret]`,
    ]),
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'default.replication.factor': '3',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(dir, 'node.pem'),
      'listener.name.secure.sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      'listener.name.secure.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
      'listener.name.secure.connections.max.reauth.ms': '20000',
    },
  })
  const servers: string[] = []
  for (const node of cluster.nodes) servers.push(await node.addListener('SECURE', 'SASL_SSL'))
  const port = await freePort()
  if (target === 'samsa') cluster.node(3).configure({ 'registry.listener': String(port) })
  const secured = {
    cluster,
    servers: servers.join(),
    registryUrl: `http://127.0.0.1:${port}`,
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  }
  await cluster.start()
  return secured
}

/** Java's consumer, in the group with the name of its protocol. */
class Member {
  readonly protocol: string
  /** `partition offset` of each record. */
  readonly read = new Set<string>()
  readonly #child: Promise<ReturnType<typeof start>>

  constructor({ bootstrap }: Cluster, protocol: string) {
    this.protocol = protocol
    this.#child = toolHostClassPath().then((classPath) => {
      const jvm = [...CHEAP_JVM, '-Xmx128m', '-cp', classPath, 'interop.GroupMember']
      const child = start('java', [...jvm, bootstrap, protocol, TRANSACTIONAL, protocol, '-'])
      child.stderr.resume()
      createInterface({ input: child.stdout }).on('line', (line) => {
        if (line.startsWith('r ')) this.read.add(line.slice(2))
      })
      return child
    })
  }

  async stop(): Promise<void> {
    const child = await this.#child
    child.stdin.end()
    await exited(child)
  }
}

class Move {
  readonly #log: Transcript
  readonly #dir: string
  readonly #source: Secured
  readonly #target: Secured
  #schemaId = -1

  constructor(log: Transcript, dir: string, source: Secured, target: Secured) {
    this.#log = log
    this.#dir = dir
    this.#source = source
    this.#target = target
  }

  async link(...args: string[]): Promise<Outcome> {
    const [program = '', ...rest] = BrokerNode.samsa([
      'link',
      ...args,
      '-b',
      this.#target.cluster.bootstrap,
    ])
    const outcome = await run(program, rest, { timeoutMs: 400_000 })
    if (this.#log.verbose)
      console.error(`samsa link ${args.join(' ')}\n${outcome.stderr}${outcome.stdout}`)
    return outcome
  }

  /** The link's user may only read. */
  async prepare(registryUrl: string): Promise<void> {
    const { admin } = this.#source.cluster
    const allow = (
      user: string,
      operation: AclBinding['operation'],
      resourceType: AclBinding['resourceType'],
      resourceName: string,
    ): AclBinding => ({
      principal: `User:${user}`,
      host: '*',
      permissionType: 'ALLOW',
      patternType: 'LITERAL',
      operation,
      resourceType,
      resourceName,
    })
    await admin.createTopics([{ name: STANDBY, partitions: 1 }])
    await admin.createAcls([
      allow('link', 'READ', 'TOPIC', '*'),
      allow('link', 'DESCRIBE_CONFIGS', 'TOPIC', '*'),
      allow('link', 'DESCRIBE', 'GROUP', '*'),
      allow('link', 'DESCRIBE', 'CLUSTER', 'kafka-cluster'),
      allow('link', 'DESCRIBE_CONFIGS', 'CLUSTER', 'kafka-cluster'),
      allow('ann', 'WRITE', 'TOPIC', STANDBY),
      allow('ann', 'WRITE', 'TRANSACTIONAL_ID', 'ann'),
    ])
    const registry = new SchemaRegistryClient({ url: registryUrl })
    await registry.register('gone-value', { schema: '"string"' })
    for (const permanent of [false, true]) await registry.deleteSubject('gone-value', { permanent })
    this.#schemaId = (await registry.register('orders-value', { schema: SCHEMA })).id
  }

  async create(registryUrl: string): Promise<void> {
    const create = (password: string): Promise<Outcome> => {
      const file = join(this.#dir, 'source.properties')
      const properties = {
        ...this.#client(this.#source, 'link', password),
        'schema.registry.url': registryUrl,
      }
      writeFileSync(
        file,
        Object.entries(properties)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      )
      return this.link(
        'create',
        'old',
        '--source-config',
        file,
        '--registry',
        this.#target.registryUrl,
      )
    }
    const wrong = await create('wrong')
    this.#log.check(
      'a wrong password is named',
      wrong.code === 1 && /Authentication failed/.test(wrong.stderr),
      wrong.stderr,
    )
    const created = await create('secret')
    if (created.code !== 0) throw new Error(created.stderr)
  }

  async promote(before: readonly Member[]): Promise<void> {
    const [log, source, target] = [this.#log, this.#source.cluster, this.#target.cluster]
    const promoted = await this.link('promote', 'old', ...TOPICS)
    if (promoted.code !== 0) throw new Error(promoted.stderr)
    for (const topic of TOPICS)
      for (const level of ['read_committed', 'read_uncommitted']) {
        const [theirs, ours] = [await dump(source, topic, level), await dump(target, topic, level)]
        log.check(
          `${topic} is the same with ${level}`,
          theirs.join() === ours.join(),
          `${theirs.length} and ${ours.length} records`,
        )
      }
    await compareSegments(target, TOPICS)
    const all = (await dump(source, TRANSACTIONAL, 'read_uncommitted')).map((line) =>
      line.split(' ', 2).join(' '),
    )
    for (const { protocol, read } of before) {
      const rest = all.filter((place) => !read.has(place))
      const member = new Member(target, protocol)
      await eventually(`the group ${protocol} has read the rest`, () =>
        rest.find((place) => !member.read.has(place)),
      )
      await member.stop()
      log.check(`the group ${protocol} has moved in the middle`, read.size > 0 && rest.length > 0)
      log.equal(
        `the group ${protocol} continues at its next record`,
        [...member.read].sort(),
        rest.sort(),
      )
      log.note(`${protocol}: ${read.size} records at the source, the next ${rest.length} here`)
    }
    const registry = new SchemaRegistryClient({ url: this.#target.registryUrl })
    log.equal('the schema has its id', (await registry.schemaById(this.#schemaId)).schema, SCHEMA)
    await this.#writeWithJava()
  }

  async failOver(): Promise<void> {
    const [log, source, target] = [this.#log, this.#source, this.#target]
    await using theirs = new Kafka(this.#client(source, 'ann'))
    const old = theirs.producer({
      transactionalId: 'ann',
      requestTimeoutMs: 2000,
      deliveryTimeoutMs: 20_000,
    })
    await old.initTransactions()
    for (const value of ['committed', 'open']) {
      old.beginTransaction()
      await old.send({ topic: STANDBY, value })
      if (value === 'committed') await old.commitTransaction()
    }
    await eventually('the open transaction is mirrored', async () =>
      (await dump(target.cluster, STANDBY, 'read_uncommitted')).length === 2
        ? undefined
        : 'not yet',
    )
    await source.cluster.kill()
    await old.close({ timeoutMs: 0 }).catch(() => {})
    const { stdout, stderr } = await this.link('failover', 'old')
    log.check(
      'the failover reports the transaction',
      /aborted 1 open transaction/.test(stdout),
      stdout + stderr,
    )
    await using ours = new Kafka(this.#client(target, 'ann'))
    const producer = ours.producer({ transactionalId: 'ann' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: STANDBY, value: 'local' })
    await producer.commitTransaction()
    await sleep(2000)
    const values = (await dump(target.cluster, STANDBY, 'read_committed')).map((line) =>
      line.replace(/^0 (\d+) \d+ +/, '$1 '),
    )
    log.equal('ann writes with the copied ACLs', values, ['0 committed', '4 local'])
    log.equal('the link is deleted', (await this.link('delete', 'old')).code, 0)
  }

  /** Its producers get the ids that those of the source had. */
  async #writeWithJava(): Promise<void> {
    const client = new LoadClient('java', [
      ...(await buildCommand('java')),
      this.#target.cluster.bootstrap,
    ])
    const first = 1_000_000
    let next = first
    await eventually("Java's producers and its read_committed consumer continue", () => {
      client.write(next++)
      return client.hasReached(first + 10) ? undefined : client.status
    }).finally(() => client.kill())
    this.#log.equal('errors after the promotion', client.errors, [])
  }

  #client({ servers }: Secured, user: string, password = 'secret') {
    return {
      'bootstrap.servers': servers,
      'security.protocol': 'SASL_SSL',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': join(this.#dir, 'ca.pem'),
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': `${SCRAM} username="${user}" password="${password}";`,
    } as const
  }
}

/** Partition, offset, timestamp, key and value of each record, as librdkafka reads them. */
async function dump(
  { bootstrap }: Cluster,
  topic: string,
  isolationLevel: string,
): Promise<string[]> {
  const flags = [
    '-C',
    '-e',
    '-q',
    '-X',
    `isolation.level=${isolationLevel}`,
    '-f',
    '%p %o %T %k %s\n',
  ]
  const { stdout } = await mustRun(await kcat(), ['-b', bootstrap, '-t', topic, ...flags], {
    timeoutMs: 120_000,
  })
  return stdout.split('\n').filter(Boolean).sort()
}
