import { MongoClient } from 'mongodb'
import { Database } from '../../../harness/databases.ts'
import { freePort } from '../../../harness/nodes.ts'
import { MongoServer } from '../../../harness/servers/mongodb.ts'
import { captureConfig } from '../../cdc/setup.ts'
import { STRINGS } from '../pipeline.ts'
import { idsIn, linkTo, ORDERS } from './site.ts'
import type { StartSite } from './site.ts'

export const sqlSite =
  (product: 'postgresql-18' | 'mysql' | 'mariadb'): StartSite =>
  async ({ kafka }, stack) => {
    const server = stack.use(await Database.start(product))
    const { kind, user } = server
    const link = await linkTo(server.port, stack)
    await server.query('CREATE TABLE items (id int PRIMARY KEY)')
    const schema = kind === 'postgresql' ? 'public' : server.database
    // Nothing listens on the first host.
    const url = server.jdbcUrl.replace(server.address, `127.0.0.1:1,127.0.0.1:${link.port}`)
    const jdbc = { 'connection.url': url, 'connection.user': user }
    const capture = {
      name: `${kind}-capture`,
      config: {
        ...captureConfig(server, kafka.bootstrapServers, kind),
        'database.port': `${link.port}`,
        'table.include.list': `${schema}.items`,
      },
      arrived: () => idsIn(kafka, `${kind}.${schema}.items`),
    }
    const source = {
      name: `${kind}-source`,
      config: {
        ...jdbc,
        'connector.class': 'JdbcSource',
        'table.whitelist': 'items',
        'topic.prefix': `${kind}-`,
        mode: 'incrementing',
        'incrementing.column.name': 'id',
      },
      arrived: () => idsIn(kafka, `${kind}-items`),
    }
    const sink = {
      name: `${kind}-sink`,
      config: { ...jdbc, 'connector.class': 'JdbcSink', topics: ORDERS, 'auto.create': 'true' },
      arrived: async () => (await server.query(`SELECT id FROM ${ORDERS}`)).flat().map(Number),
    }
    return {
      link,
      server,
      subjects: [capture, source, sink],
      write: (ids) => server.query(`INSERT INTO items VALUES (${ids.join('), (')})`),
    }
  }

export const mongoSite: StartSite = async ({ kafka }, stack) => {
  const server = stack.use(await new MongoServer(await freePort()).start())
  const link = await linkTo(server.port, stack)
  const shop = stack.use(new MongoClient(server.uri)).db('shop')
  const uri = server.uri.replace(`${server.port}`, `${link.port}`)
  const capture = {
    name: 'mongodb-capture',
    config: {
      'connector.class': 'MongoDbConnector',
      'mongodb.connection.string': uri,
      'topic.prefix': 'mongodb',
      'collection.include.list': 'shop.items',
    },
    arrived: () => idsIn(kafka, 'mongodb.shop.items'),
  }
  const plain = { 'connection.uri': uri, database: 'shop' }
  const source = {
    name: 'mongodb-source',
    config: {
      ...plain,
      'connector.class': 'MongoSource',
      collection: 'items',
      'startup.mode': 'copy_existing',
      'value.converter': STRINGS,
    },
    arrived: () => idsIn(kafka, 'shop.items'),
  }
  const sink = {
    name: 'mongodb-sink',
    config: { ...plain, 'connector.class': 'MongoSink', topics: ORDERS },
    arrived: async () => (await shop.collection(ORDERS).distinct('id')).map(Number),
  }
  return {
    link,
    server,
    subjects: [capture, source, sink],
    write: (ids) =>
      shop.collection('items').insertMany(
        ids.map((id) => ({ id })),
        { writeConcern: { w: 'majority' } },
      ),
  }
}
