// The statements about connectors are requests to Connect's REST API, as the user.
import { HttpError } from '@samsa/http'
import { redactConfig } from '@samsa/stdx'
import { SqlError } from '@samsa/streaming-sql'
import type { StatementOf } from '@samsa/streaming-sql'
import { askConnect } from '../connect-requests.ts'
import type { Session } from '../session.ts'
import { describeAll } from './source-descriptions.ts'

interface Info {
  readonly name: string
  readonly config: Readonly<Record<string, string>>
  readonly type?: string
}

interface Status {
  readonly connector: { readonly state: string }
  readonly tasks: readonly { readonly state: string }[]
}

export async function createConnector(session: Session, given: StatementOf<'create-connector'>) {
  const { name, type, ifNotExists, properties, at } = given
  const config = Object.fromEntries(properties.map((entry) => [entry.name, entry.value.text]))
  const connectorClass = config['connector.class'] ?? ''
  const plugins = await askConnect<{ class: string; type: string }[]>(
    session,
    'GET',
    '/connector-plugins',
  )
  const plugin = plugins.find((known) => known.class === connectorClass)
  if (plugin !== undefined && plugin.type !== type.toLowerCase())
    throw new SqlError(`${connectorClass} is a ${plugin.type} connector.`, {
      at,
      suggestion: `Write CREATE ${plugin.type.toUpperCase()} CONNECTOR.`,
    })
  const info = await askConnect<Info>(session, 'POST', '/connectors', {
    body: { name, config },
  }).catch(async (error: unknown) => {
    // A rebalance has the same status.
    if (!ifNotExists || !hasStatus(error, 409)) throw error
    return void (await askConnect(session, 'GET', pathOf(name)))
  })
  if (info === undefined) return warning(`The connector ${name} already exists.`)
  return {
    '@type': 'connector_info',
    // The statement may contain passwords, and clients log the responses.
    statementText: `CREATE ${type} CONNECTOR \`${name}\` WITH (…);`,
    info: { ...info, config: redactConfig(info.config) },
  }
}

export async function dropConnector(session: Session, statement: StatementOf<'drop-connector'>) {
  const { name, ifExists } = statement
  try {
    await askConnect(session, 'DELETE', pathOf(name))
  } catch (error) {
    if (ifExists && hasStatus(error, 404)) return warning(`There is no connector ${name}.`)
    throw error
  }
  return { '@type': 'drop_connector', connectorName: name }
}

export async function describeConnector(
  session: Session,
  { name }: StatementOf<'describe-connector'>,
) {
  const path = pathOf(name)
  const { config } = await askConnect<Info>(session, 'GET', path)
  const status = await askConnect<Status>(session, 'GET', `${path}/status`)
  const tracked = await askConnect<Record<string, { topics: string[] }>>(
    session,
    'GET',
    `${path}/topics`,
  )
    // A worker may have turned the tracking of topics off.
    .catch(() => undefined)
  const topics = tracked?.[name]?.topics ?? []
  const sources = session.visibleSources().filter(({ topic }) => topics.includes(topic))
  // A trace can quote a record.
  const hasMasks = session.context.settings.masks.length > 0
  const withoutTrace = (part: object): object => (hasMasks ? { ...part, trace: undefined } : part)
  return {
    '@type': 'connector_description',
    connectorClass: config['connector.class'],
    status: {
      ...status,
      connector: withoutTrace(status.connector),
      tasks: status.tasks.map(withoutTrace),
    },
    sources: await describeAll(session, sources, false),
    topics,
  }
}

export async function listConnectors(session: Session, type?: 'source' | 'sink') {
  const path = '/connectors?expand=status&expand=info'
  const all = await askConnect<Record<string, { info?: Info; status?: Status }>>(
    session,
    'GET',
    path,
  )
  const connectors = Object.entries(all)
    .filter(([, { info }]) => type === undefined || info?.type === type)
    .map(([name, { info, status }]) => ({
      name,
      type: info?.type ?? 'unknown',
      className: info?.config['connector.class'] ?? null,
      state: status === undefined ? null : summarize(status),
    }))
  return { '@type': 'connector_list', connectors }
}

export async function listPlugins(session: Session) {
  type Plugin = Record<'class' | 'type' | 'version', string>
  const plugins = await askConnect<Plugin[]>(session, 'GET', '/connector-plugins')
  const connectorsPlugins = plugins.map(({ class: className, type, version }) => ({
    className,
    type,
    version,
  }))
  return { '@type': 'connector_plugins_list', connectorsPlugins }
}

function summarize({ connector: { state }, tasks }: Status): string {
  if (state !== 'RUNNING') return state
  const running = tasks.filter((task) => task.state === 'RUNNING').length
  const word = running === 0 && tasks.length > 0 ? 'WARNING' : state
  return `${word} (${running}/${tasks.length} tasks RUNNING)`
}

function warning(message: string): object {
  return { '@type': 'warning_entity', message }
}

function pathOf(name: string): string {
  // A URL would resolve these to another path.
  if (name === '.' || name === '..') throw new SqlError(`A connector cannot be named ${name}.`)
  return `/connectors/${encodeURIComponent(name)}`
}

function hasStatus(error: unknown, status: number): boolean {
  return error instanceof HttpError && error.status === status
}
