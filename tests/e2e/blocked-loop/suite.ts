import { prepareProgram, RUNTIMES } from '../../ecosystem/client/runtimes.ts'
import type { Suite } from '../../harness/suite.ts'
import { buildCase, cases } from './scenarios.ts'
import { startStage } from './stage.ts'

/** The members mostly wait. */
const CONCURRENCY = 6

export const blockedLoop: Suite = {
  name: 'blocked-loop',
  title: 'handlers that block the event loop for longer than the session',
  ownNode: true,
  async run({ target, log }) {
    const queue = [...cases]
    for (const runtime of RUNTIMES.filter(({ name }) => name !== 'node')) {
      const command = [await prepareProgram(runtime), ...runtime.args]
      queue.push(
        buildCase(runtime.name, { api: 'run', command }, 'alone, from the first record'),
        buildCase(
          `${runtime.name}, TLS`,
          { api: 'run', command, security: 'scram' },
          'two members',
        ),
      )
    }
    log.note(`${queue.length} cases`)
    await using stage = await startStage(target)
    const work = async (): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const problem = await next.run(stage).then(() => undefined, String)
        log.check(next.name, problem === undefined, problem)
      }
    }
    await Promise.all(Array.from({ length: CONCURRENCY }, work))
  },
}
