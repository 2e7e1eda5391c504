// Turns the arguments of `samsa connect verify` into two databases. The command connects to them
// itself, so it has only what its caller may see: it never replaces a variable of a configuration,
// and a worker with authentication does not show its secrets.
import { loadWorkerTools } from '@samsa/connect'
import type { Properties, SourceTables } from '@samsa/connect'
import type { VerifyRequest } from '@samsa/connect-jdbc'
import { REDACTED, unlessThrown } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { WorkerClient } from './connect-client.ts'
import type { ConnectOptions } from './connect-client.ts'
import { readConnectorFiles } from './connector-files.ts'

export interface DatabaseOptions extends ConnectOptions {
  readonly sourceUrl?: string
  readonly sourceUser?: string
  readonly copyUrl?: string
  readonly copyUser?: string
}

type Connection = Partial<Pick<SourceTables, 'url' | 'user' | 'password'>>

/** The keys that decide on tables and columns. */
const SELECTING_KEY = /^(topics?|table|schema|column|collection|fields?|transforms|publication)\b/

/** Whether only the worker knows the value. */
function isUnknown(value: string | undefined): boolean {
  const text = unlessThrown(() => decodeURIComponent(value ?? '')) ?? value ?? ''
  return text.includes(REDACTED) || /\$\{[^{}:]+:[^{}]*\}/.test(text)
}

/** The options and the environment override the configuration. */
function resolveConnection(
  side: 'source' | 'copy',
  configured: Connection,
  options: DatabaseOptions,
): VerifyRequest['source'] {
  const variable = `SAMSA_${side.toUpperCase()}_PASSWORD`
  const [givenUrl, givenUser] = [options[`${side}Url`], options[`${side}User`]]
  const known = (value: string | undefined, what: string, way: string): string | null => {
    if (!isUnknown(value)) return value ?? null
    throw new CommandError(`The ${what} of the ${side} is hidden or a variable. Give it ${way}`)
  }
  return {
    url: givenUrl ?? known(configured.url, 'URL', `with --${side}-url`) ?? '',
    user: givenUser ?? known(configured.user, 'user', `with --${side}-user`),
    password: process.env[variable] ?? known(configured.password, 'password', `in ${variable}`),
  }
}

async function readConfig(argument: string, options: ConnectOptions): Promise<Properties> {
  const config = /\.(json|properties)$/.test(argument)
    ? (await readConnectorFiles([argument]))[0]!.config
    : (await (await WorkerClient.open(options)).info(argument)).config
  const entries = Object.entries(config).flatMap(([key, value]) =>
    value === null ? [] : [[key, value] as const],
  )
  const [unknown] = entries.find(([key, text]) => SELECTING_KEY.test(key) && isUnknown(text)) ?? []
  if (unknown !== undefined && !unknown.startsWith('schema.history'))
    throw new CommandError(
      `${unknown} of ${argument} is hidden or a variable. Give a file with its value instead`,
    )
  return Object.fromEntries(entries)
}

async function describeSource(name: string, properties: Properties): Promise<SourceTables> {
  const className = properties['connector.class']?.trim() ?? ''
  const plugin = await (await loadWorkerTools()).findOwnPlugin('source', className)
  if (plugin?.tables) return await plugin.tables(properties)
  throw new CommandError(
    `${name} is no source connector for a SQL database, or its package is not installed here: ` +
      'npm install @samsa/connect-cdc',
  )
}

/** Throws a CommandError. */
export async function resolveDatabases(
  source: string,
  copy: string,
  options: DatabaseOptions,
): Promise<Pick<VerifyRequest, 'source' | 'copy' | 'pipeline'>> {
  const urls = [source, copy].filter((argument) => /^jdbc:|:\/\//.test(argument))
  if (urls.length === 1)
    throw new CommandError(
      'Give two connectors or two URLs. --source-url and --copy-url replace one',
    )
  if (urls.length === 2)
    return {
      source: resolveConnection('source', { url: source }, options),
      copy: resolveConnection('copy', { url: copy }, options),
      pipeline: undefined,
    }
  const sourceProperties = await readConfig(source, options)
  const sinkProperties = await readConfig(copy, options)
  const tables = await describeSource(source, sourceProperties)
  if (!/JdbcSink(Connector)?$/.test(sinkProperties['connector.class']?.trim() ?? ''))
    throw new CommandError(`${copy} is no JDBC sink`)
  const sink = {
    url: sinkProperties['connection.url'] ?? '',
    user: sinkProperties['connection.username'] ?? sinkProperties['connection.user'],
    password: sinkProperties['connection.password'],
  }
  return {
    source: resolveConnection('source', tables, options),
    copy: resolveConnection('copy', sink, options),
    pipeline: { tables, sourceProperties, sinkProperties },
  }
}
