import { sourceConnector } from '@samsa/connect'
import { signalTopics } from '../settings.ts'
import { validateCapture } from '../validation.ts'
import { mongoProblems, mongoSettings, otherMongoKeys } from './settings.ts'

/** Captures the changes of a replica set or a sharded cluster of MongoDB. */
export const mongodbConnector = sourceConnector({
  className: 'io.debezium.connector.mongodb.MongoDbConnector',
  settings: mongoSettings,
  otherKeys: otherMongoKeys,
  task: async (config, context) => new (await import('./task.ts')).MongoTask(config, context),
  needsOwnThread: (config) => config['snapshot.mode'] === 'always',
  stateTopics: (config) => signalTopics(config),
  async validate(config, context) {
    const problems = mongoProblems(config, context.properties)
    if (Object.keys(problems).length > 0) return problems
    const check = async () => (await import('./deployment.ts')).checkServer(config, context)
    const key = config['mongodb.connection.string'] ? 'mongodb.connection.string' : 'mongodb.hosts'
    return await validateCapture(config, check, key)
  },
  failover: async (config, context) =>
    (await import('./outlook.ts')).examineFailover(config, context),
  tables: async (properties, sink) =>
    (await import('./source-tables.ts')).describeCollections(properties, sink),
  exactlyOnce: () => true,
  async alterOffsets(_config, offsets) {
    const { parseProgress } = await import('./progress.ts')
    for (const { offset } of offsets) if (offset) parseProgress(offset)
  },
})
