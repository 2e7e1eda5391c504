import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileConnectorJars } from '../../harness/artifacts.ts'
import { sleep } from '../../harness/children.ts'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'
import { quickBroker, SCHEMALESS } from './setup.ts'

/** Apache's worker applies a change after it has responded. */
const SETTLE_MS = 2000
/** Their values are wording, or differ between two runs. */
const MASKED = ['documentation', 'trace', 'worker_id', 'last_modified', 'url']

export const rest: Suite = {
  name: 'connect-rest',
  title:
    "the same requests to Apache's Connect worker and to ours, and the keys of every built-in plugin",
  ownNode: true,
  async run({ target, log }) {
    await using broker = await quickBroker()
    await using worker = await ConnectWorker.start(target, broker.bootstrap, {
      settings: SCHEMALESS,
      jars: [await fileConnectorJars()],
    })
    writeFileSync(join(worker.dir, 'in'), 'one\ntwo\n')
    const listed: { class: string; type: string }[] = JSON.parse(
      await worker.request('GET', '/connector-plugins?connectorsOnly=false'),
    )
    const plugins = listed.filter((plugin) =>
      /^org\.apache\.kafka\.connect\.(?!mirror)/.test(plugin.class),
    )
    await log.step('plugins', () =>
      plugins.map((plugin) => `${plugin.type} ${plugin.class}`).join('\n'),
    )
    const lines = readFileSync(join(import.meta.dirname, 'rest-requests.txt'), 'utf8').split('\n')
    for (const { class: name, type } of plugins.filter(
      (plugin) => !plugin.class.endsWith('$Key'),
    )) {
      const chain = { transformation: 'transforms', predicate: 'predicates' }[type]
      lines.push(`GET /connector-plugins/${name}/config`)
      if (chain !== undefined)
        lines.push(`validate {SINK,"name":"n","${chain}":"a","${chain}.a.type":"${name}"}`)
    }
    // Apache's worker must reach each state. If ours does not, that is a difference, which may be a
    // known one.
    const step = target === 'kafka' ? 'step' : 'stepOrError'
    for (const line of lines) if (/^\w/.test(line)) await log[step](line, () => play(worker, line))
  },
}

async function play(worker: ConnectWorker, line: string): Promise<string> {
  const expanded = line
    .replace(
      /^validate/,
      `PUT /connector-plugins/FileStream${line.includes('SINK') ? 'Sink' : 'Source'}/config/validate`,
    )
    .replace('SOURCE', '"connector.class":"FileStreamSource","topic":"lines","file":"DIR/in"')
    .replace('SINK', '"connector.class":"FileStreamSink","topics":"lines","file":"DIR/out"')
    .replaceAll(/\bT\./g, 'org.apache.kafka.connect.transforms.')
    .replaceAll('DIR', worker.dir)
  const [method = '', path = '', ...words] = expanded.split(' ')
  const body = words.join(' ')
  if (method === 'until') {
    const states = async (): Promise<string> =>
      (await worker.states(path)).map(({ state }) => state).join()
    await sleep(SETTLE_MS)
    if ((await states()) !== body) {
      await eventually(
        line,
        async () => ((await states()) === body ? undefined : await states()),
        10_000,
      )
      // A task is RUNNING before its first records, which later requests expect.
      await sleep(SETTLE_MS)
    }
    return await play(worker, `GET /connectors/${path}/status`)
  }
  const response = await fetch(worker.url + path, {
    method,
    headers: { 'content-type': 'application/json' },
    body: body || null,
  })
  const text = (await response.text()).replaceAll(worker.dir, 'DIR')
  const location = response.headers.get('location')?.replace(worker.url, '') ?? ''
  return `${response.status} ${location}\n${/^[[{]/.test(text) && response.ok ? JSON.stringify(JSON.parse(text), comparable, 1) : ''}`
}

/** Sorts the keys of objects, and keeps only the errors of a validation. */
function comparable(key: string, value: unknown): unknown {
  if (MASKED.includes(key)) return '…'
  if (key === 'configs' && Array.isArray(value))
    return value
      .flatMap(({ value: { name, errors } }) => errors.map((text: string) => `${name}: ${text}`))
      .sort((a, b) => a.split(':')[0].localeCompare(b.split(':')[0]))
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => a.localeCompare(b)))
}
