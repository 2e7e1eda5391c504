import { runJob } from './job.mjs'

runJob().then(console.log)
