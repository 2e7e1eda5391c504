// Java connectors on a node with TLS, passwords and ACLs have the permissions of their owners.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { connectState } from '@samsa/stdx/inventory'
import { SecuredPlatform } from '../../e2e/access/secured-platform.ts'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import { checkInventory } from '../../harness/inventory.ts'
import type { Suite } from '../../harness/suite.ts'
import { javaProcess, javaSettings, jdbcSink, postgresSource } from './java-plugins.ts'
import { becomes } from './pipeline.ts'

type Config = Readonly<Record<string, string>>

const TOPIC_CREATION = {
  'topic.creation.default.partitions': '1',
  'topic.creation.default.replication.factor': '1',
}

export const javaSecured: Suite = {
  name: 'connect-java-secured',
  title: 'Java connectors on a secured node act as their owners',
  ownNode: true,
  async run({ log }) {
    const settings = { ...(await javaSettings()), 'exactly.once.source.support': 'enabled' }
    await using database = await Database.start('postgresql', { wal_level: 'logical' })
    await database.query(`CREATE TABLE orders (id int PRIMARY KEY, item text);
      CREATE TABLE copy (LIKE orders INCLUDING ALL); INSERT INTO orders VALUES (1, 'lamp')`)
    await using platform = new SecuredPlatform()
    await platform.secure()
    const overrides = Object.entries(settings).map(([key, value]) => `connect.${key}=${value}`)
    await platform.start(...overrides)
    await platform.addUser('ops', 'admin', 'owner team.*')
    await platform.addUser('app', 'owner *')
    await platform.asAdmin('topics create payroll')
    const scene = new Scene(platform, database)
    for (const step of ['copy', 'deny', 'hide', 'restart'] as const)
      await log.step(step, () => scene[step](overrides).then(() => 'holds'))
    if (log.problems.length > 0) log.note(platform.node.complaints.slice(-10).join('\n'))
  },
}

class Scene {
  readonly #platform: SecuredPlatform
  readonly #database: Database

  constructor(platform: SecuredPlatform, database: Database) {
    this.#platform = platform
    this.#database = database
  }

  /** Exactly once, and through the registry with the user's own password. */
  async copy(): Promise<void> {
    const ca = readFileSync(join(this.#platform.node.dir, 'samsa-security/ca.pem'), 'utf8')
    const avro = {
      'value.converter': 'io.confluent.connect.avro.AvroConverter',
      'value.converter.schema.registry.url': this.#platform.node.row('Schemas'),
      'value.converter.basic.auth.user.info': `ops:${this.#platform.user('ops').password}`,
      'value.converter.schema.registry.ssl.truststore.type': 'PEM',
      'value.converter.schema.registry.ssl.truststore.certificates': ca,
    }
    await this.#put('ops', 'read', { ...this.#source('team'), ...avro })
    await this.#platform.serves('Connect', '/connectors/read/topics', /team.public.orders/)
    await this.#put('ops', 'write', { ...this.#sink('team.public.orders'), ...avro })
    await becomes('the copy', () => this.#database.value('SELECT item FROM copy'), 'lamp')
    const declared = await checkInventory(
      this.#platform.user('admin').kafka.admin(),
      /^(team\.|payroll$)/,
    )
    const ofJava = [...declared].filter(({ component }) => component === 'connect-java')
    assert.equal(ofJava.length, connectState('').length)
  }

  async deny(): Promise<void> {
    const into = (topic: string): Config => ({
      transforms: 'route',
      'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.route.regex': '.*',
      'transforms.route.replacement': topic,
    })
    const asApp = {
      'consumer.override.sasl.username': 'app',
      'consumer.override.sasl.password': 'wrong',
    }
    const cases: [user: string, Config, RegExp][] = [
      ['ops', this.#sink('payroll'), /Not authorized to access topics: \[payroll/],
      ['ops', { ...this.#source('thief'), ...into('payroll') }, /payroll/],
      [
        'ops',
        { ...this.#sink('team.public.orders'), 'consumer.override.group.id': 'billing' },
        /billing/,
      ],
      ['ops', { ...this.#sink('payroll'), ...asApp }, /Authentication/],
      ['admin', this.#sink('_samsa-connect_java-configs'), /Not authorized/],
      ['admin', this.#sink('_samsa-connect-configs'), /Not authorized/],
    ]
    for (const [index, [user, config]] of cases.entries())
      await this.#put(user, `case-${index}`, config)
    for (const [index, [, , trace]] of cases.entries()) {
      const pattern = new RegExp(`"id":0,"state":"FAILED".*${trace.source}`)
      await this.#platform.serves('Connect', `/connectors/case-${index}/status`, pattern)
      await this.#request('admin', `DELETE /connectors/case-${index}`)
    }
    assert.equal(
      (await this.#platform.asAdmin('consume payroll --from-beginning --until-end')).out,
      '',
    )
    for (const line of ['DELETE /connectors/read', 'GET /connectors/read/config'])
      assert.equal((await this.#request('app', line)).status, 403)
    const keystore = { ...this.#source('files'), 'database.sslkey': 'samsa-security/ca-key.pem' }
    const { status, body } = await this.#request('ops', 'PUT /connectors/files/config', keystore)
    assert.match(`${status} ${body}`, /^400.*connector.file.directories/)
    const topics = await this.#platform.user('app').kafka.admin().listTopics()
    assert.ok(topics.every(({ name }) => !name.includes('_java')))
  }

  async hide(): Promise<void> {
    const paths = ['', '/tasks', '/diagnostics'].map((rest) => `/connectors/read${rest}`)
    for (const path of paths) {
      const { status, body } = await this.#request('admin', `GET ${path}`)
      assert.equal(status, 200)
      assert.doesNotMatch(body, /the-password|PlainLoginModule/)
      assert.ok(!body.includes(this.#platform.user('ops').password), path)
    }
    assert.doesNotMatch(this.#platform.node.output, /the-password|PlainLoginModule/)
    await this.#platform.serves('Connect', '/connectors?expand=owner', /"read":{"owner":"User:ops"/)
    const patched = await this.#request('ops', 'PATCH /connectors/write/config', {
      'tasks.max': '2',
    })
    assert.match(patched.body, /"connection.password":"\[hidden\]"/)
    const { headers } = this.#platform.user('admin')
    const listed = await this.#platform.request('Console', 'POST /api/connectors', headers, {})
    assert.match(listed.body, /"name":"read"/)
  }

  /** The node stops its JVM and starts another, whose tasks outlast an outage of the registry. */
  async restart(overrides: readonly string[]): Promise<void> {
    const { node } = this.#platform
    const { pid } = javaProcess(node.output)
    const { host } = new URL(node.row('Schemas'))
    assert.equal(await node.stop(), 0)
    await eventually('the JVM ends', () => void assert.throws(() => process.kill(pid, 0)), 10_000)
    await this.#database.query("UPDATE orders SET item = 'desk'")
    await this.#platform.start(...overrides)
    await eventually('a task misses the registry at its former port', () =>
      node.output.includes('A Java task waits for the registry') ? undefined : 'it does not',
    )
    await using _forwarder = await forward(host, new URL(node.row('Schemas')).host)
    await becomes('the copy', () => this.#database.value('SELECT item FROM copy'), 'desk')
  }

  #source(prefix: string): Config {
    const offsets = { 'offsets.storage.topic': 'team.offsets' }
    return { ...postgresSource(this.#database, prefix), ...TOPIC_CREATION, ...offsets }
  }

  #sink(topics: string): Config {
    return { ...jdbcSink(this.#database, topics, 'copy'), 'primary.key.mode': 'record_key' }
  }

  #request(user: string, line: string, body?: Config) {
    return this.#platform.request('Connect', line, this.#platform.user(user).headers, body)
  }

  async #put(user: string, name: string, config: Config): Promise<void> {
    const { status, body } = await this.#request(user, `PUT /connectors/${name}/config`, config)
    assert.equal(status, 201, body)
  }
}

/** Both are `host:port` on loopback. */
async function forward(from: string, to: string): Promise<AsyncDisposable> {
  const [port, target] = [from, to].map((address) => Number(address.split(':')[1]))
  const closed = new AbortController()
  const server = createServer((client) => {
    const upstream = connect({ port: target ?? 0, host: '127.0.0.1', signal: closed.signal })
    pipeline(client, upstream, client, () => undefined)
  })
  await once(server.listen({ port, host: '127.0.0.1', signal: closed.signal }), 'listening')
  return { [Symbol.asyncDispose]: async () => closed.abort() }
}
