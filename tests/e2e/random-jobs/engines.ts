// The requests that control a job and read its stores, for SQL and for the DSL.
import assert from 'node:assert/strict'
import { exchange } from '@samsa/http'
import type { Prng } from '@samsa/stdx'
import { declareSource } from '../../../packages/analytics/streaming-sql/test/random-queries/inputs.ts'
import { printRows } from '../../../packages/analytics/streaming-sql/test/random-queries/reference.ts'
import type { Result } from '../../../packages/analytics/streaming-sql/test/random-queries/reference.ts'
import type { Job, Query } from './job.ts'
import { parseExactly } from './records.ts'
import type { Server, Stage } from './stage.ts'

export interface Engine {
  /** The servers are running. */
  deploy(): Promise<unknown>
  /** Pauses all of the job, or a part. */
  pause(): Promise<unknown>
  resume(): Promise<unknown>
  readStore(query: Query): Promise<Result[]>
}

/** With a body it is a POST. */
export async function ask(stage: Stage, server: Server, path: string, body?: object) {
  const { network, clock } = stage.world
  const reply = await exchange(
    network,
    clock,
    { host: server.host, port: server.port },
    {
      method: body ? 'POST' : 'GET',
      path,
      body: body ? JSON.stringify(body) : '',
      timeoutMs: stage.patienceMs,
    },
  )
  assert.ok(reply.status === 200, `${path}: ${reply.status} ${reply.body}`)
  return reply.body
}

export function dslEngine(stage: Stage, random: Prng): Engine {
  const { servers } = stage
  const askAll = (path: string) => Promise.all(servers.map((server) => ask(stage, server, path)))
  return {
    deploy: async () => {},
    pause: () =>
      random.chance(0.5) ? askAll('/pause') : ask(stage, random.pick(servers)!, '/pause'),
    resume: () => askAll('/resume'),
    readStore: async ({ name }) => (await askAll(`/${name}`)).flatMap((rows) => JSON.parse(rows)),
  }
}

export function sqlEngine(stage: Stage, random: Prng, { sources, queries }: Job): Engine {
  const streamsProperties = { 'auto.offset.reset': 'earliest' }
  const anyServer = (): Server => random.pick(stage.servers)!
  const run = (ksql: string) => ask(stage, anyServer(), '/ksql', { ksql, streamsProperties })
  let paused = 'ALL'
  return {
    deploy() {
      const declared = sources.map(({ name, topic, partitions }) =>
        declareSource(name, topic, partitions),
      )
      return run([...declared, ...queries.map(({ ours }) => ours)].join('\n'))
    },
    async pause() {
      const running: { id: string }[] = JSON.parse(await run('SHOW QUERIES;'))[0].queries
      paused = random.chance(0.5) ? 'ALL' : random.pick(running)!.id
      await run(`PAUSE ${paused};`)
    },
    resume: () => run(`RESUME ${paused};`),
    async readStore({ name, isAggregate, window }) {
      const server = anyServer()
      const scans = await countTopicScans(stage, server)
      const rows = await pull(stage, server, `SELECT * FROM ${name};`)
      const key = random.pick(rows)?.['K'] ?? 0n
      const found = await pull(stage, server, `SELECT * FROM ${name} WHERE K = ${String(key)};`)
      assert.deepEqual(printRows(found), printRows(rows.filter((row) => row['K'] === key)))
      if (isAggregate && window?.emitsFinal !== true)
        assert.equal(await countTopicScans(stage, server), scans, 'The rows are not from the store')
      return rows
    },
  }
}

async function pull(stage: Stage, server: Server, sql: string): Promise<Result[]> {
  const body = await ask(stage, server, '/query-stream', { sql })
  const [header = '', ...lines] = body.trimEnd().split('\n')
  const names: string[] = JSON.parse(header).columnNames
  return lines.map((line) => {
    const values = parseExactly(line)
    assert.ok(Array.isArray(values), line)
    const columns = names.map((name, index) => [name, values[index]] as const)
    return Object.fromEntries(columns.filter(([name]) => !name.startsWith('WINDOW')))
  })
}

async function countTopicScans(stage: Stage, server: Server): Promise<string> {
  const metrics = await ask(stage, server, '/metrics')
  return /pull_reads_total\{from="topic"\} (\d+)/.exec(metrics)?.[1] ?? assert.fail(metrics)
}
