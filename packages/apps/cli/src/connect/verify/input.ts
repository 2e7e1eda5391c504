// Turns the arguments of `samsa connect verify` into two sides. The command connects to them
// itself, so it has only what its caller may see: it never replaces a variable of a configuration,
// and a worker with authentication does not show its secrets.
import { loadWorkerTools } from '@samsa/connect'
import type { Properties, Side, SideAccess, SideAddress } from '@samsa/connect'
import type { openDatabaseSide } from '@samsa/connect-jdbc'
import { createNodeWorld } from '@samsa/node-runtime'
import { messageOf, REDACTED, unlessThrown } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { WorkerClient } from '../connect-client.ts'
import type { ConnectOptions } from '../connect-client.ts'
import { readConnectorFiles } from '../connector-files.ts'
import type { CopyPipeline } from './request.ts'

export interface SideOptions extends ConnectOptions {
  readonly sourceUrl?: string
  readonly sourceUser?: string
  readonly copyUrl?: string
  readonly copyUser?: string
}

type Role = 'source' | 'copy'

/** A side that is not open yet. */
export interface SidePlace {
  readonly access: SideAccess
  open(): Promise<Side>
}

/** The keys that decide on tables and columns, and those of a catalog of Iceberg. */
const NEEDED_KEY =
  /^(topics?|table|schema(?!\.history)|column|collection|fields?|transforms|publication|iceberg\.(tables?|catalog|hadoop))\b/

const isFile = (argument: string): boolean => /\.(json|properties)$/.test(argument)
const isUrl = (argument: string): boolean => /^jdbc:|:\/\//.test(argument)
const decoded = (text: string): string => unlessThrown(() => decodeURIComponent(text)) ?? text

/** Whether only the worker knows the value. */
function isUnknown(value: string | undefined): boolean {
  const text = decoded(value ?? '')
  return text.includes(REDACTED) || /\$\{[^{}:]+:[^{}]*\}/.test(text)
}

/**
 * The paths of a worker's connector are those of the worker's machine. Here they could name the
 * caller's own certificate or data.
 */
function rejectForeignFiles(role: Role, url: string, worker: WorkerClient): void {
  const names = [...new URLSearchParams(/\?(.*)/s.exec(url)?.[1]).keys()]
  const hasIdentity = names.some((name) => /^(sslcert|sslkey|tlscertificatekeyfile)$/i.test(name))
  if (hasIdentity || (url.startsWith('jdbc:sqlite:') && !worker.isLocal))
    throw new CommandError(
      `The connector of the ${role} names a file of its worker. Give the URL with --${role}-url`,
    )
}

/** The options and the environment override the configuration. */
async function resolvePlace(
  role: Role,
  argument: string,
  configured: Partial<SideAddress> & { readonly open?: (access: SideAccess) => Promise<Side> },
  options: SideOptions,
): Promise<SidePlace> {
  const variable = `SAMSA_${role.toUpperCase()}_PASSWORD`
  const [givenUrl, givenUser] = [options[`${role}Url`], options[`${role}User`]]
  const known = (value: string | undefined, what: string, way: string): string | null => {
    if (!isUnknown(value)) return value ?? null
    throw new CommandError(`The ${what} of the ${role} is hidden or a variable. Give it ${way}`)
  }
  const access = {
    url: givenUrl ?? known(configured.url, 'URL', `with --${role}-url`) ?? '',
    user: givenUser ?? known(configured.user, 'user', `with --${role}-user`),
    password: process.env[variable] ?? known(configured.password, 'password', `in ${variable}`),
    isOwn: isFile(argument) || isUrl(argument),
    world: createNodeWorld(),
  }
  if (!access.isOwn && givenUrl === undefined)
    rejectForeignFiles(role, access.url, await WorkerClient.open(options))
  const open = configured.open ?? (await loadDrivers())
  return {
    access,
    open: () =>
      open(access).catch((error: unknown) => {
        throw new CommandError(`Cannot open the ${role}: ${messageOf(error)}`)
      }),
  }
}

/** The drivers are large, so `samsa` does not bring them. */
async function loadDrivers(): Promise<typeof openDatabaseSide> {
  const module = await (await loadWorkerTools()).importOwnPackage('connect-jdbc')
  if (module !== undefined) return Reflect.get(module, 'openDatabaseSide')
  throw new CommandError('This needs the drivers of databases: npm install @samsa/connect-jdbc')
}

async function readConfig(argument: string, options: ConnectOptions): Promise<Properties> {
  const { name, config } = isFile(argument)
    ? (await readConnectorFiles([argument]))[0]!
    : await (await WorkerClient.open(options)).info(argument)
  const entries = Object.entries(config).flatMap(([key, value]) =>
    value === null ? [] : [[key, value] as const],
  )
  const [unknown] = entries.find(([key, text]) => NEEDED_KEY.test(key) && isUnknown(text)) ?? []
  if (unknown !== undefined)
    throw new CommandError(
      `${unknown} of ${argument} is hidden or a variable. Give a file with its value instead`,
    )
  return { ...Object.fromEntries(entries), name }
}

async function readPipeline(
  source: string,
  copy: string,
  options: ConnectOptions,
): Promise<CopyPipeline> {
  const sourceProperties = await readConfig(source, options)
  const sinkProperties = await readConfig(copy, options)
  const { findOwnPlugin } = await loadWorkerTools()
  const classOf = (properties: Properties): string => properties['connector.class']?.trim() ?? ''
  const reader = await findOwnPlugin('source', classOf(sourceProperties))
  const writer = await findOwnPlugin('sink', classOf(sinkProperties))
  const missing = 'or its package is not installed here: npm install @samsa/connect-'
  if (!reader?.tables)
    throw new CommandError(`${source} is no source connector for a database, ${missing}cdc`)
  if (!writer?.tables)
    throw new CommandError(
      `${copy} is no JDBC or Iceberg sink, ${missing}jdbc or @samsa/connect-iceberg`,
    )
  return {
    source: await reader.tables(sourceProperties, sinkProperties),
    sink: await writer.tables(sinkProperties),
    sourceProperties,
    sinkProperties,
  }
}

/** Throws a CommandError. */
export async function resolveSides(
  source: string,
  copy: string,
  options: SideOptions,
): Promise<{ source: SidePlace; copy: SidePlace; pipeline: CopyPipeline | undefined }> {
  const urls = [source, copy].filter(isUrl)
  if (urls.length === 1)
    throw new CommandError(
      'Give two connectors or two URLs. --source-url and --copy-url replace one',
    )
  const pipeline = urls.length === 0 ? await readPipeline(source, copy, options) : undefined
  return {
    source: await resolvePlace('source', source, pipeline?.source ?? { url: source }, options),
    copy: await resolvePlace('copy', copy, pipeline?.sink ?? { url: copy }, options),
    pipeline,
  }
}
