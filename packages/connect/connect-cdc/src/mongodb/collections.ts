import type { MongoClient } from 'mongodb'
import { collectionFilter } from './settings.ts'
import type { MongoConfig } from './settings.ts'

async function listDatabases(client: MongoClient): Promise<string[]> {
  const options = { nameOnly: true, authorizedDatabases: true }
  const { databases } = await client.db().admin().listDatabases(options)
  return databases.map(({ name }) => name).filter((name) => !/^(admin|config|local)$/.test(name))
}

/** The captured collections as `database.collection`, in Debezium's order. */
export async function listCollections(client: MongoClient, config: MongoConfig): Promise<string[]> {
  const { 'capture.scope': scope, 'capture.target': target } = config
  const isCaptured = collectionFilter(config)
  if (scope === 'collection') return [target].filter(isCaptured)
  const found: { name: string; id: string }[] = []
  for (const database of scope === 'database' ? [target] : await listDatabases(client)) {
    const options = { nameOnly: true, authorizedCollections: true } as const
    for await (const { name, type } of client.db(database).listCollections({}, options))
      if (type === 'collection') found.push({ name, id: `${database}.${name}` })
  }
  return found
    .sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name))
    .map(({ id }) => id)
    .filter(isCaptured)
}
