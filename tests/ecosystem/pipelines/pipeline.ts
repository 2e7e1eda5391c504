import { Kafka } from '@samsa/client'
import type { Admin } from '@samsa/client'
import type { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Transcript } from '../../harness/suite.ts'
import { Instance } from './instance.ts'
import type { Program } from './programs.ts'

const PARTITIONS = [0, 1, 2, 3]
const KEYS = 10
const WRITE_INTERVAL_MS = 200

/**
 * Two instances of a program, with steady input `{"number":N}` and a reader of the committed
 * output.
 */
export class Pipeline implements AsyncDisposable {
  readonly #program: Program
  readonly #admin: Admin
  readonly #log: Transcript
  readonly #kafka: Kafka
  readonly #first: Instance
  readonly #second: Instance
  readonly #results: { number: number; count?: number }[] = []
  #written = 0
  #writer: NodeJS.Timeout | undefined

  constructor(program: Program, command: readonly string[], cluster: Cluster, log: Transcript) {
    const instance = (id: string): Instance =>
      new Instance([...command, cluster.bootstrap, program.name, id], cluster.node(1).dir)
    this.#program = program
    this.#admin = cluster.admin
    this.#log = log
    this.#kafka = new Kafka({ bootstrapServers: cluster.bootstrap })
    this.#first = instance('first')
    this.#second = instance('second')
  }

  /** Starts one instance after the other. */
  async start(): Promise<void> {
    const { name } = this.#program
    ;(
      await this.#admin.createTopics(
        ['in', 'out'].map((end) => ({ name: `${name}-${end}`, partitions: PARTITIONS.length })),
      )
    ).all()
    this.#write()
    this.#read().catch((error: unknown) =>
      this.#log.check(`${name}: the output is read`, false, String(error)),
    )
    this.#first.start()
    await this.continues('the start')
    await this.#join()
    await this.#log.step(`${name}: the group`, async () => {
      const { type, partitionAssignor, members } = await this.#group()
      return JSON.stringify({ type, partitionAssignor, members: members.length })
    })
  }

  /**
   * Ends an instance, waits until the other has its partitions, and starts it without its state.
   */
  async replaceInstance(): Promise<void> {
    if (this.#program.delivery === 'clean stop') {
      await this.#drain()
      await this.#second.stop('SIGTERM')
      this.#write()
    } else await this.#second.stop('SIGKILL')
    await this.continues('the end of an instance')
    await this.#join()
    this.#log.equal(`${this.#program.name}: failures while all brokers run`, this.#failures(), [])
  }

  /** Waits for the results of all input so far, and of one more record with each key. */
  continues(after: string): Promise<void> {
    const start = this.#written
    return this.#until(`continues after ${after}`, () => this.#missing(start, start + KEYS))
  }

  /** Ends the input, and checks the output, the offsets and the topics. */
  async verify(): Promise<void> {
    const { name, delivery, counts } = this.#program
    await this.#drain()
    await this.#until('has committed all input', async () => {
      const offsets = (await this.#admin.listConsumerGroupOffsets({ [name]: null })).one(name).all()
      const sum = PARTITIONS.reduce(
        (all, partition) => all + (offsets.get(`${name}-in-${partition}`)?.offset ?? 0),
        0,
      )
      return sum === this.#written ? undefined : `${sum} of ${this.#written}`
    })
    const { size } = this.#numbers()
    const duplicates = this.#results.length - size
    if (delivery === 'exactly once') {
      const miscounted = this.#results.filter(
        ({ number, count }) => counts && count !== Math.floor(number / KEYS) + 1,
      )
      this.#log.equal(
        `${name}: duplicates and wrong counts`,
        [duplicates, miscounted.slice(0, 3)],
        [0, []],
      )
    }
    await this.#log.step(`${name}: its topics`, () => this.#topics())
    const failures = this.#failures()
    this.#log.note(
      `${name}: ${size} of ${this.#written} records, ${duplicates} duplicates, ${failures.length} failures\n${failures[0]?.slice(-500) ?? ''}`,
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#writer)
    await Promise.all([this.#first.stop('SIGKILL'), this.#second.stop('SIGKILL')])
    await this.#kafka[Symbol.asyncDispose]()
  }

  #write(): void {
    const producer = this.#kafka.producer()
    this.#writer = setInterval(() => {
      const number = this.#written++
      producer
        .send({
          topic: `${this.#program.name}-in`,
          key: `key${number % KEYS}`,
          value: JSON.stringify({ number }),
        })
        .catch((error: unknown) => this.#log.check(`write ${number}`, false, String(error)))
    }, WRITE_INTERVAL_MS)
  }

  /** Stops the input, and waits for its results. */
  #drain(): Promise<void> {
    clearInterval(this.#writer)
    return this.#until('has processed all input', () =>
      this.#missing(this.#written - KEYS, this.#written),
    )
  }

  async #read(): Promise<void> {
    const consumer = this.#kafka.consumer({
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
    })
    consumer.assign(
      PARTITIONS.map((partition) => ({ topic: `${this.#program.name}-out`, partition })),
    )
    for await (const { valueBytes } of consumer) this.#results.push(JSON.parse(String(valueBytes)))
  }

  async #join(): Promise<void> {
    this.#second.start()
    await this.#until('has two members with partitions', async () => {
      const { state, members } = await this.#group()
      const working = members.filter(({ assignment }) =>
        assignment.some(({ topic }) => topic.endsWith('-in')),
      )
      return working.length === 2 && /stable/i.test(state)
        ? undefined
        : `${state} with ${working.length} of ${members.length}`
    })
    await this.continues('a rebalance')
  }

  async #group() {
    return (await this.#admin.describeConsumerGroups([this.#program.name])).one(this.#program.name)
  }

  /**
   * The partitions and settings of all topics of the program, which include those that it has
   * created.
   */
  async #topics(): Promise<string> {
    const lines: string[] = []
    for (const { name } of await this.#admin.listTopics()) {
      if (!name.includes(this.#program.name)) continue
      const { partitions } = (await this.#admin.describeTopics([name])).one(name)
      const [entries = []] = (await this.#admin.describeConfigs([{ type: 'TOPIC', name }]))
        .all()
        .values()
      const own = entries
        .filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
        .map((entry) => `${entry.name}=${entry.value}`)
      lines.push(
        `${name} ${partitions.length} x ${partitions[0]?.replicas.length} ${own.sort().join()}`,
      )
    }
    return lines.sort().join('\n')
  }

  /**
   * All numbers below `end` must be there. A lossy program only needs a result for each key from
   * `start` on.
   */
  #missing(start: number, end: number): string | undefined {
    const found = this.#numbers()
    if (this.#program.delivery === 'lossy rebalances') {
      const keys = new Set(
        [...found].filter((number) => number >= start).map((number) => number % KEYS),
      )
      return keys.size === KEYS ? undefined : `${keys.size} keys have results from ${start} on`
    }
    const missing = Array.from({ length: end }, (_, number) => number).filter(
      (number) => !found.has(number),
    )
    return missing.length === 0
      ? undefined
      : `${missing.length} of ${end} numbers are missing, first ${missing[0]}`
  }

  #numbers(): Set<number> {
    return new Set(this.#results.map(({ number }) => number))
  }

  #failures(): string[] {
    return [...this.#first.failures, ...this.#second.failures]
  }

  async #until(goal: string, obstacle: Parameters<typeof eventually>[1]): Promise<void> {
    try {
      await eventually(`${this.#program.name} ${goal}`, obstacle)
    } catch (error) {
      const outputs = [this.#first.output, this.#second.output, ...this.#failures().slice(-1)]
      throw new Error([String(error), ...outputs].join('\n---\n'), { cause: error })
    }
  }
}
