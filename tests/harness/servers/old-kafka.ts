// One broker of an older release of Apache Kafka, with an authorizer and HostedPolicy.java.
// Releases before 3 get a ZooKeeper.
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { oldBrokerClassPath } from '../artifacts.ts'
import { mustRun } from '../children.ts'
import { CHEAP_JVM, CLUSTER_ID, freePort, replicationOn } from '../nodes.ts'
import type { Settings } from '../nodes.ts'
import { Server, condaPackage } from './server.ts'

/** The user of the SASL listener. It has no rights until ACLs grant them. */
export const USER = { username: 'app', password: 'app-secret' }

const MODULES = 'org.apache.kafka.common.security'

/** For a broker with the listeners PLAINTEXT and SASL. */
export const SECURITY = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  'listener.name.sasl.plain.sasl.jaas.config': `${MODULES}.plain.PlainLoginModule required user_${USER.username}="${USER.password}";`,
  'listener.name.sasl.scram-sha-256.sasl.jaas.config': `${MODULES}.scram.ScramLoginModule required;`,
  'listener.name.sasl.oauthbearer.sasl.jaas.config': `${MODULES}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

async function java(version: string, ...args: string[]) {
  // The ZooKeeper client of Kafka 2.1 cannot resolve an address on Java 14 and later.
  const program = version.startsWith('2.1.')
    ? join(await condaPackage('openjdk', '11'), 'bin/java')
    : 'java'
  const classPath = await oldBrokerClassPath(version)
  return { program, args: [...CHEAP_JVM, '-Xmx384m', '-cp', classPath, ...args] }
}

function writeProperties(file: string, settings: Settings): string {
  const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`)
  writeFileSync(file, lines.join(''))
  return file
}

async function knock(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1')
  await once(socket, 'connect')
  socket.destroy()
}

class ZooKeeper extends Server {
  readonly #version: string

  constructor(port: number, version: string) {
    super(port)
    this.#version = version
  }

  protected async command() {
    const file = writeProperties(join(this.dir, 'zoo.cfg'), {
      dataDir: this.dir,
      clientPort: `${this.port}`,
      clientPortAddress: '127.0.0.1',
      forceSync: 'no',
      'admin.enableServer': 'false',
    })
    const main = 'org.apache.zookeeper.server.ZooKeeperServerMain'
    return await java(this.#version, '-Dzookeeper.jmx.log4j.disable=true', main, file)
  }

  protected async probe(): Promise<void> {
    await knock(this.port)
  }
}

export class OldKafka extends Server {
  /** Without authentication, and with all rights. */
  readonly bootstrap = `127.0.0.1:${this.port}`
  /** With PLAIN, SCRAM-SHA-256 and unsigned tokens of OAUTHBEARER. */
  readonly saslBootstrap: string
  readonly #version: string
  readonly #settings: Settings
  #zooKeeper: ZooKeeper | undefined

  private constructor(port: number, saslPort: number, version: string, settings: Settings) {
    super(port)
    this.saslBootstrap = `127.0.0.1:${saslPort}`
    this.#version = version
    this.#settings = settings
  }

  static async start(version: string, settings: Settings = {}): Promise<OldKafka> {
    return await new OldKafka(await freePort(), await freePort(), version, settings).start()
  }

  protected async command() {
    const file = join(this.dir, 'server.properties')
    if (this.#version.startsWith('2.')) await this.#prepareZooKeeper(file)
    else await this.#prepareKraft(file)
    return await java(this.#version, 'kafka.Kafka', file)
  }

  #commonSettings(): Settings {
    return {
      ...SECURITY,
      listeners: `PLAINTEXT://${this.bootstrap},SASL://${this.saslBootstrap}`,
      'delegation.token.master.key': 'tokens',
      'create.topic.policy.class.name': 'HostedPolicy',
      'log.dirs': join(this.dir, 'data'),
      'log.cleaner.dedupe.buffer.size': '4194304',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
      ...replicationOn(1),
      ...this.#settings,
    }
  }

  async #prepareZooKeeper(file: string): Promise<void> {
    this.#zooKeeper = await new ZooKeeper(await freePort(), this.#version).start()
    const address = `127.0.0.1:${this.#zooKeeper.port}`
    writeProperties(file, {
      ...this.#commonSettings(),
      'broker.id': '1',
      'zookeeper.connect': address,
      'zookeeper.session.timeout.ms': '60000',
      'authorizer.class.name': 'kafka.security.auth.SimpleAclAuthorizer',
    })
    await this.#tool(
      `kafka.admin.ConfigCommand --zookeeper ${address} --alter --entity-type users --entity-name ${USER.username} --add-config`,
      `SCRAM-SHA-256=[password=${USER.password}]`,
    )
  }

  async #prepareKraft(file: string): Promise<void> {
    const controller = `127.0.0.1:${await freePort()}`
    const common = this.#commonSettings()
    writeProperties(file, {
      ...common,
      listeners: `${common['listeners']},CONTROLLER://${controller}`,
      'process.roles': 'broker,controller',
      'node.id': '1',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@${controller}`,
      'broker.session.timeout.ms': '60000',
    })
    await this.#tool(
      `kafka.tools.StorageTool format -t ${CLUSTER_ID} --add-scram SCRAM-SHA-256=[name=${USER.username},password=${USER.password}] -c`,
      file,
    )
  }

  async #tool(words: string, lastArgument: string): Promise<void> {
    const { program, args } = await java(this.#version, ...words.split(' '), lastArgument)
    await mustRun(program, args, { timeoutMs: 300_000 })
  }

  protected async probe(): Promise<void> {
    await knock(this.port)
    await using kafka = new Kafka({ bootstrapServers: this.bootstrap })
    const { controller } = await kafka.admin().describeCluster({ timeoutMs: 2000 })
    if (controller === undefined) throw new Error('there is no controller')
  }

  override async remove(): Promise<void> {
    await super.remove()
    await this.#zooKeeper?.remove()
  }
}
