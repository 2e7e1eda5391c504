// Documents that lose fields, and their copy through the JDBC sink.
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { testConnect } from '@samsa/connect'
import { extractNewDocumentState, mongodbConnector } from '@samsa/connect-cdc'
import { jdbcSink } from '@samsa/connect-jdbc'
import { startKafka } from '@samsa/testing'
import { MongoClient } from 'mongodb'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import { MongoServer } from '../../../harness/servers/mongodb.ts'
import type { Suite } from '../../../harness/suite.ts'
import { mongoConfig } from './setup.ts'

export const mongoMigrations: Suite = {
  name: 'cdc-mongodb-migrations',
  title: 'A JDBC copy of documents that lose fields',
  ownNode: true,
  async run() {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-documents-'))
    await using server = await new MongoServer(await freePort()).start()
    await using client = new MongoClient(server.uri)
    await using kafka = await startKafka()
    await using connect = await testConnect(kafka, {
      plugins: [mongodbConnector, extractNewDocumentState, jdbcSink],
      properties: {
        'key.converter.schemas.enable': 'true',
        'value.converter.schemas.enable': 'true',
      },
    })
    const file = join(folder.path, 'copy.db')
    using copy = new DatabaseSync(file, { timeout: 5000, returnArrays: true })
    copy.exec(
      'CREATE TABLE items (id INT PRIMARY KEY, _id INT, a INT, a_id INT, b_x INT, own DEFAULT 7)',
    )
    const expect = (expected: string): Promise<void> =>
      eventually(`the copy has ${expected}`, () => {
        const rows = copy.prepare('SELECT a, a_id, b_x, own FROM items ORDER BY id').all()
        const found = rows.map((row) => Object.values(row).join()).join(' ')
        return found === expected ? undefined : `${found} ${JSON.stringify(connect.logs.at(-1))}`
      })
    const items = client.db('shop').collection<{ _id: number; a?: number }>('items')
    await items.insertMany([1, 2, 3].map((_id) => ({ _id, a: 1, a_id: 2, b: { x: 3 } })))
    const config = {
      ...mongoConfig(server.uri, 'm'),
      'value.converter.schemas.enable': true,
      transforms: 'unwrap',
      'transforms.unwrap.type': 'ExtractNewDocumentState',
      'transforms.unwrap.flatten.struct': true,
    }
    await connect.run('m', config)
    await connect.run('copy', {
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'connection.url': `jdbc:sqlite:${file}`,
      topics: 'm.shop.items',
      'collection.name.format': 'items',
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_key',
    })
    await expect('1,2,3,7 1,2,3,7 1,2,3,7')

    await connect.stop('copy')
    await items.updateOne({ _id: 1 }, { $unset: { b: 1 } })
    await items.replaceOne({ _id: 2 }, { a: 5 })
    await connect.resume('copy')
    await expect('1,2,,7 5,,,7 1,2,3,7')

    await connect.run('m', { ...config, 'capture.mode': 'change_streams' })
    await items.updateOne({ _id: 3 }, { $unset: { a: 1, b: 1 } })
    await expect('1,2,,7 5,,,7 ,2,,7')
  },
}
