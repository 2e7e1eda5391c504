// Random DDL and DML go through change capture, three formats and the JDBC sink, while the worker,
// the broker and the database are killed. After each kill the copies must equal the source.
import { randomInt } from 'node:crypto'
import type { ConnectWorker } from '../../../harness/connect-worker.ts'
import { Database } from '../../../harness/databases.ts'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import type { BrokerNode } from '../../../harness/nodes.ts'
import type { Suite } from '../../../harness/suite.ts'
import { startBroker, startWorker } from '../setup.ts'
import { compareTable } from './comparison.ts'
import { FORMATS, sinkConfig, sourceConfig, verify } from './connectors.ts'
import type { Dialect } from './dialect.ts'
import { Dice } from './dice.ts'
import { Workload } from './workload.ts'
import type { Statement } from './workload.ts'

const SHORT = { rounds: 1, statements: 25 }
const LONG = { rounds: 45, statements: 100 }
const SETTLE_MS = 90_000

/** A killed worker and its consumers leave their groups soon. A starved one must stay. */
const WORKER_SETTINGS = {
  'session.timeout.ms': '6000',
  'heartbeat.interval.ms': '500',
  'consumer.session.timeout.ms': '6000',
  'consumer.heartbeat.interval.ms': '500',
}

const copyOf = (format: string): string => `by_${format}`

/** Returns the URL of the registry, which runs in the broker. */
async function startBrokerWithRegistry(node: BrokerNode): Promise<string> {
  const url = `http://127.0.0.1:${await freePort()}`
  node.configure({ 'registry.listener': url, 'group.min.session.timeout.ms': '1000' })
  await startBroker(node)
  // The registry would reject some of the changes of tables, as it should.
  const body = JSON.stringify({ compatibility: 'NONE' })
  const headers = { 'content-type': 'application/json' }
  await eventually('the registry accepts all schemas', async () => {
    const response = await fetch(`${url}/config`, { method: 'PUT', headers, body })
    return response.ok ? undefined : await response.text()
  })
  return url
}

async function failures(worker: ConnectWorker): Promise<string[]> {
  const names = FORMATS.flatMap((format) => [format, copyOf(format)])
  const traces = names.map(async (name) =>
    (await worker.states(name)).flatMap(({ state, trace = '' }) =>
      state === 'FAILED' ? `${name}: ${trace.replace(/\n\s+at .*/g, '')}` : [],
    ),
  )
  return (await Promise.all(traces)).flat()
}

/** Rejects if a task has failed for good. */
async function awaitMark(
  server: Database,
  worker: ConnectWorker,
  { tables }: Workload,
  id: number,
): Promise<void> {
  const marks = tables.map(({ name }) => `SELECT '${name}' FROM ${name} WHERE id = ${id}`)
  let permanent: string[] = []
  await eventually(`the copies have the rows with id ${id}`, async () => {
    const failed = await failures(worker)
    permanent = failed.filter((trace) => !trace.includes('restarts the task'))
    if (permanent.length > 0) return undefined
    if (failed.length > 0) return failed.join('\n')
    for (const copy of FORMATS.map(copyOf)) {
      const found = (await server.query(marks.join(' UNION '), copy)).flat()
      const late = tables.filter(({ name }) => !found.includes(name))
      if (late.length > 0) return `${copy} lacks those of ${late.map(({ name }) => name).join()}`
    }
    return undefined
  }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${worker.output.slice(-8000)}`)
  })
  if (permanent.length > 0) throw new Error(permanent.join('\n'))
}

/** `COPY_SEED` repeats a run, and `COPY_ROUNDS` sets its length. `COPY_TYPES` selects types. */
export function randomSuite(allTypes: Dialect): Suite {
  return {
    name: `copy-random-${allTypes.name}`,
    title: `Random DDL and DML in ${allTypes.name}, through JSON, Avro and Protobuf, with kills`,
    ownNode: true,
    async run({ node, log, nightly }) {
      const { COPY_SEED, COPY_ROUNDS, COPY_TYPES = '' } = process.env
      const dialect = {
        ...allTypes,
        types: allTypes.types.filter(({ sql }) => sql.match(COPY_TYPES)),
      }
      const size = nightly ? LONG : SHORT
      const seed = COPY_SEED ?? `${nightly ? randomInt(1e9) : 1}`
      log.note(`COPY_SEED=${seed}`)
      const workload = new Workload(dialect, new Dice(seed))
      const registry = startBrokerWithRegistry(node)
      await using server = await Database.start(dialect.product, dialect.serverSettings)
      const registryUrl = await registry
      await using worker = await startWorker('samsa', node, WORKER_SETTINGS)
      const copies = FORMATS.map(copyOf)
      await createDatabases(server, dialect, copies)
      const execute = async ({ sql, inCopy }: Statement): Promise<void> => {
        if (log.verbose) console.log(sql.replace(/'[^']{200,}'/g, "'…'"))
        if (inCopy) for (const copy of copies) await server.query(inCopy, copy)
        await server.query(sql)
      }
      const work = async (): Promise<void> => {
        for (let count = 0; count < size.statements; count++) await execute(workload.next())
      }
      const differences = async (markId: number): Promise<string[]> => {
        await execute(workload.mark(markId))
        await awaitMark(server, worker, workload, markId)
        // An automatic snapshot follows its DDL within seconds.
        let found: string[] = []
        const obstacle = async (): Promise<string | undefined> => {
          found = []
          for (const copy of copies)
            for (const table of workload.tables)
              for (const text of await compareTable(server, dialect, table, copy))
                found.push(`${copy}: ${text}`)
          return found[0]
        }
        await eventually('the copies are equal', obstacle, SETTLE_MS).catch((error: unknown) =>
          found.push(String(error)),
        )
        return found
      }

      for (const statement of workload.begin()) await execute(statement)
      for (const format of FORMATS) {
        const copy = copyOf(format)
        const route = { server, bootstrap: node.bootstrap, registryUrl, format, name: format, copy }
        await worker.put(format, sourceConfig(route, 't\\d+'))
        await worker.put(copy, { ...sinkConfig(route), 'flush.max.retries': '1000' })
      }
      const servers = { worker, broker: node, database: server }
      const names = ['worker', 'broker', 'database'] as const
      // The short form has time for one restart, so it kills all three at once.
      const turns = nightly ? names.map((name) => [name]) : [names]
      for (let round = 0; round <= Number(COPY_ROUNDS ?? size.rounds); round++) {
        // The first round changes the tables while the snapshots run, and kills nothing.
        const victims = round === 0 ? [] : turns[(round - 1) % turns.length]!
        await work()
        await Promise.all(victims.map((name) => servers[name].kill()))
        if (victims.includes('database')) await server.start()
        await work()
        if (victims.includes('broker')) await node.start()
        if (victims.includes('worker')) await worker.start()
        await work()
        const found = await differences(-1 - round)
        const subject = `round ${round}, which kills: ${victims.join(', ') || 'nothing'}`
        log.check(subject, found.length === 0, found.slice(0, 40).join('\n'))
        if (found.length > 0) return
      }
      const { code, stdout, stderr } = await verify([
        'avro',
        copyOf('avro'),
        '--url',
        worker.url,
        '--wait',
        '0',
      ])
      log.check('samsa connect verify agrees', code === 0, stdout + stderr)
      log.note(`${workload.tables.length} tables, ${dialect.types.length} types`)
    },
  }
}

async function createDatabases(
  server: Database,
  { name, preamble }: Dialect,
  copies: readonly string[],
): Promise<void> {
  await server.query(preamble)
  // That is faster than creating the extensions again.
  const template = name === 'postgresql' ? `TEMPLATE ${server.database}` : ''
  for (const copy of copies) await server.query(`CREATE DATABASE ${copy} ${template}`)
}
