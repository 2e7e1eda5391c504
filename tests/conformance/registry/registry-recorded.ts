// Replays what Confluent's Schema Registry responded. tests/fixtures/README.md describes the files.
import { checkRecorded, fixturePath, parseIfJson, readFixture } from '../../harness/fixtures.ts'
import type { RestStep } from '../../harness/fixtures.ts'
import { freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { checkRecordedWire } from './recorded-wire.ts'
import { RegistryProcess } from './registry-process.ts'

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'
const MODES = ['BACKWARD', 'FORWARD', 'FULL']

interface Response {
  readonly status: number
  readonly body: unknown
}

/** Two versions of a schema, and by mode whether they are compatible, or the code of an error. */
interface SchemaPair {
  readonly type: string
  readonly about: string
  readonly old: string
  readonly new: string
  readonly says: unknown
}

export const registryRecorded: Suite = {
  name: 'registry-recorded',
  title: "recorded responses, compatibility results and bytes of Confluent's Schema Registry 8.3.2",
  smoke: true,
  light: true,
  ownNode: true,
  async run({ node, log }) {
    await node.format()
    await node.start()
    await using registry = await new RegistryProcess(node, await freePort()).start()
    const steps = readFixture<RestStep>('registry/rest.jsonl')
    for (const [name, scenario] of Map.groupBy(steps, (step) => step.scenario))
      await replay(log, registry.url, `${name}-recorded`, scenario)
    const pairs = readFixture<SchemaPair>('registry/compatibility.jsonl')
    for (const [index, pair] of pairs.entries()) {
      const results = await compatibility(registry.url, `pair-${index}`, pair)
      checkRecorded(log, `${pair.type} ${pair.about}`, results, pair.says)
    }
    log.note(`${steps.length} responses and ${pairs.length} pairs of schemas compared`)
    await checkRecordedWire(fixturePath('registry/wire.jsonl'), registry.client, log)
    log.equal('exit code after SIGTERM', await registry.end('SIGTERM'), 0)
  },
}

async function send(url: string, method: string, body?: string): Promise<Response> {
  const headers = { 'content-type': MEDIA_TYPE, accept: `${MEDIA_TYPE}, application/json` }
  const response = await fetch(url, { method, headers, body: body ?? null })
  return { status: response.status, body: parseIfJson(await response.text()) }
}

const member = ({ body }: Response, name: string): unknown => Object(body)[name]

async function replay(
  log: Transcript,
  url: string,
  subject: string,
  steps: readonly RestStep[],
): Promise<void> {
  const variables = new Map([['s', subject]])
  const normalise = normaliser(subject)
  for (const { scenario, step, result } of steps) {
    const filled = step.replaceAll(/\{([\w.]+)\}/g, (text, name) => variables.get(name) ?? text)
    const [request = '', variable] = filled.split(' => ')
    const [, method = '', path = '', body] = /^(\S+) (\S+)(?: (.*))?$/.exec(request) ?? []
    const response = await send(url + path, method, body && requestBody(body))
    if (variable !== undefined)
      variables.set(variable, String(member(response, variable.split('.')[1] ?? '')))
    const actual = {
      ...response,
      body: normalise(response.body, path.endsWith('/referencedby') ? 'id' : ''),
    }
    checkRecorded(log, `${scenario}: ${step}`, withoutWording(actual), withoutWording(result))
  }
}

/** A step may have its schema as an object. The API takes a string. */
function requestBody(text: string): string {
  if (text.startsWith('raw ')) return text.slice('raw '.length)
  const body = JSON.parse(text)
  const isInline = typeof body?.schema === 'object' && body.schema !== null
  return JSON.stringify(isInline ? { ...body, schema: JSON.stringify(body.schema) } : body)
}

/** Replaces what differs between runs: the subject, times, and ids by their order of appearance. */
function normaliser(subject: string): (value: unknown, key: string) => unknown {
  const seen: Record<string, unknown[]> = { id: [], guid: [] }
  return function normalise(value, key): unknown {
    if (Array.isArray(value)) return value.map((item) => normalise(item, key))
    if (value === null) return null
    if (typeof value === 'object')
      return Object.fromEntries(
        Object.entries(value).map(([name, item]) => [name, normalise(item, name)]),
      )
    const ids = Object.hasOwn(seen, key) && value !== -1 ? seen[key] : undefined
    if (ids !== undefined) {
      if (!ids.includes(value)) ids.push(value)
      return `${key} ${ids.indexOf(value) + 1}`
    }
    if (key === 'ts') return 0
    return typeof value === 'string' ? value.replaceAll(subject, '{s}') : value
  }
}

function withoutWording(result: unknown): unknown {
  return JSON.parse(JSON.stringify(result), (key, value) => (/^messages?$/.test(key) ? '…' : value))
}

async function compatibility(url: string, subject: string, pair: SchemaPair): Promise<unknown> {
  const setMode = (mode: string): Promise<Response> =>
    send(`${url}/config/${subject}`, 'PUT', JSON.stringify({ compatibility: mode }))
  const post = (path: string, schema: string): Promise<Response> =>
    send(url + path, 'POST', JSON.stringify({ schemaType: pair.type, schema }))
  await setMode('NONE')
  const registered = await post(`/subjects/${subject}/versions`, pair.old)
  if (registered.status !== 200) return { 'old refused': member(registered, 'error_code') }
  const results: Record<string, unknown> = {}
  for (const mode of MODES) {
    await setMode(mode)
    const response = await post(`/compatibility/subjects/${subject}/versions/latest`, pair.new)
    results[mode] = member(response, response.status === 200 ? 'is_compatible' : 'error_code')
  }
  return results
}
