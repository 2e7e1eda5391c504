import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Kafka } from '@samsa/client'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { sleep, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode } from '../../harness/nodes.ts'
import type { Target } from '../../harness/nodes.ts'
import type { MemberJob } from './member.ts'

export const SESSION_MS = 4000
const HEARTBEAT_MS = 500

/** How the members of a group are written and started. */
export interface Setup extends Pick<
  MemberJob,
  'api' | 'streams' | 'security' | 'hasSocketFactory'
> {
  readonly consumer?: MemberJob['consumer']
  /** The runtime with its arguments; Node by default. */
  readonly command?: readonly string[]
}

export type Stage = Awaited<ReturnType<typeof startStage>>

/** A broker with short sessions, and a second listener with TLS and SASL. */
export async function startStage(target: Target) {
  const validity = { nowMs: Date.now(), days: 1 }
  const ca = await createCa({ subject: 'CN=ca', ...validity })
  const own = await issueCertificate(ca, {
    subject: 'CN=broker',
    hosts: ['localhost'],
    ...validity,
  })
  const times = ['consumer', 'consumer.min', 'streams', 'streams.min'].flatMap((kind) => [
    [`group.${kind}.session.timeout.ms`, String(SESSION_MS)],
    [`group.${kind}.heartbeat.interval.ms`, String(HEARTBEAT_MS)],
  ])
  const security = 'org.apache.kafka.common.security'
  const settings = {
    ...Object.fromEntries(times),
    'group.min.session.timeout.ms': String(SESSION_MS),
    'group.initial.rebalance.delay.ms': '0',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': own.key.replaceAll('\n', '\\n'),
    'ssl.keystore.certificate.chain': own.certificate.replaceAll('\n', '\\n'),
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256,OAUTHBEARER',
    'listener.name.secure.scram-sha-256.sasl.jaas.config': `${security}.scram.ScramLoginModule required;`,
    'listener.name.secure.oauthbearer.sasl.jaas.config': `${security}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";`,
  }
  const node = await BrokerNode.prepare(target, { settings, cheapJvm: true })
  const bootstrapServers = await node.addListener('SECURE', 'SASL_SSL')
  await node.format(['--standalone', '--add-scram', 'SCRAM-SHA-256=[name=alice,password=secret]'])
  await node.start()
  const kafka = new Kafka({ bootstrapServers: node.bootstrap })
  return {
    node,
    secure: { bootstrapServers, ssl: { ca: ca.certificate } },
    admin: kafka.admin(),
    producer: kafka.producer(),
    async [Symbol.asyncDispose]() {
      await kafka.close()
      await node.kill()
      node.remove()
    },
  }
}

let groupCount = 0

/** A group whose members are processes, and its topic of one partition. */
export class Group {
  readonly handled: { name: string; member: ChildProcess; atMs: number }[] = []
  /** What the members have written to standard error. */
  warnings = ''
  readonly #topic = `blocked-${groupCount++}`
  readonly #stage: Stage
  readonly #setup: Setup
  readonly members: ChildProcess[] = []
  #sent = 0

  constructor(stage: Stage, setup: Setup) {
    this.#stage = stage
    this.#setup = setup
  }

  get names(): string[] {
    return this.handled.map(({ name }) => name)
  }

  async create(): Promise<void> {
    const topics = [this.#topic, `${this.#topic}-out`].map((name) => ({ name, partitions: 1 }))
    ;(await this.#stage.admin.createTopics(topics)).all()
  }

  startMember(): void {
    const { node, secure } = this.#stage
    const { command: [program = process.execPath, ...args] = [], consumer, ...setup } = this.#setup
    const times = { sessionTimeoutMs: SESSION_MS, heartbeatIntervalMs: HEARTBEAT_MS }
    const job: MemberJob = {
      ...setup,
      topic: this.#topic,
      folder: node.dir,
      client: setup.security === undefined ? { bootstrapServers: node.bootstrap } : secure,
      consumer: { ...(consumer?.groupProtocol !== 'consumer' && times), ...consumer },
    }
    const member = start(program, [
      ...args,
      join(import.meta.dirname, 'member.ts'),
      JSON.stringify(job),
    ])
    createInterface(member.stdout).on('line', (name) =>
      this.handled.push({ name, member, atMs: performance.now() }),
    )
    member.stderr.on('data', (text) => (this.warnings += text))
    this.members.push(member)
  }

  /** Starts a member, and waits until all members have heard of it. */
  async join(): Promise<void> {
    this.startMember()
    await this.until(
      'the member has joined',
      async () => (await this.memberIds()).length === this.members.length,
    )
    await sleep(6 * HEARTBEAT_MS)
  }

  async memberIds(): Promise<string[]> {
    const { admin } = this.#stage
    const { streams = {} } = this.#setup
    const groups = await ('groupProtocol' in streams
      ? admin.describeStreamsGroups([this.#topic])
      : admin.describeConsumerGroups([this.#topic]))
    return groups
      .one(this.#topic)
      .members.map(({ memberId }) => memberId)
      .toSorted()
  }

  /** Writes records in one batch: how long each blocks, by its name. */
  async send(blocksMs: Record<string, number>): Promise<void> {
    const records = Object.entries(blocksMs).map((entry) => ({ value: `"${entry.join(':')}"` }))
    this.#sent += records.length
    await this.#stage.producer.sendBatch(this.#topic, records)
  }

  async untilCommitted(): Promise<void> {
    const topic = this.#topic
    await this.until('all records are committed', async () => {
      const groups = await this.#stage.admin.listConsumerGroupOffsets({
        [topic]: [{ topic, partition: 0 }],
      })
      return groups.one(topic).one(`${topic}-0`)?.offset === this.#sent
    })
  }

  /** Waits for the call of a handler with this index. */
  async call(index: number): Promise<Group['handled'][number]> {
    await this.until(`call ${index} has begun`, () => this.handled.length > index)
    return this.handled[index] ?? assert.fail()
  }

  async until(goal: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    await eventually(
      goal,
      async () => ((await holds()) ? undefined : `handled ${this.names.join()}`),
      90_000,
    )
  }

  [Symbol.dispose](): void {
    for (const member of this.members) member.kill('SIGKILL')
  }
}
