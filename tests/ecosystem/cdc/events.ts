// Debezium and Samsa capture the same statements, and must write the same records. A file in
// workloads/ has a statement on each line, and:
//   -- connector NAME KEY=VALUE …   starts a connector and waits until it streams; a VALUE may be
//                                   in double quotes, and BROKER stands for the broker's address
//   -- wait                         waits until all connectors have written the changes so far
//   -- only KIND: STATEMENT         runs a statement on one kind of server
//   -- signal NAME JSON             sends a signal to the topic NAME-signal, with NAME as its key
//   -- until TOPIC COUNT            waits until a topic has so many records
import { readFileSync } from 'node:fs'
import { Database } from '../../harness/databases.ts'
import type { DatabaseKind } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import {
  allRecords,
  captureConfig,
  MYSQL_GTIDS,
  sendSignal,
  startBroker,
  startWorker,
  topicNames,
} from './setup.ts'
import type { TextRecord } from './setup.ts'

/**
 * Replaces what differs between two runs. It works on text, because JSON.parse rounds 64-bit
 * numbers.
 */
const stable = (text: string): string =>
  text
    .replaceAll(/"(ts_ms|ts_us|ts_ns|lsn|txId|pos|thread)":\d+/g, '"$1":"~"')
    .replaceAll(/"(version|sequence|gtid)":"(?:[^"\\]|\\.)*"/g, '"$1":"~"')
    .replaceAll(/"id":"(\d+:\d+|\d+-\d+-\d+|file=[^"]*|[\da-f-]{36}:\d+)"/g, '"id":"~"')
    .replaceAll(/io\.debezium[\w.$]*MessageId@\w+/g, 'message')
    .replaceAll(/,?\["__samsa\.[a-z.]+","[^"]*"\]/g, '')
    .replaceAll(/(runId",")[^"]*/g, '$1~')

/** A line for each record, and one for each schema before its first use. */
export function formatLines(records: readonly TextRecord[]): string[] {
  const lines: string[] = []
  const schemas = new Map<string, number>()
  const side = (text: string | null): string => {
    const [, schema, payload] = /^\{"schema":(.*?),"payload":(.*)\}$/s.exec(text ?? '') ?? []
    if (schema === undefined) return String(text)
    if (!schemas.has(schema))
      lines.push(`{"schema":${schemas.set(schema, schemas.size).size - 1},"is":${schema}}`)
    return `[${schemas.get(schema)},${payload}]`
  }
  for (const { key, value, headers } of records)
    lines.push(`{"key":${side(key)},"value":${side(value)},"headers":${JSON.stringify(headers)}}`)
  return lines.map(stable)
}

/**
 * Omits what depends on time or on the number of watermarks, which are rows of the signal table and
 * transactions without events.
 */
function comparable(topic: string, records: TextRecord[]): TextRecord[] {
  if (/^(connect|history)-|\.signals$/.test(topic)) return []
  if (topic.includes('heartbeat')) return records.slice(0, 1)
  const endsEmpty = (index: number): boolean =>
    records[index]?.value?.includes('"event_count":0') === true
  return records.filter((_, index) => !endsEmpty(index) && !endsEmpty(index + 1))
}

/** Samsa's own defaults fail on a value that would change, omit no column, and follow DDL. */
const DEBEZIUM_DEFAULTS = {
  'event.converting.failure.handling.mode': 'warn',
  'include.unknown.datatypes': 'false',
  'snapshot.automatic.max.rows': '0',
  'row.removal.accept.list': '.*',
}

/** Samsa's converters keep a null whose field has a default. */
const APACHE_DEFAULTS = { 'value.converter.replace.null.with.default': 'true' }

async function play(
  kind: DatabaseKind,
  workload: string,
  { target, node, log }: SuiteContext,
): Promise<void> {
  await startBroker(node, 'samsa')
  await using database = await Database.start(
    workload === 'postgres-extensions' ? 'postgresql-18' : kind,
    kind === 'mysql' && workload === 'binlog-features' ? MYSQL_GTIDS : {},
  )
  await using worker = await startWorker(target, node, APACHE_DEFAULTS)
  const read = (topic: string): Promise<TextRecord[]> => allRecords(node.bootstrap, topic)
  const running = new Set<string>()
  let mark = 1_000_000
  const reached = (name: string): Promise<void> =>
    eventually(`${name} has written mark ${mark}`, async () => {
      const failure = (await worker.states(name)).find(({ state }) => state === 'FAILED')
      if (failure && running.delete(name)) log.check(`${name} runs`, false, failure.trace)
      const topic = (await topicNames(node.bootstrap)).find(
        (topicName) => topicName.startsWith(`${name}.`) && topicName.endsWith('.marks'),
      )
      if (failure) return undefined
      const last = topic === undefined ? undefined : (await read(topic)).at(-1)
      return last?.key?.includes(`${mark}`) ? undefined : worker.output.slice(-2000)
    })
  await database.query(
    `CREATE TABLE marks (id int PRIMARY KEY); INSERT INTO marks VALUES (${mark})`,
  )
  for (const line of readFileSync(
    new URL(`workloads/${workload}.sql`, import.meta.url),
    'utf8',
  ).split('\n')) {
    if (line.startsWith('-- connector ')) {
      const name = line.split(' ')[2] ?? ''
      const settings = line
        .matchAll(/ ([^ =]+)=(?:"([^"]*)"|(\S*))/g)
        .map(([, key, quoted, plain]) => [
          key,
          (quoted ?? plain)?.replace('BROKER', node.bootstrap),
        ])
      await worker.put(name, {
        ...captureConfig(database, node.bootstrap, name),
        ...DEBEZIUM_DEFAULTS,
        ...Object.fromEntries(settings),
      })
      running.add(name)
      await reached(name)
    } else if (line === '-- wait') {
      await database.query(`INSERT INTO marks VALUES (${++mark})`)
      for (const name of running) await reached(name)
    } else if (line.startsWith('-- signal ')) {
      const [, key = '', value = ''] = /^-- signal (\S+) (.*)/.exec(line) ?? []
      await sendSignal(node.bootstrap, key, value)
    } else if (line.startsWith('-- until ')) {
      const [, , topic = '', count] = line.split(' ')
      await eventually(line, async () =>
        (await read(topic)).length >= Number(count) ? undefined : worker.output.slice(-2000),
      )
    } else if (line.startsWith(`-- only ${kind}: `))
      await database.query(line.slice(line.indexOf(':') + 2))
    else if (line !== '' && !line.startsWith('--'))
      await database.query(line).catch((error: unknown) => log.check(line, false, String(error)))
  }
  for (const topic of await topicNames(node.bootstrap)) {
    const lines = formatLines(comparable(topic, await read(topic)))
    if (running.has(topic))
      for (const line of lines)
        await log.step(
          `${topic}: ${/"ddl":"(\w+ \w+( `\w+`)?(?= ))/.exec(line)?.[1] ?? 'other'}`,
          () => line,
        )
    else if (lines.length > 0) await log.step(topic, () => lines.join('\n'))
  }
}

const workloads = [
  ['postgresql', 'postgres-types'],
  ['postgresql', 'postgres-features'],
  ['postgresql', 'postgres-transforms'],
  ['postgresql', 'postgres-signals'],
  ['postgresql', 'postgres-extensions'],
  ['mariadb', 'binlog-types'],
  ['mariadb', 'binlog-features'],
  ['mysql', 'binlog-types'],
  ['mysql', 'binlog-features'],
] as const

export const eventSuites: readonly Suite[] = workloads.map(([kind, workload]) => ({
  name: `cdc-${kind}-${workload.split('-')[1]}`,
  title: `Change events of ${kind} beside Debezium's: ${workload}.sql`,
  ownNode: true,
  run: (context) => play(kind, workload, context),
}))
