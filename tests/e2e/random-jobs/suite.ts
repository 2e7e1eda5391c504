import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { messageOf } from '@samsa/stdx'
import { InstanceProcess } from '../../conformance/streams/instance-process.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'
import { describeJob, FIRST_LARGE_SEED, planJob } from './job.ts'
import type { Job } from './job.ts'
import { expectedRows, Play } from './play.ts'
import type { Server, Stage } from './stage.ts'

/** A job waits for much of its time. */
const JOBS_AT_ONCE = 3
/** Large jobs do not: they share the cores, so each is that much slower than alone. */
const PATIENCE_MS = JOBS_AT_ONCE * 120_000
/** Each has a window behind a join. Together they have all modes and numbers of servers. */
const SHORT_SEEDS = [43, 66, 31, 97, 92]

export const randomJobs: Suite = {
  name: 'random-jobs',
  title: "random SQL and topologies give DuckDB's result: live, on a backlog, paused and killed",
  ownNode: true,
  async run({ node, log, smoke, nightly }) {
    await node.format()
    await node.start()
    const seeds = chooseSeeds(smoke, nightly)
    const waiting = seeds.values()
    const print = log.verbose ? console.log : undefined
    let rows = 0
    const work = async (): Promise<void> => {
      for (const seed of waiting) {
        try {
          const job = planJob(seed, Date.now())
          const expected = await expectedRows(job)
          await runJob(node, job, expected, print)
          print?.(describeJob(job))
          rows += expected.flat().length
        } catch (error) {
          log.check(`JOB_SEEDS=${seed}`, false, messageOf(error))
        }
      }
    }
    await Promise.all(Array.from({ length: JOBS_AT_ONCE }, work))
    log.check('the results have rows', rows > 0)
    log.note(`${seeds.length} seeds from ${Math.min(...seeds)}, ${rows} equal rows`)
  },
}

export const randomJobsShort: Suite = {
  ...randomJobs,
  name: 'random-jobs-short',
  smoke: true,
  run: (context) => randomJobs.run({ ...context, smoke: true, nightly: false }),
}

/** Each nightly run has its own. */
function chooseSeeds(smoke: boolean, nightly: boolean): number[] {
  const range = (first: number, length: number) => Array.from({ length }, (_, at) => first + at)
  const [first, last] = process.env['JOB_SEEDS']?.split('-').map(Number) ?? []
  if (first !== undefined) return range(first, (last ?? first) - first + 1)
  if (nightly) return range(randomInt(FIRST_LARGE_SEED, 1e8), 24)
  return smoke ? SHORT_SEEDS : range(FIRST_LARGE_SEED, 24)
}

async function runJob(
  node: BrokerNode,
  job: Job,
  expected: readonly string[][],
  print: Stage['print'],
): Promise<void> {
  await using resources = new AsyncDisposableStack()
  const kafka = resources.use(new Kafka({ bootstrapServers: node.bootstrap }))
  const servers = await Array.fromAsync({ length: job.servers }, async () =>
    resources.use(new ServerProcess(node, job, await freePort())),
  )
  try {
    const stage = { world: createNodeWorld(), kafka, servers, patienceMs: PATIENCE_MS, print }
    await new Play(job, stage).run(expected)
  } catch (cause) {
    const logs = servers.map((server) => server.output.slice(-1500))
    throw new Error([messageOf(cause), ...logs].join('\n\n'), { cause })
  }
  await Promise.all(servers.map((server) => server.kill()))
  const admin = kafka.admin()
  const topics = (await admin.listTopics()).map(({ name }) => name)
  await admin.deleteTopics(topics.filter((name) => new RegExp(`${job.id}\\D`).test(name)))
}

class ServerProcess implements Server, AsyncDisposable {
  readonly host = '127.0.0.1'
  readonly port: number
  readonly #node: BrokerNode
  readonly #job: Job
  #process: InstanceProcess | undefined

  constructor(node: BrokerNode, job: Job, port: number) {
    this.#node = node
    this.#job = job
    this.port = port
  }

  get output(): string {
    return this.#process?.output ?? ''
  }

  start(disk: number): void {
    const { id, seed, topology } = this.#job
    const { bootstrap, dir } = this.#node
    const port = String(this.port)
    const stateDir = join(dir, `${id}-${port}-${disk}`)
    const settings = [['state.dir', stateDir], ['service.id', id], ...this.#job.settings].flatMap(
      (setting) => ['--override', setting.join('=')],
    )
    const script = join(import.meta.dirname, 'topology-process.ts')
    const [program = '', ...args] = topology
      ? [process.execPath, script, String(seed), bootstrap, port, stateDir]
      : BrokerNode.samsa(['sql', 'start', '-b', bootstrap, '--port', port, ...settings])
    this.#process = new InstanceProcess(program, args)
  }

  async kill(): Promise<void> {
    await this.#process?.stop('SIGKILL')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
  }
}
