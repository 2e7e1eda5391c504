// The platform and the servers around it, and what a writer and a reader are.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, readDeadLetter } from '@samsa/client'
import type { Consumer, ConsumerRecord } from '@samsa/client'

import { SchemaRegistryClient } from '@samsa/serde'
import { SqlClient } from '@samsa/sql-client'
import { samsa } from '../../../packages/apps/cli/test/command-line.ts'
import { Database } from '../../harness/databases.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import { S3Server } from '../../harness/servers/s3.ts'
import type { Row, Topic } from './topics.ts'

export interface Writer {
  readonly name: string
  writes(topic: Topic): boolean
  /** False for a value that cannot even be handed to it, such as microseconds in a Date. */
  takes?(row: Row, topic: Topic): boolean
  /** Writes the rows in their order, and returns the errors of those that it rejects. */
  write(site: Site, topic: Topic, rows: readonly Row[]): Promise<Map<Row, string>>
}

/** What a reader gives for a record, or for one of its parts. */
export type Reading =
  | { readonly key?: unknown; readonly value?: unknown }
  | { readonly offset: number; readonly error: string }

export interface Reader {
  readonly name: string
  reads?(topic: Topic): boolean
  /** Whether it may give a time as the stored number, and a decimal as the stored bytes. */
  givesStored?(topic: Topic, part: 'key' | 'value'): boolean
  read(site: Site, topic: Topic): Promise<Reading[]>
}

type ServiceName = 'registry' | 'console' | 'connect' | 'gateway' | 'sql'

interface Platform {
  readonly bootstrapServers: string
  readonly urls: Readonly<Record<ServiceName, string>>
}

export class Site {
  readonly dir: string
  readonly platform: Platform
  readonly database: Database
  readonly s3: S3Server
  readonly kafka: Kafka
  readonly registry: SchemaRegistryClient
  readonly sql: SqlClient
  readonly #offsets: Consumer

  private constructor(dir: string, platform: Platform, database: Database, s3: S3Server) {
    this.dir = dir
    this.platform = platform
    this.database = database
    this.s3 = s3
    this.kafka = new Kafka({ bootstrapServers: platform.bootstrapServers })
    this.#offsets = this.kafka.consumer({})
    this.registry = new SchemaRegistryClient({ url: platform.urls.registry })
    this.sql = new SqlClient({ url: platform.urls.sql })
  }

  /** `stack` ends it. */
  static async start(stack: AsyncDisposableStack): Promise<Site> {
    const node = stack.use(new SamsaProcess())
    const { dir } = node
    mkdirSync(join(dir, 'lake'))
    const database = stack.use(await Database.start('postgresql', { fsync: 'off' }))
    const s3 = stack.use(await S3Server.start())
    const files = `connect.connector.file.directories=${join(dir, 'lake')}`
    await node.start(['start', '-p', '0', '--without', 'monitor', '--override', files])
    const address = (label: string): string => node.row(label).replace(/ .*/, '')
    const urls = {
      registry: address('Schemas'),
      console: address('Console'),
      connect: address('Connect'),
      gateway: address('Gateway'),
      sql: address('SQL'),
    }
    const site = new Site(dir, { bootstrapServers: address('Kafka'), urls }, database, s3)
    stack.use(site.kafka)
    return site
  }

  async createTopic(name: string): Promise<void> {
    await using admin = this.kafka.admin()
    const created = await admin.createTopics([{ name }])
    created.all()
  }

  /** Runs a command in this process, and returns its output. */
  async samsa(line: string, input = ''): Promise<string> {
    const { bootstrapServers, urls } = this.platform
    const { code, out, err } = await samsa(
      `${line} -b ${bootstrapServers} --registry ${urls.registry}`,
      { input },
    )
    if (code !== 0) throw new Error(err)
    return out
  }

  /** A GET, or with a body a POST. Rejects with the message of an error. */
  async request(service: ServiceName, path: string, body?: unknown): Promise<string> {
    const post = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    }
    const response = await fetch(this.platform.urls[service] + path, body === undefined ? {} : post)
    const text = await response.text()
    if (!response.ok) throw new Error(JSON.parse(text).message ?? text)
    return text
  }

  /** Waits for the first records of a topic. */
  async records(topic: string, count: number): Promise<ConsumerRecord[]> {
    await using consumer = this.kafka.consumer({})
    consumer.assign([{ topic, partition: 0, offset: 0 }])
    const signal = AbortSignal.timeout(120_000)
    const records: ConsumerRecord[] = []
    while (records.length < count) records.push(...(await consumer.poll({ signal })))
    return records
  }

  async size(topic: string): Promise<number> {
    const [end = 0] = (await this.#offsets.endOffsets([{ topic, partition: 0 }])).values()
    return end
  }

  async deadLetters(topic: string, count: number): Promise<Reading[]> {
    const letters = (await this.records(topic, count)).map(readDeadLetter)
    return letters.map((letter) => ({
      offset: letter?.offset ?? -1,
      error: letter?.errorMessage ?? '',
    }))
  }
}

export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const cause = error.cause === undefined ? '' : errorText(error.cause)
  return error.message.includes(cause) ? error.message : `${error.message} ${cause}`
}

export async function oneByOne(
  rows: readonly Row[],
  write: (row: Row) => Promise<unknown>,
): Promise<Map<Row, string>> {
  const errors = new Map<Row, string>()
  for (const row of rows) await write(row).catch((error) => errors.set(row, errorText(error)))
  return errors
}

/** For a writer that takes many rows, and ends at the first that it rejects. */
export async function inRuns(
  site: Site,
  topic: Topic,
  rows: readonly Row[],
  write: (rest: readonly Row[]) => Promise<unknown>,
): Promise<Map<Row, string>> {
  const errors = new Map<Row, string>()
  for (let next = 0; next < rows.length; next++) {
    try {
      await write(rows.slice(next))
      break
    } catch (error) {
      next = (await site.size(topic.name)) - topic.written.length + errors.size
      errors.set(rows[next]!, errorText(error))
    }
  }
  return errors
}

export function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '')
}
