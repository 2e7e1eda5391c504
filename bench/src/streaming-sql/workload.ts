// The queries and their input. java/SqlBench.java has the same queries.
import type { Kafka } from '@samsa/client'
import { Prng } from '@samsa/stdx'

export const PARTITIONS = 4
export const USERS = 100_000

export interface Query {
  /** The number of events at the scale 1. */
  readonly events: number
  readonly kind: 'STREAM' | 'TABLE'
  readonly select: string
}

export const queries: Readonly<Record<string, Query>> = {
  filter: {
    events: 3_000_000,
    kind: 'STREAM',
    select: "SELECT * FROM events WHERE amount >= 25 AND device <> 'tablet'",
  },
  window: {
    events: 800_000,
    kind: 'TABLE',
    select: `SELECT user_id, COUNT(*) AS events FROM events
      WINDOW TUMBLING (SIZE 1 MINUTE, GRACE PERIOD 10 SECONDS) GROUP BY user_id`,
  },
  'table-join': {
    events: 1_000_000,
    kind: 'STREAM',
    select: `SELECT e.user_id, e.id, e.page, e.amount, u.name, u.region
      FROM events e JOIN users u ON e.user_id = u.user_id`,
  },
}

export function script({ kind, select }: Query, input: string, output: string): string {
  return `
    SET 'auto.offset.reset' = 'earliest';
    CREATE STREAM events (
      user_id STRING KEY, id BIGINT, page STRING, device STRING, country STRING, referrer STRING,
      amount DOUBLE, duration INT
    ) WITH (KAFKA_TOPIC = '${input}', VALUE_FORMAT = 'JSON');
    CREATE TABLE users (user_id STRING PRIMARY KEY, name STRING, region STRING, level INT)
      WITH (KAFKA_TOPIC = 'users', VALUE_FORMAT = 'JSON');
    CREATE ${kind} results WITH (KAFKA_TOPIC = '${output}') AS ${select};`
}

const BATCH = 2500
const BASE_MS = (Math.floor(Date.now() / 3_600_000) - 1) * 3_600_000
const DEVICES = ['mobile', 'desktop', 'tablet']
const COUNTRIES = ['DE', 'US', 'BR', 'IN', 'JP', 'FR', 'NG']
const REGIONS = ['Europe', 'Americas', 'Asia', 'Africa', 'São Tomé']

/** The users are older than all events, whose time advances by a second every 10,000. */
export async function fill(kafka: Kafka, topic: string, records: number): Promise<void> {
  const prng = new Prng(1)
  const pick = (values: readonly string[]) => values[prng.below(values.length)]
  const user = (index: number) => ({
    key: `user-${index}`,
    value: JSON.stringify({ name: `Customer ${index}`, region: pick(REGIONS), level: index % 5 }),
    timestampMs: BASE_MS,
  })
  const event = (index: number) => ({
    key: `user-${prng.below(USERS)}`,
    value: JSON.stringify({
      id: index,
      page: `/products/${prng.below(10_000)}`,
      device: pick(DEVICES),
      country: pick(COUNTRIES),
      referrer: `https://search.example/?q=${prng.below(1_000_000)}`,
      amount: prng.below(10_000) / 100,
      duration: prng.below(600),
    }),
    timestampMs: BASE_MS + 60_000 + Math.floor(index / 10),
  })
  const create = topic === 'users' ? user : event
  await using producer = kafka.producer({ batchSize: 131_072 })
  for (let sent = 0; sent < records; sent += BATCH) {
    const length = Math.min(BATCH, records - sent)
    await producer.sendBatch(
      topic,
      Array.from({ length }, (_, index) => create(sent + index)),
    )
  }
}
