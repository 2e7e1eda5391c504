import { runJob } from './job.mjs'

void runJob().then(console.log)
