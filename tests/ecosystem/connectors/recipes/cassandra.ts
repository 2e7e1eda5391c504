import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

import { cassandraJars, npmRequire } from '../../../harness/artifacts.ts'
import { CHEAP_JVM } from '../../../harness/nodes.ts'
import { java17 } from '../../../harness/servers/server.ts'
import type { Suite } from '../../../harness/suite.ts'
import { opens } from '../../analytics/recipes/jvms.ts'
import { installPlugin, Program, Shop } from './shop.ts'
import type { Order } from './shop.ts'

/** The driver has a class for decimals. */
type Row = Omit<Order, 'amount'> & { readonly amount: { toString(): string } }

const DRIVER = 'cassandra-driver@4.10.0'

const CLIENT = {
  contactPoints: ['127.0.0.1'],
  localDataCenter: 'datacenter1',
  isMetadataSyncEnabled: false,
}

const SETTINGS = `
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
num_tokens: 1
listen_address: 127.0.0.1
rpc_address: 127.0.0.1
# By default Cassandra loses the writes of the last seconds at a kill.
commitlog_sync: batch
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters: [{ seeds: "127.0.0.1:7000" }]
`

const OPENS = opens(
  ...['io', 'lang', 'lang.reflect', 'net', 'nio', 'util', 'util.concurrent'].map(
    (name) => `java.base/java.${name}`,
  ),
  ...['jdk.internal.ref', 'jdk.internal.misc', 'sun.nio.ch'].map((name) => `java.base/${name}`),
  'jdk.management/com.sun.management.internal',
)

async function startCassandra(): Promise<Program> {
  const jars = await cassandraJars()
  const properties = [
    'config=file:cassandra.yaml',
    'storagedir=.',
    'skip_wait_for_gossip_to_settle=0',
    'ring_delay_ms=0',
  ]
  const server = new Program(9042, [
    await java17(),
    ...CHEAP_JVM,
    ...OPENS,
    '-Xmx1g',
    `-javaagent:${jars}/jamm-0.4.0.jar`,
    '-Dcassandra-foreground=yes',
    ...properties.map((property) => `-Dcassandra.${property}`),
    '-cp',
    `.:${jars}/*`,
    'org.apache.cassandra.service.CassandraDaemon',
  ])
  writeFileSync(join(server.dir, 'cassandra.yaml'), SETTINGS)
  return await server.start()
}

const byId = (orders: readonly Order[]): Order[] =>
  orders.toSorted((a, b) => a.id.localeCompare(b.id))

export const cassandra: Suite = {
  name: 'cassandra',
  title: 'Cassandra 5.0.9 follows examples/cassandra: the last value of each key, through kills',
  ownNode: true,
  async isolateAfter() {
    await cassandraJars()
    await java17()
    await npmRequire(DRIVER)
    await installPlugin('cassandra')
  },
  async run({ log }) {
    await using server = await startCassandra()
    await using shop = new Shop('cassandra', log)
    await shop.open()
    const { Client } = (await npmRequire(DRIVER))('cassandra-driver')
    const query = async (statement: string): Promise<Row[]> => {
      const client = new Client(CLIENT)
      return (await client.execute(statement).finally(() => client.shutdown())).rows
    }
    for (const line of readFileSync(join(shop.shell.dir, 'schema.cql'), 'utf8').trim().split('\n'))
      await query(line)
    await shop.follow('Start')
    await shop.expectDelivery(async () => {
      const rows = await query('SELECT * FROM shop.orders')
      const latest = new Map(shop.sent.map(({ key, order }) => [key, order]))
      return {
        found: byId(rows.map((row) => ({ ...row, amount: row.amount.toString() }))),
        expected: byId([...latest.values()].filter((order) => order !== null)),
      }
    }, server)
  },
}
