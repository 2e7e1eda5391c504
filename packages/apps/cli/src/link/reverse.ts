import type { LinkSecrets } from '@samsa/config'
import {
  applyReversal,
  countOffsets,
  isDiverged,
  isTakenOver,
  Links,
  planReversal,
} from '@samsa/link'
import type { LinkView, Reversal } from '@samsa/link'
import type { World } from '@samsa/ports'
import { counted, listed } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { clientProperties, readClientFile } from '../connection.ts'
import { withSides } from './both-sides.ts'
import { readSecrets, storedSecretsNotice } from './link-secrets.ts'
import type { SourceOptions } from './link-secrets.ts'
import { printLink, withLinks } from './status.ts'
import { createAndWait, follow, hasBegun, shownOf } from './verbs.ts'

interface ReverseOptions extends SourceOptions {
  readonly as: string
  readonly linkConfig?: string
  readonly sourceRegistryConfig?: string
  readonly acceptLoss?: boolean
  readonly timeout: number
}

/** Creates a link at the old site, and deletes the link `name` here. It can be run again. */
export async function reverse(
  terminal: Terminal,
  name: string,
  options: ReverseOptions,
): Promise<void> {
  await withLinks(options, async (links, world, target) => {
    const [view, stored] = [await links.view(name), await links.stored(name)]
    const secrets = await readReverseSecrets(world, view, options)
    await withSides(target, view, options, async (sides) => {
      const plan = async (): Promise<Reversal> => {
        const reversal = await planReversal(stored, sides)
        if (options.acceptLoss !== true) refuseStranded(name, reversal)
        return reversal
      }
      await plan()
      if (!view.mirrors.every(({ partitions }) => partitions.every(isTakenOver)))
        throw new CommandError(
          `The leaders have not all taken over yet. See samsa link status ${name}.`,
        )
      const old = new Links(sides.source)
      const local = { replicationFactor: undefined, revision: undefined, promotedBefore: undefined }
      const settings = { ...view.settings, ...local, ...shownOf(secrets) }
      const existing = (await old.list()).find((link) => link.name === options.as)
      const isResumed = existing?.settings.source === settings.source
      const created = isResumed
        ? existing
        : await createAndWait(terminal, old, options.as, { settings, secrets }, options)
      requireSource(created, (await target.describeCluster()).clusterId)
      const reversal = await plan()
      await applyReversal(reversal, sides, options.as)
      const { kept, replaced, left } = reversal
      const back = await follow(terminal, old, options.as, options, (now) => {
        const begun = now?.mirrors.filter(
          ({ partitions }) => partitions.length > 0 && hasBegun(partitions),
        )
        const names = new Set(begun?.map(({ topic }) => topic))
        const count = [...kept, ...replaced].filter((topic) => !names.has(topic.name)).length
        return count === 0 ? undefined : `${counted(count, 'mirror')} to begin at the old site`
      })
      refuseDiverged(name, back)
      await links.delete(name)
      if (left.length > 0)
        terminal.err(
          `  ! These topics differ at the old site and stay as they are, since the link excludes them: ${listed(left)}.\n`,
        )
      terminal.err(storedSecretsNotice(secrets))
      await terminal.out(
        `The old site has the link ${options.as}, and ${name} is deleted here. It keeps the records of ${counted(kept.length, 'topic')}` +
          (replaced.length > 0
            ? `, and copies ${listed(replaced.map((topic) => topic.name))} again.\n`
            : '.\n'),
      )
      await printLink(terminal, back)
    })
  })
}

/** No topic is deleted before this holds. An address such as localhost means another cluster there. */
function requireSource({ name, settings, report }: LinkView, clusterId: string | null): void {
  if (report?.isSourceReachable === true && report.sourceClusterId === clusterId) return
  throw new CommandError(
    `The link ${name} at the old site does not reach this cluster at ${settings.source}. No topic was deleted. Run samsa link delete ${name} there, and give the right address in --link-config.`,
  )
}

/** The export needs the link `name`. */
function refuseDiverged(name: string, back: LinkView): void {
  const topics = back.mirrors.filter(isDiverged).map(({ topic }) => topic)
  if (topics.length === 0) return
  throw new CommandError(
    `The old site has other records in ${listed(topics)}. Save them with samsa link export ${name} --from-beginning. Then run samsa link rebuild ${back.name} for these topics there, and this command again.`,
  )
}

function refuseStranded(name: string, { stranded }: Reversal): void {
  if (stranded.length === 0) return
  const topics = listed([...new Set(stranded.map(({ topic }) => topic))])
  throw new CommandError(
    `The old site has up to ${countOffsets(stranded)} beyond the cutover in ${topics}. Save their records with samsa link export ${name}. Then --accept-loss deletes these topics there, and copies them again.`,
  )
}

/** For the link at the old site, this cluster is the source. */
async function readReverseSecrets(
  world: World,
  { name, settings }: LinkView,
  options: ReverseOptions,
): Promise<LinkSecrets> {
  const { linkConfig, registry, sourceRegistry, sourceRegistryConfig, sourceConfig } = options
  const file = linkConfig === undefined ? {} : await readClientFile(linkConfig, {})
  const source = file['bootstrap.servers'] ?? (await clientProperties(options))['bootstrap.servers']
  const secrets = await readSecrets(world, {
    source,
    sourceConfig: linkConfig,
    sourceRegistry: registry,
    registry: sourceRegistry,
    registryConfig: sourceRegistryConfig,
    commandConfig: sourceConfig,
  })
  if (settings.copiesSchemas === true && secrets.registries === undefined && registry !== '')
    throw new CommandError(
      `${name} copies schemas. Name this cluster's registry with --registry, or copy none back with --registry ''.`,
    )
  return secrets
}
