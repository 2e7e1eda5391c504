import assert from 'node:assert/strict'
import { Kafka, partitionForKey } from '@samsa/client'
import type { KeyPartitioner, Producer } from '@samsa/client'
import { exchange } from '@samsa/http'
import { retry, sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import type { SimNode, Simulation } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import { Statements } from './statements.ts'

export const BOOTSTRAP = 'broker:9092'
export const PORT = 8088

const KEYS = Array.from({ length: 40 }, (_, index) => `k${index}`)
const CHANGES = 4
/** Longer than a session, so that the others go on without the server. */
const ABSENCE_MS = 25_000

interface Stage {
  readonly simulation: Simulation
  readonly world: World
  readonly servers: readonly SimNode[]
  /** The names of the servers that have begun a swap, as they do so. */
  readonly swaps: string[]
  readonly note: ((line: string) => void) | undefined
}

interface Entity {
  readonly statementText: string
  readonly commandStatus: object
  readonly warnings: object
}

interface Listed {
  readonly id: string
  readonly state: string
  readonly lag: number | null
  readonly rebuild: { readonly phase: string } | null
}

export class Workload {
  readonly #stage: Stage
  readonly #random: Prng
  readonly #statements: Statements
  readonly #kafka: Kafka
  readonly #producer: Producer
  readonly #partitioner: KeyPartitioner
  readonly #partitions = new Map<string, number>()
  #events = 0

  constructor(stage: Stage) {
    this.#stage = stage
    this.#random = new Prng(stage.simulation.seed)
    this.#statements = new Statements(this.#random)
    this.#kafka = new Kafka({ bootstrapServers: BOOTSTRAP, world: stage.world })
    this.#producer = this.#kafka.producer()
    this.#partitioner = this.#random.chance(0.3) ? 'librdkafka' : 'default'
  }

  async run(): Promise<void> {
    const statements = this.#statements
    for (const name of ['events', 'items', 'labels']) {
      const partitions = 1 + this.#random.below(3)
      this.#partitions.set(name, partitions)
      await this.#kafka.admin().createTopics([
        { name, partitions },
        { name: `${name}2`, partitions: 1 },
      ])
    }
    for (const key of KEYS) await this.#send('labels', key, { label: key })
    for (let round = 0; round < 10; round++) await this.#write()
    await this.#execute(`SET 'auto.offset.reset' = 'earliest'; ${statements.sources()}
      ${statements.nextTable()} ${statements.nextStream()} ${statements.topicReader()}
      CREATE TABLE dependent AS SELECT key1, c0 FROM seen;`)
    const load = { isOver: false }
    const writing = (async () => {
      while (!load.isOver) await this.#write().then(() => this.#sleep(this.#random.below(1500)))
    })()
    await this.#sleep(5000)
    for (let round = 0; round < CHANGES; round++) {
      await this.#change()
      await this.#disturb()
    }
    load.isOver = true
    await writing
    await this.#check()
  }

  async #write(): Promise<void> {
    const random = this.#random
    const row = (id: number) => ({
      id,
      g: KEYS[random.below(8)],
      v: random.below(10),
      s: { a: random.below(10), b: random.below(10) },
    })
    for (let count = 0; count < 3; count++) {
      await this.#send('events', random.pick(KEYS)!, row(this.#events++))
      await this.#send('items', random.pick(KEYS)!, random.chance(0.2) ? null : row(0))
    }
  }

  /** The copy of each topic keeps its one partition. */
  async #send(topic: string, key: string, row: object | null): Promise<void> {
    const count = this.#partitions.get(topic) ?? 1
    const partition = partitionForKey(Buffer.from(key), count, this.#partitioner)
    const value = row && JSON.stringify(row)
    await this.#producer.sendAll([
      { topic, partition, key, value },
      { topic: `${topic}2`, key, value },
    ])
  }

  async #change(): Promise<void> {
    const random = this.#random
    const statements = this.#statements
    const kind = random.pick([
      'replace',
      'replace',
      'widen',
      'grow',
      'grow',
      'drop',
      'terminate',
    ] as const)
    if (kind === 'grow')
      return await this.#grow(random.pick([statements.input, 'events', 'labels'])!)
    const queries = await this.#listQueries()
    const idOf = (name: string) => queries.find(({ id }) => id.includes(name))
    if (kind === 'widen') statements.isWide = true
    const before = {
      replace: '',
      widen: statements.sources(),
      drop: "DROP TABLE result; SET 'auto.offset.reset' = 'earliest';",
      terminate: `TERMINATE ${idOf('RESULT')?.id};`,
    }[kind!]
    const changesStream = idOf('LABELLED')?.rebuild === null && random.chance(0.5)
    await this.#execute(
      `${before} ${statements.nextTable()} ${changesStream ? statements.nextStream() : ''}`,
    )
  }

  async #grow(topic: string): Promise<void> {
    const total = (this.#partitions.get(topic) ?? 1) + 1 + this.#random.below(2)
    this.#stage.note?.(`${topic} gets ${total} partitions`)
    ;(await this.#kafka.admin().createPartitions({ [topic]: { total } })).all()
    this.#partitions.set(topic, total)
  }

  /** Half of the faults hit the server of a swap in the middle of it. */
  async #disturb(): Promise<void> {
    const { simulation, servers, swaps, note } = this.#stage
    const random = this.#random
    const aims = random.chance(0.5)
    swaps.length = 0
    for (let polls = aims ? 1500 : 0; polls > 0 && swaps.length === 0; polls--)
      await this.#sleep(10)
    await this.#sleep(random.below(aims ? 120 : 5000))
    const server = servers.find(({ name }) => aims && name === swaps[0]) ?? random.pick(servers)!
    const fault = random.pick(['none', 'kill', 'kill all', 'freeze', 'cut off'])
    note?.(`fault: ${fault} ${server.name}`)
    if (fault === 'none') return
    if (fault === 'freeze') server.pause()
    if (fault === 'cut off') simulation.network.partition([server.name], ['broker'])
    if (fault === 'kill') server.kill()
    if (fault === 'kill all') for (const victim of servers) victim.kill()
    await this.#sleep(random.chance(0.5) ? ABSENCE_MS : 500)
    if (fault === 'freeze') server.resume()
    simulation.network.heal()
    for (const stopped of servers) if (!stopped.isRunning) stopped.start()
    await this.#sleep(2000)
  }

  async #check(): Promise<void> {
    await this.#execute(this.#statements.afresh() + this.#statements.topicReader())
    await this.#eventually(async () => {
      for (const { id, state, lag } of await this.#listQueries())
        if (state !== 'RUNNING' || lag !== 0) assert.fail(`${id} is ${state} with a lag of ${lag}`)
    })
    const expected = await this.#rows('SELECT * FROM afresh ORDER BY key1;')
    assert.deepEqual(await this.#rows('SELECT * FROM result ORDER BY key1;'), expected)
    assert.deepEqual(await this.#rows('SELECT * FROM seen ORDER BY key1;'), expected)
    assert.deepEqual(
      await this.#rows('SELECT * FROM dependent ORDER BY key1;'),
      expected.map((row) => row.slice(0, 2)),
    )
    assert.deepEqual(
      await this.#rows('SELECT id, label = key1 FROM labelled ORDER BY id;'),
      Array.from({ length: this.#events }, (_, id) => [id, true]),
    )
    await this.#eventually(async () => {
      const topics = (await this.#kafka.admin().listTopics()).map(({ name }) => name)
      // Each of the four queries has a topic for its dead letters.
      assert.equal(topics.filter((name) => /-(dlt|staged)$/.test(name)).length, 4, topics.join())
    })
  }

  async #execute(ksql: string): Promise<void> {
    const response: Entity[] = JSON.parse(await this.#post('/ksql', { ksql }))
    this.#stage.note?.(`${ksql} ${JSON.stringify(response.map((entity) => entity.commandStatus))}`)
    // Another WHERE on a stream keeps the earlier results, and says so.
    const kept = response.find(({ warnings }) =>
      /only applies to new/.test(JSON.stringify(warnings)),
    )
    if (kept) await this.#execute(`SET 'samsa.replace' = 'rebuild'; ${kept.statementText}`)
  }

  async #listQueries(): Promise<Listed[]> {
    const text = await this.#eventually(() => this.#post('/ksql', { ksql: 'SHOW QUERIES;' }))
    return JSON.parse(text)[0].queries
  }

  async #rows(sql: string): Promise<unknown[][]> {
    const [, ...lines] = (await this.#post('/query-stream', { sql })).trimEnd().split('\n')
    return lines.map((line) => JSON.parse(line))
  }

  async #post(path: string, body: object): Promise<string> {
    const { world, servers } = this.#stage
    const address = { host: this.#random.pick(servers)!.name, port: PORT }
    const request = { method: 'POST', path, body: JSON.stringify(body), timeoutMs: 60_000 }
    const reply = await exchange(world.network, world.clock, address, request)
    assert.equal(reply.status, 200, reply.body)
    return reply.body
  }

  #eventually<T>(check: () => Promise<T>): Promise<T> {
    return retry(this.#stage.world, { backoff: () => 1000, retries: 120 }, check)
  }

  #sleep(delayMs: number): Promise<void> {
    return sleep(this.#stage.world.clock, delayMs)
  }
}
