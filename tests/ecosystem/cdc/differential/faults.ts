// What happens to the servers during a round.
import { sleep } from '../../../harness/children.ts'
import type { Database } from '../../../harness/databases.ts'
import { whileStopped } from '../setup.ts'
import type { Checker } from './checker.ts'
import type { Dice } from './dice.ts'
import type { Pipeline } from './pipeline.ts'
import { REPAIR, runVerify } from './ways-out.ts'
import type { Workload } from './workload.ts'

export interface Run {
  readonly pipeline: Pipeline
  readonly workload: Workload
  readonly checker: Checker
  readonly dice: Dice
}

/** The writes and migrations of a round, in two parts. */
export interface Work {
  before(): Promise<void>
  during(): Promise<void>
  /** Commits or rolls back the transaction that `before` has left prepared. */
  finish(): Promise<void>
}

type Victim = 'worker' | 'broker' | 'database'

async function kill({ pipeline, dice }: Run, work: Work, ...victims: Victim[]): Promise<void> {
  const { worker, broker, primary, copyServer } = pipeline
  const databases = victims.includes('database') ? [...new Set([primary, copyServer])] : []
  const others = [
    ...(victims.includes('broker') ? [broker] : []),
    ...(victims.includes('worker') ? [worker] : []),
  ]
  await work.before()
  // The last changes may be on their way, or written without a stored offset.
  await sleep(dice.pick([0, 50, 200, 800]))
  await pipeline.closeSessions()
  pipeline.note(`kill -9: ${victims.join(', ') || 'nothing'}`)
  await Promise.all([...databases, ...others].map((server) => server.kill()))
  await Promise.all(databases.map((server) => server.start()))
  await work.during()
  for (const server of others) await server.start()
  pipeline.note('all servers run again')
  await work.finish()
}

async function promote(pipeline: Pipeline, replica: Database): Promise<void> {
  await pipeline.closeSessions()
  pipeline.note(`kill -9 of ${pipeline.primary.address}, and promotion of ${replica.address}`)
  await pipeline.primary.kill()
  await replica.promote()
  pipeline.primary = replica
}

/** The replica has all transactions. Sometimes the capture lacks some, and reads them there. */
async function promoteCleanly({ pipeline, dice }: Run, work: Work): Promise<void> {
  const replica = await pipeline.addReplica()
  await work.before()
  const failOver = async (): Promise<void> => {
    await work.during()
    await replica.catchUp(pipeline.primary)
    await promote(pipeline, replica)
  }
  const [source = ''] = pipeline.sources.keys()
  await (dice.oneIn(2) ? whileStopped(pipeline.worker, source, failOver) : failOver())
  await work.finish()
}

/** The copies have transactions that the replica lacks. */
async function promoteWithLoss(run: Run, work: Work): Promise<void> {
  const { pipeline, workload, checker, dice } = run
  const change = async (): Promise<void> => {
    for (const sql of dice.list(15, () => workload.nextChange())) await pipeline.execute({ sql })
  }
  const replica = await pipeline.addReplica()
  await work.before()
  await work.during()
  await work.finish()
  await replica.catchUp(pipeline.primary)
  await replica.detach()
  pipeline.note('the replica receives no more')
  const addition = `ALTER TABLE ${dice.pick(workload.tables).name} ADD lost int`
  if (dice.oneIn(2)) await pipeline.execute({ sql: addition })
  await change()
  await checker.settle()
  await promote(pipeline, replica)
  await change()
  await checker.awaitDivergence()
  // The JDBC sink has all tables, and the other sinks read the same topics.
  for (const copy of pipeline.copies)
    if (copy.kind === 'jdbc') await runVerify(pipeline, copy, ...REPAIR)
}

export const FAULTS = {
  'no fault': (run, work) => kill(run, work),
  'a kill of the worker': (run, work) => kill(run, work, 'worker'),
  'a kill of the broker': (run, work) => kill(run, work, 'broker'),
  'a kill of the databases': (run, work) => kill(run, work, 'database'),
  'a kill of all servers': (run, work) => kill(run, work, 'worker', 'broker', 'database'),
  'a clean promotion': promoteCleanly,
  'a lossy promotion': promoteWithLoss,
} satisfies Record<string, (run: Run, work: Work) => Promise<void>>
