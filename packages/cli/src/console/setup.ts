// `samsa console --setup FILE` asks for a cluster, tries each answer, and adds the cluster to the file.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { Admin } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { clientProperties, withCluster } from '../connection.ts'
import { usesTls } from '../http-login.ts'
import { editProperties, OWNER_ONLY, readProperties } from '../properties-file.ts'
import { CommandError } from '../terminal.ts'
import type { Terminal } from '../terminal.ts'
import { messageOf } from '../words.ts'
import { checkedUrl } from './service-urls.ts'
import { webOf } from './web.ts'

/** Repeats the question while `check` throws. An empty line gives `preset`, and `-` no value. */
type Ask = (question: string, preset: string | undefined, check: (answer: string) => unknown) => Promise<string>

const SERVICES = [
  { key: 'schema.registry.url', question: 'URL of the schema registry', path: '/schemas/types' },
  { key: 'connect.url', question: 'URL of Connect', path: '/connectors' },
]

export async function setUpConsole(terminal: Terminal, path: string): Promise<void> {
  const stored = new Map(existsSync(path) ? readProperties(path) : [])
  const names =
    stored
      .get('clusters')
      ?.trim()
      .split(/\s*,\s*/) ?? []
  await using lines = linesOf(terminal.stdin)
  const ask = asking(terminal, lines)
  // A file without `clusters` keeps its single cluster, whose keys have no prefix.
  const name = stored.size > 0 && names.length === 0 ? '' : await ask('Name of the cluster', names[0] ?? 'local', checkName)
  const prefix = name && `${name}.`
  const answers = await askForCluster(ask, (key) => stored.get(prefix + key))
  const changes = Object.fromEntries(Array.from(answers, ([key, value]) => [prefix + key, value || undefined]))
  editProperties(
    path,
    { ...(name && { clusters: [...new Set([...names, name])].join() }), ...changes },
    existsSync(path) ? undefined : OWNER_ONLY,
  )
  await terminal.out(`Saved. Start the console with: samsa console --config ${path}\n`)
}

async function askForCluster(ask: Ask, stored: (key: string) => string | undefined): Promise<Map<string, string>> {
  const file = await ask(
    'Client file for TLS and SASL',
    stored('client.config'),
    (answer) => answer && clientProperties({ commandConfig: answer }),
  )
  const commandConfig = file === '' ? undefined : resolve(file)
  const client = new Map(Object.entries(await clientProperties({ commandConfig })))
  const servers = await ask('Bootstrap servers', stored('bootstrap.servers') ?? client.get('bootstrap.servers'), (bootstrapServer) =>
    withCluster({ bootstrapServer, commandConfig }, (cluster) => new Admin(cluster).describeCluster()),
  )
  const answers = new Map(Object.entries({ 'bootstrap.servers': servers, 'client.config': commandConfig ?? '' }))
  for (const { key, question, path } of SERVICES)
    answers.set(key, await ask(question, stored(key), (url) => url && checkService(key, url.replace(/\/$/, '') + path, client)))
  return answers
}

function checkName(name: string): void {
  if (!/^[\w-]+$/.test(name)) throw new CommandError('A name has only letters, digits, - and _')
}

/** A service that asks for a login passes, because it will get that of each person. */
async function checkService(key: string, url: string, client: ReadonlyMap<string, string>): Promise<void> {
  checkedUrl(key, url, usesTls(client) && client.has('sasl.mechanism'))
  const { status, body } = await webOf(createNodeWorld(), client).request({ url, headers: {}, timeoutMs: 10_000 })
  if (status !== 401 && status !== 403 && !(status === 200 && body.startsWith('[')))
    throw new CommandError(`Another service answers there: ${new URL(url).pathname} gave no list (status ${status})`)
}

function asking(terminal: Terminal, lines: AsyncIterator<string>): Ask {
  return async (question, preset, check) => {
    for (;;) {
      await terminal.out(`${question} [${preset || '-'}]: `)
      const line = await lines.next()
      if (line.done) throw new CommandError('The input has ended. Nothing was saved.')
      const answer = (line.value.trim() || (preset ?? '')).replace(/^-$/, '')
      try {
        await check(answer)
        return answer
      } catch (error) {
        terminal.err(`${messageOf(error)}\n`)
      }
    }
  }
}

/** Unlike readline it does not read ahead, so the command ends after the last answer. */
async function* linesOf(input: Terminal['stdin']): AsyncGenerator<string> {
  const decoder = new TextDecoder()
  let rest = ''
  for await (const chunk of input) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n')
    rest = lines.pop() ?? ''
    yield* lines
  }
  if (rest !== '') yield rest
}
