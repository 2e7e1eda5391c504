// What the recipes in examples/ for Druid, Pinot and NiFi have in common: a secured Samsa, the
// shell of a reader, and a topic of orders. Their suites are isolated, so the recipes' files and
// commands run unchanged, on the default ports.
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

import { Kafka, readClientFile } from '@samsa/client'
import { avro, SchemaRegistryClient, schemaSerializer } from '@samsa/serde'

import { repositoryDir } from '../../../harness/artifacts.ts'
import { eventually } from '../../../harness/eventually.ts'
import { GuideShell, readBlocks } from '../../../harness/guide.ts'
import { SamsaProcess } from '../../../harness/samsa-process.ts'
import type { Transcript } from '../../../harness/suite.ts'

interface Order {
  readonly id: number
  readonly country: string
  readonly cents: number
  readonly placedAt: number
}

export const FIELDS = [
  { name: 'id', type: 'int' },
  { name: 'country', type: 'string' },
  { name: 'cents', type: 'int' },
  { name: 'placedAt', type: 'long' },
]

type Encoder = (order: Order, topic: string) => Promise<Uint8Array | string | null>
const json: Encoder = async (order) => JSON.stringify(order)

const COUNTRIES = ['BR', 'DE', 'JP', 'PT']
const TRANSACTIONS = 20
const ORDERS_PER_TRANSACTION = 250

export class Recipe implements AsyncDisposable {
  readonly shell: GuideShell
  readonly #committed = new Map<string, Order[]>()
  readonly #name: string
  readonly #log: Transcript
  readonly #startOptions: readonly string[]
  readonly #samsa = new SamsaProcess()
  #lastId = 0

  /** `name` is a folder in examples/. */
  constructor(name: string, log: Transcript, startOptions: readonly string[] = []) {
    this.#startOptions = startOptions
    this.#name = name
    this.#log = log
    this.shell = new GuideShell(log)
  }

  /** Starts Samsa, and follows the recipe's first section. */
  async prepare(): Promise<void> {
    cpSync(join(repositoryDir, 'examples', this.#name), this.shell.dir, { recursive: true })
    await this.#samsa.run('secure')
    await this.#samsa.start(['start', ...this.#startOptions])
    await this.shell.run(
      `ln -s ${this.#samsa.dir}/samsa-security .`,
      'export SAMSA_COMMAND_CONFIG=samsa-security/admin.properties',
    )
    await this.follow('Prepare Samsa')
  }

  /** Runs the commands under a heading of the recipe, and returns what they print. */
  follow(heading: string): Promise<string> {
    return this.shell.run(...this.#blocks(heading))
  }

  #blocks(heading: string): string[] {
    return readBlocks(`../examples/${this.#name}/README.md`, heading)
  }

  /** The values of variables that the recipe has exported. */
  async variables(...names: string[]): Promise<Record<string, string>> {
    const values: Record<string, string> = {}
    for (const name of names) values[name] = (await this.shell.run(`printenv ${name}`)).trimEnd()
    return values
  }

  #file(name: string): string {
    return join(this.#samsa.dir, 'samsa-security', name)
  }

  /** Encodes with the order's schema and these further fields, which it registers. */
  avro(...fields: object[]): Encoder {
    const password = /password="(.*)"/.exec(readFileSync(this.#file('admin.properties'), 'utf8'))
    const registry = new SchemaRegistryClient({
      url: 'https://localhost:8081',
      basicAuth: { username: 'admin', password: password?.[1] ?? '' },
      tls: { truststore: { name: 'ca.pem', bytes: readFileSync(this.#file('ca.pem')) } },
    })
    const schema = { type: 'record', name: 'shop.Order', fields: [...FIELDS, ...fields] }
    const serialize = schemaSerializer(registry, avro<Order>(schema))
    return async (order, topic) => serialize(order, { topic, isKey: false, headers: [] })
  }

  /** Writes 5,000 orders in transactions, and aborts every fourth. */
  async placeOrders(encode = json, topic = 'orders'): Promise<void> {
    await using kafka = new Kafka(readClientFile(this.#file('admin.properties')))
    const producer = kafka.producer({ transactionalId: 'shop' })
    await producer.initTransactions()
    for (let number = 1; number <= TRANSACTIONS; number++) {
      const orders = Array.from({ length: ORDERS_PER_TRANSACTION }, () => this.#nextOrder())
      const values = await Promise.all(orders.map((order) => encode(order, topic)))
      producer.beginTransaction()
      await Promise.all(
        values.map((value, index) => producer.send({ topic, key: `${index}`, value })),
      )
      if (number % 4 === 2) await producer.abortTransaction()
      else {
        await producer.commitTransaction()
        this.#committed.set(topic, [...this.committed(topic), ...orders])
      }
    }
  }

  /** The orders of committed transactions. */
  committed(topic = 'orders'): Order[] {
    return this.#committed.get(topic) ?? []
  }

  #nextOrder(): Order {
    const id = ++this.#lastId
    const country = COUNTRIES[id % COUNTRIES.length] ?? ''
    return { id, country, cents: (id * 7919) % 10_000, placedAt: 1_700_000_000_000 + id * 1000 }
  }

  /** Waits until the recipe's query has the totals of the committed orders of each country. */
  async expectTotals(
    step: string,
    parseRows: (response: string) => unknown,
    table = 'orders',
  ): Promise<void> {
    const query = this.#blocks('Query').join('').replace('from orders', `from ${table}`)
    const expected = JSON.stringify(
      COUNTRIES.map((country) => {
        const orders = this.committed(table).filter((order) => order.country === country)
        const sum = (field: 'id' | 'cents'): number =>
          orders.reduce((total, order) => total + order[field], 0)
        return [country, orders.length, sum('id'), sum('cents')]
      }),
    )
    await this.#log.step(step, async () => {
      await eventually(`the rows are ${expected}`, async () => {
        const rows = JSON.stringify(parseRows(await this.shell.run(query)))
        return rows === expected ? undefined : rows
      })
      return expected
    })
  }

  /** kill -9, and a new start. */
  async crashSamsa(): Promise<void> {
    await this.#samsa.stop('SIGKILL')
    await this.#samsa.start(['start', ...this.#startOptions])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.shell[Symbol.asyncDispose]()
    await this.#samsa[Symbol.asyncDispose]()
  }
}
