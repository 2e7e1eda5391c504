// topology-process.ts SEED BOOTSTRAP_SERVERS PORT STATE_DIR: one instance of a job's topology.
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { planJob } from './job.ts'
import { serveTopology } from './topology-service.ts'

const [seed, bootstrapServers = '', port, stateDir = ''] = process.argv.slice(2)
await serveTopology(planJob(Number(seed), Date.now()), {
  world: createNodeWorld(),
  logger: createLogging({}).logger('streams'),
  bootstrapServers,
  stateDir,
  host: '127.0.0.1',
  port: Number(port),
})
