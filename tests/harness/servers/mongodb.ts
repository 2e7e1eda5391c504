import { MongoClient } from 'mongodb'
import { condaPackage, Server } from './server.ts'

/** A replica set of one node, since only replica sets have change streams. */
export class MongoServer extends Server {
  readonly uri = `mongodb://127.0.0.1:${this.port}/?directConnection=true`
  /** More arguments for the next start. */
  flags: readonly string[] = []

  protected async command() {
    return {
      program: `${await condaPackage('mongodb', '8.0.23')}/bin/mongod`,
      args: [
        '--dbpath',
        this.dir,
        '--bind_ip',
        '127.0.0.1',
        '--port',
        String(this.port),
        '--replSet',
        'rs',
        '--nounixsocket',
        '--wiredTigerCacheSizeGB',
        '0.25',
        ...this.flags,
      ],
    }
  }

  protected async probe(): Promise<void> {
    await using client = new MongoClient(this.uri)
    const { setName, isWritablePrimary } = await client.db('admin').command({ hello: 1 })
    if (setName === undefined) await client.db('admin').command({ replSetInitiate: {} })
    if (!isWritablePrimary) throw new Error('the node is not the primary yet')
  }
}
