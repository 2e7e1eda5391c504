import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import type { ProducerRecord } from '@samsa/client'
import { avro, jsonSchema, protobuf, schemaSerializer } from '@samsa/serde'
import type { SchemaDefinition, SerializerOptions } from '@samsa/serde'
import { exited, run, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { RegistryProcess } from '../../conformance/registry/registry-process.ts'

class Session {
  readonly kafka: Kafka
  readonly log: Transcript
  readonly registry: RegistryProcess
  readonly #node: BrokerNode

  constructor(node: BrokerNode, registry: RegistryProcess, log: Transcript) {
    this.kafka = new Kafka({ bootstrapServers: node.bootstrap })
    this.log = log
    this.registry = registry
    this.#node = node
  }

  command(args: readonly string[]): [string, string[]] {
    const [program = '', ...rest] = BrokerNode.samsa([
      'sql',
      '-b',
      this.#node.bootstrap,
      '-r',
      this.registry.url,
      ...(args.includes('--json') ? [] : ['--format', 'csv']),
      ...args,
    ])
    return [program, rest]
  }

  /** `expected` is the output without its heading, or matches the errors and the output. */
  async expect(query: string, expected: string | RegExp, ...options: string[]): Promise<void> {
    const { stdout, stderr } = await run(...this.command([...options, query]), {
      timeoutMs: 300_000,
    })
    const holds =
      typeof expected === 'string'
        ? stderr === '' && stdout.replace(/.*\n/, '').trimEnd() === expected
        : expected.test(stderr + stdout)
    this.log.check(
      query,
      holds,
      `expected ${String(expected)}, got ${stderr}${stdout.slice(0, 1000)}`,
    )
  }

  async create(name: string, partitions = 1): Promise<void> {
    await using admin = this.kafka.admin()
    ;(await admin.createTopics([{ name, partitions, configs: { 'retention.ms': '-1' } }])).all()
  }

  async produce(topic: string, records: Iterable<Omit<ProducerRecord, 'topic'>>): Promise<void> {
    await using producer = this.kafka.producer({ compressionType: 'lz4' })
    const sent: Promise<unknown>[] = []
    for (const record of records)
      if (sent.push(producer.send({ topic, ...record })) === 10_000)
        await Promise.all(sent.splice(0))
    await Promise.all(sent)
  }

  async typed(
    topic: string,
    schema: SchemaDefinition,
    value: unknown,
    options: SerializerOptions = {},
  ): Promise<void> {
    const keySerializer = schemaSerializer(this.registry.client, avro('"long"'))
    await using producer = this.kafka.producer({
      keySerializer,
      valueSerializer: schemaSerializer(this.registry.client, schema, options),
    })
    await producer.send({ topic, key: 7n, value })
  }
}

export const sql: Suite = {
  name: 'sql',
  title:
    'samsa sql: schemas, ranges, transactions, live queries, errors, and more data than memory',
  ownNode: true,
  async run({ target, log, nightly }) {
    await using running = new AsyncDisposableStack()
    const node = running.adopt(await BrokerNode.start(target), async (started) =>
      started.kill().then(() => started.remove()),
    )
    const session = new Session(
      node,
      running.use(await new RegistryProcess(node, await freePort()).start()),
      log,
    )
    running.defer(() => session.kafka.close())
    for (const chapter of [schemas, plain, transactions, live]) await chapter(session)
    await large(session, nightly ? 10_000_000 : 1_000_000)
    const file = join(node.dir, 'names.csv')
    writeFileSync(file, 'id,name\n1,Ada\n')
    await session.expect(`select name from mixed join '${file}' using (id)`, /Ada\n$/, '--lenient')
  },
}

async function schemas(session: Session): Promise<void> {
  for (const topic of ['avro', 'proto', 'json', 'events']) await session.create(topic)
  const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })
  const record = (name: string, fields: Record<string, unknown>) => ({
    type: 'record',
    name,
    fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  })
  const types = {
    d: logical('int', 'date'),
    t: logical('int', 'time-millis'),
    l: logical('long', 'local-timestamp-millis'),
    n: logical('long', 'timestamp-nanos'),
    u: logical('string', 'uuid'),
    p: logical('bytes', 'decimal', { precision: 4, scale: 2 }),
    e: { type: 'enum', name: 'E', symbols: ['A'] },
    either: ['int', 'string'],
    pay: [record('Card', { last4: 'string' }), record('Cash', { change: 'float' })],
    next: ['null', 'All'],
  }
  const uuid = 'f79c3e09-677c-4bbd-a479-3f349cb785e7'
  const all = {
    d: new Date(-86_400_000),
    t: 1500,
    l: new Date(5),
    n: 1n,
    u: uuid,
    p: '-1.50',
    e: 'A',
    either: 'x',
    pay: { change: 0.5 },
    next: null,
  }
  await session.typed('avro', avro(record('All', types)), all, { schemaIdLocation: 'header' })
  await session.expect(
    `select d, t, l, n, u, p, e, either->>'$', pay."$type", pay.change, next, _key + 1 from avro`,
    `1969-12-31,00:00:01.5,1970-01-01 00:00:00.005,1970-01-01 00:00:00.000000001,${uuid},-1.50,A,x,Cash,0.5,,8`,
  )
  const proto =
    'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message A { int32 a = 1; } message B { google.protobuf.Timestamp t = 1; map<int32, string> m = 2; oneof x { bool y = 3; bytes z = 4; } }'
  await session.typed(
    'proto',
    protobuf(proto, { message: 'B' }),
    { t: { seconds: 1n, nanos: 2000 }, m: { 5: 'five' }, y: true },
    { logicalTypes: false },
  )
  await session.expect(
    "select t, m['5'], y, z from proto",
    '1970-01-01 00:00:01.000002+00,five,true,',
  )
  const closed = (properties: object) =>
    jsonSchema({ type: 'object', properties, additionalProperties: false })
  await session.typed('json', closed({ price: { type: 'number' } }), { price: 2 })
  await session.typed(
    'json',
    closed({ price: { type: 'number' }, at: { type: 'string', format: 'date-time' } }),
    {
      price: 1,
      at: '2026-01-31T12:00:00+01:00',
    },
  )
  await session.expect(
    'select price, "at" from json',
    /^{"price":2.0,"at":null}\n{"price":1.0,"at":"2026-01-31T11:00:00Z"}\n$/,
    '--json',
  )
  await session.typed(
    'events',
    avro(record('Paid', { id: 'int', amount: 'int' })),
    { id: 1, amount: 5 },
    { subjectNameStrategy: 'record' },
  )
  await session.typed(
    'events',
    avro(record('Sent', { id: 'long', city: 'string' })),
    { id: 2, city: 'Oslo' },
    { subjectNameStrategy: 'record' },
  )
  await session.expect('select id, amount, city from events', '1,5,\n2,,Oslo')
  await session.expect(
    'from events',
    /Cannot get the schema \d+ from the schema registry/,
    '-r',
    'http://127.0.0.1:1',
  )
}

async function plain(session: Session): Promise<void> {
  await session.create('mixed')
  const headers = [{ key: 'trace', value: 'a,b' }]
  await session.produce('mixed', [
    { key: 'k', value: '{"id":1}', headers },
    { key: 'k', value: null },
    { value: 'oops' },
  ])
  await session.expect(
    'select sum(id) from mixed',
    /offset 2 of mixed-0 cannot be read: its value is "oops".*--lenient/,
  )
  await session.expect(
    "select _key, _headers['trace'], _value from MIXED",
    'k,"a,b","{""id"":1}"\nk,,\n,,"""oops"""',
  )
  await session.expect('from mixd', /The topic mixd does not exist.*Did you mean mixed/)
  await session.expect('select nope from mixed', /Referenced column "nope" not found/)
  await session.expect('delete from mixed', /Expected one query that only reads/)
  await session.expect("from 'https://example.com/a.csv'", /requires the extension httpfs/)
}

async function transactions(session: Session): Promise<void> {
  await session.create('payments')
  await using producer = session.kafka.producer({ transactionalId: 'payments' })
  await producer.initTransactions()
  for (const outcome of ['commit', 'abort', 'open']) {
    producer.beginTransaction()
    await producer.send({ topic: 'payments', value: outcome })
    if (outcome !== 'open')
      await (outcome === 'commit' ? producer.commitTransaction() : producer.abortTransaction())
  }
  await session.expect('select _value from payments', 'commit')
  await session.expect('select _value from payments', 'commit\nabort\nopen', '--read-uncommitted')
  await producer.abortTransaction()
}

/**
 * The query starts on an empty topic. A partition is added, a column is widened, and the rows leave
 * the window.
 */
async function live(session: Session): Promise<void> {
  await session.create('sales')
  const child = start(
    ...session.command([
      '--follow',
      '--interval',
      '50ms',
      'select sum(price) from sales where _timestamp > now() - interval 20 second',
    ]),
  )
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => (output += String(chunk)))
  const prints = (text: string) =>
    eventually(
      `the query prints ${text}`,
      () => (output.endsWith(text) ? undefined : output),
      60_000,
    )
  try {
    await prints('starts with the first one.\n')
    await session.produce('sales', [{ value: '{"price":2}' }])
    await prints('+,2\n')
    await using admin = session.kafka.admin()
    ;(await admin.createPartitions({ sales: { total: 2 } })).all()
    await session.produce('sales', [{ value: '{"price":0.5}', partition: 1 }])
    await prints('-,2\n+,2.5\n')
    await prints('+,\n')
  } finally {
    child.kill('SIGINT')
  }
  session.log.equal('the exit code after Ctrl-C', await exited(child), 130)
}

async function large(session: Session, count: number): Promise<void> {
  await session.create('large', 4)
  function* records() {
    for (let id = 0; id < count; id++)
      yield {
        partition: id % 4,
        timestampMs: 1e12 + id * 1000,
        value: `{"id":${id},"text":"${String((id * 7919) % count).padStart(200, '0')}"}`,
      }
  }
  await session.produce('large', records())
  const time = (id: number): string => `to_timestamp(${1e9 + id})`
  const little = (rows: string): RegExp =>
    new RegExp(`^Read [2-9],\\d{3} records.*\\n.*\\n${rows}\\n$`)
  await session.expect('select count(*) from (from large limit 3)', little('3'), '--stats')
  await session.expect(
    `select count(*) from large where _timestamp >= ${time(count - 10)}`,
    little('10'),
    '--stats',
  )
  await session.expect(
    `select count(*) from large where _timestamp between ${time(5000)} and ${time(5009)}`,
    little('10'),
    '--stats',
    '--lateness',
    '60',
  )
  await session.expect(
    'with one as (from large where _partition = 3) select id from one where _offset = 1000',
    little('4003'),
    '--stats',
  )
  // The texts alone are larger than the memory.
  await session.expect(
    'select count(*), max(n) from (select row_number() over (order by text) as n, text from large) where n = text::bigint + 1',
    `${count},${count}`,
    '--memory',
    '128',
  )
}
