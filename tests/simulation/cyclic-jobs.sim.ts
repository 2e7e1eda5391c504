// Random topologies of three queries, in which a task waits for a topic that it feeds itself.
import { planJob } from '../e2e/random-jobs/job.ts'
import { jobScenario } from './random-jobs.sim.ts'

export const scenario = jobScenario('cyclic-jobs', (seed, nowMs) =>
  planJob(seed, nowMs, 'hasStages'),
)
