import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { Admin, clusterOptionsOf } from '@samsa/client'
import { defaultFile, readStartConfiguration, SINGLE_NODE_DATA } from '@samsa/platform/setup'
import { checkNode, checkStored } from '@samsa/platform/start-check'
import type { CheckedNode } from '@samsa/platform/start-check'
import { verdictFor } from '@samsa/service-kit'
import type { StartVerdict } from '@samsa/service-kit'
import { CONNECT_GROUP, SQL_PREFIX } from '@samsa/stdx/inventory'
import { CommandError } from '@samsa/terminal'
import { clientProperties, withClusterOf } from '../connection.ts'
import { reportVerdicts } from '../start-verdicts.ts'
import type { ClusterSession } from './cluster-session.ts'

export interface CheckUpgradeOptions {
  readonly config: readonly string[]
  readonly override: readonly string[]
  readonly with: readonly string[]
  readonly except: readonly string[]
  readonly output: string
}

const NO_FILE =
  'The check has used the defaults of samsa start. Give the server.properties of a node with -c.'

/** `samsa cluster check-upgrade`. Returns 0 if this version would start everything, otherwise 3. */
export async function checkUpgrade(
  session: ClusterSession,
  options: CheckUpgradeOptions,
): Promise<number> {
  const given = findNodes(session, options)
  const nodes = given.length > 0 ? given : [loadNode(undefined, '.', options)]
  const client = await clientProperties(session.connection)
  const verdicts = await withClusterOf(client, async (cluster, world) => {
    const admin = new Admin(cluster)
    // A wrong address or password is an error of the command, and no finding.
    await admin.describeCluster()
    const caller = { client, cluster: clusterOptionsOf(world, new Map(Object.entries(client))) }
    const found: StartVerdict[] = []
    for (const node of nodes) found.push(...(await checkNode(node, caller)))
    found.push(...(await otherServices(admin, found)))
    const configs = nodes.flatMap(({ loaded }) => loaded.config ?? [])
    return [
      ...(given.length > 0 ? found : found.map(withoutFile)),
      ...(await checkStored(admin, configs)),
    ]
  })
  const unknown = options.except.find((name) => !verdicts.some((other) => other.name === name))
  if (unknown !== undefined) throw new CommandError(`--except: nothing has the name ${unknown}`)
  const wanted = verdicts.filter(({ name }) => !options.except.includes(name))
  return await reportVerdicts(session.terminal, wanted, options.output)
}

function findNodes({ local }: ClusterSession, options: CheckUpgradeOptions): CheckedNode[] {
  if (options.config.length > 0) return options.config.map((file) => loadNode(file, '.', options))
  if (local !== undefined)
    return local.nodes().map(({ file, folder }) => loadNode(file, folder, options))
  const file = defaultFile()
  return file !== undefined || existsSync(SINGLE_NODE_DATA) ? [loadNode(file, '.', options)] : []
}

function loadNode(
  file: string | undefined,
  folder: string,
  options: CheckUpgradeOptions,
): CheckedNode {
  const loaded = readStartConfiguration(file, options.override, resolve(folder))
  const config = loaded.isDefaultNode || file === defaultFile() ? undefined : file
  return { name: file ?? 'of samsa start', loaded, options: { config, with: options.with } }
}

/** The nodes may have plugins, functions and rules that the defaults lack. */
function withoutFile(found: StartVerdict): StartVerdict {
  const isInDoubt = found.kind === 'node' || found.verdict === 'stops'
  return isInDoubt ? { ...found, verdict: 'unknown', reasons: [...found.reasons, NO_FILE] } : found
}

/** The Connect clusters and SQL services that none of the checked nodes runs. */
async function otherServices(
  admin: Admin,
  found: readonly StartVerdict[],
): Promise<StartVerdict[]> {
  const { groups, errors } = await admin.listGroups()
  const topics = (await admin.listTopics()).map(({ name }) => name)
  const workers = groups.filter(({ protocolType }) => protocolType === 'connect')
  const candidates = [
    ...workers.map(({ groupId }) => groupId.replace(/_java$/, '')),
    ...(topics.includes(`${CONNECT_GROUP}-configs`) ? [CONNECT_GROUP] : []),
  ].map((name) => ({ kind: 'Connect cluster', name, command: 'connect' }))
  for (const topic of topics)
    if (topic.startsWith(SQL_PREFIX) && topic.endsWith('commands')) {
      const name = topic.slice(SQL_PREFIX.length, -'commands'.length)
      candidates.push({ kind: 'SQL service', name, command: 'sql' })
    }
  const unchecked = candidates
    .filter(({ kind, name }) => !found.some((other) => other.kind === kind && other.name === name))
    .map(({ kind, name, command }) =>
      verdictFor(kind, name, 'unknown', [
        `No checked node runs it. Give the file of one that does with -c, or run samsa ${command} start --check with the options of its own process.`,
      ]),
    )
  return errors.length === 0
    ? unchecked
    : [...unchecked, verdictFor('metadata', 'groups', 'unknown', errors)]
}
