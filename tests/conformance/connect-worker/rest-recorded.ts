// Replays what Apache Kafka's Connect worker responded and wrote. tests/fixtures/README.md describes
// the steps.
import { appendFileSync, existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { sleep } from '../../harness/children.ts'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import { checkRecorded, parseIfJson, readFixture } from '../../harness/fixtures.ts'
import type { RestStep } from '../../harness/fixtures.ts'
import type { Suite } from '../../harness/suite.ts'
import { SCHEMALESS } from './setup.ts'

const WAIT_MS = 60_000
/** The port of the recorded worker, which some of its results name. */
const RECORDED_PORT = '8083'

interface Run {
  readonly url: string
  readonly kafka: TestKafka
  readonly connector: string
  readonly topic: string
  readonly folder: string
}

export const restRecorded: Suite = {
  name: 'connect-rest-recorded',
  title: "recorded REST responses and records of Apache Kafka's Connect",
  smoke: true,
  light: true,
  ownNode: true,
  async run({ target, log }) {
    await using kafka = await startKafka()
    await using worker = await ConnectWorker.start(target, kafka.bootstrapServers, {
      settings: SCHEMALESS,
    })
    const steps = readFixture<RestStep>('connect/rest.jsonl')
    for (const [name, scenario] of Map.groupBy(steps, (step) => step.scenario)) {
      using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-connect-recorded-'))
      const connector = `${name}-recorded`
      const run = {
        url: worker.url,
        kafka,
        connector,
        topic: `t-${connector}`,
        folder: folder.path,
      }
      for (const { step, result } of scenario) {
        const actual = normalise(run, await play(run, step))
        checkRecorded(
          log,
          `${name}: ${step}`,
          withoutWording(actual),
          withoutWording(keepingValues(step, result)),
        )
      }
      for (const left of (await send(run, 'GET', '/connectors')).body as string[])
        await send(run, 'DELETE', `/connectors/${encodeURIComponent(left)}`)
    }
    log.note(`${steps.filter((step) => 'result' in step).length} results compared`)
  },
}

/** The result of a step, or undefined for one that has none. */
async function play(run: Run, step: string): Promise<unknown> {
  const filled = step
    .replaceAll('{c}', run.connector)
    .replaceAll('{t}', run.topic)
    .replaceAll('{dir}', run.folder)
  const [, verb = '', target = '', argument] = /^(\S+) (\S+)(?: (.*))?$/.exec(filled) ?? []
  const file = join(run.folder, target)
  switch (verb) {
    case 'sleep':
      return await sleep(Number(target) * 1000)
    case 'append':
      return appendFileSync(file, `${argument}\n`)
    case 'show':
      return await poll(
        () => readLines(file),
        (lines) => lines.length >= Number(argument),
      )
    case 'produce':
      return void (await run.kafka.produce(target, JSON.parse(argument ?? '')))
    case 'consume':
      return await consume(run, target, Number(argument))
    case 'wait': {
      const isReached = ({ body }: Response): boolean => contains(body, JSON.parse(argument ?? ''))
      const last = await poll(() => send(run, 'GET', target), isReached)
      return isReached(last) ? undefined : { never: last.body }
    }
    default:
      return await request(run, verb, target, argument)
  }
}

/** Repeats `read` until its result is final or the time is over, and returns the last result. */
async function poll<T>(read: () => T | Promise<T>, isFinal: (result: T) => boolean): Promise<T> {
  for (const deadline = performance.now() + WAIT_MS; ; await sleep(100)) {
    const result = await read()
    if (isFinal(result) || performance.now() > deadline) return result
  }
}

function readLines(file: string): string[] {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []
}

async function consume({ kafka }: Run, topic: string, atLeast: number): Promise<unknown> {
  const records = await kafka.records(topic, { atLeast, timeoutMs: WAIT_MS })
  return records.map(({ partition, key, value, headers }) => ({
    partition,
    key,
    value: value !== null && /^[{[]/.test(value) ? parseIfJson(value) : value,
    headers: Object.entries(headers).map(([name, text]) => [
      name,
      name.endsWith('stacktrace') ? '…' : text,
    ]),
  }))
}

interface Response {
  readonly status: number
  readonly body: unknown
  readonly location?: string
}

async function send({ url }: Run, method: string, path: string, body?: string): Promise<Response> {
  const headers = { 'content-type': 'application/json', accept: 'application/json' }
  const response = await fetch(url + path, { method, headers, body: body ?? null })
  const location = response.headers.get('location')?.replace(/^https?:\/\/[^/]+/, '')
  const text = await response.text()
  return {
    status: response.status,
    body: text === '' ? null : parseIfJson(text),
    ...(location === undefined ? {} : { location }),
  }
}

async function request(run: Run, method: string, path: string, body?: string): Promise<Response> {
  const isRebalancing = (response: Response): boolean =>
    [409, 500].includes(response.status) && JSON.stringify(response.body).includes('rebalance')
  const response = await poll(
    () => send(run, method, path, body),
    (last) => !isRebalancing(last),
  )
  if (path.startsWith('/connectors?')) {
    // A connector with a slash in its name cannot be deleted, so it outlives its scenario.
    const own = Object.entries(Object(response.body)).filter(([name]) =>
      name.startsWith(run.connector),
    )
    return { ...response, body: Object.fromEntries(own) }
  }
  if (!path.endsWith('/validate') || response.status !== 200) return response
  // Of the keys in a validation, only those with errors are recorded.
  const validation = response.body as { configs: { value: { name: string; errors: string[] } }[] }
  const errors = validation.configs.flatMap(({ value }) =>
    value.errors.length > 0 ? [[value.name, value.errors]] : [],
  )
  return { ...response, body: { ...validation, configs: Object.fromEntries(errors) } }
}

/** Whether `actual` has every property of `wanted`. Arrays must have the same length. */
function contains(actual: unknown, wanted: unknown): boolean {
  if (typeof wanted !== 'object' || wanted === null) return actual === wanted
  if (Array.isArray(wanted) && Object(actual).length !== wanted.length) return false
  return Object.entries(wanted).every(([key, value]) => contains(Object(actual)[key], value))
}

/** Replaces what differs between runs. */
function normalise({ url, folder, topic, connector }: Run, result: unknown): unknown {
  if (result === undefined) return undefined
  const text = JSON.stringify(result)
    .replaceAll(folder, '{dir}')
    .replaceAll(topic, '{t}')
    .replaceAll(connector, '{c}')
    .replaceAll(new URL(url).host, `127.0.0.1:${RECORDED_PORT}`)
  return JSON.parse(text, (key, value) => {
    if (key === 'last_modified' && typeof value === 'number') return 0
    if (typeof value !== 'string') return value
    if (key === 'worker_id') return '{worker}'
    if (key === 'version' && /^\d/.test(value)) return '{version}'
    return ['trace', 'commit', 'kafka_cluster_id'].includes(key) ? '…' : value
  })
}

/** Unlike Apache Kafka's, our Cast keeps null by default, and has a key that lets it round. */
function keepingValues(step: string, result: unknown): unknown {
  if (!step.endsWith('Cast$Value/config')) return result
  const { body, ...rest } = result as { body: readonly [object, object] }
  const nulls = { ...body[1], default_value: 'false' }
  const rounding = { ...nulls, name: 'rounding.enabled', display_name: 'rounding.enabled' }
  return { ...rest, body: [body[0], nulls, rounding] }
}

/** Removes the messages of errors, and the documentation of keys. */
function withoutWording(result: unknown): unknown {
  if (result === undefined) return undefined
  return JSON.parse(JSON.stringify(result), function (this: object, key, value) {
    const isWording = key === 'documentation' || (key === 'message' && 'error_code' in this)
    return isWording ? undefined : value
  })
}
