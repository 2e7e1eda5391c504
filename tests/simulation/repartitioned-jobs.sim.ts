// Random topologies of three queries that Streams warns of, with the repartitions that it asks for.
import { planJob } from '../e2e/random-jobs/job.ts'
import { jobScenario } from './random-jobs.sim.ts'

export const scenario = jobScenario('repartitioned-jobs', (seed, nowMs) =>
  planJob(seed, nowMs, 'followsWarning'),
)
