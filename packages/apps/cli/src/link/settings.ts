import { LINK_PARTS } from '@samsa/config'
import type { LinkPart, LinkSettings } from '@samsa/config'
import { CommandError } from '@samsa/terminal'
import type { SourceOptions } from './link-secrets.ts'

export interface DefinitionOptions extends SourceOptions {
  readonly topics?: string[]
  readonly excludeTopics?: string[]
  readonly groups?: string[]
  readonly excludeGroups?: string[]
  readonly acls?: LinkSettings['acls']
  readonly replicationFactor?: number
  readonly trustSql?: boolean
  readonly quotas?: boolean
  readonly without?: string[]
}

/** For each part: the setting that copies it, its option, and the option that ends that. */
const COPIED_PARTS = [
  ['sql', 'trustsSql', '--trust-sql', '--no-trust-sql'],
  ['quotas', 'copiesQuotas', '--quotas', '--no-quotas'],
  ['connectors', 'copiesConnectors', '--connect', "--connect ''"],
  ['schemas', 'copiesSchemas', "the source's registry", "--source-registry ''"],
] as const

/** Throws if the options contradict each other, or the settings that stay. */
export function settingsOf(before: LinkSettings, options: DefinitionOptions): LinkSettings {
  const settings = {
    ...before,
    topics: options.topics ?? before.topics,
    excludedTopics: options.excludeTopics ?? before.excludedTopics,
    groups: options.groups ?? before.groups,
    excludedGroups: options.excludeGroups ?? before.excludedGroups,
    acls: options.acls ?? before.acls,
    replicationFactor: options.replicationFactor ?? before.replicationFactor,
    trustsSql: options.trustSql ?? before.trustsSql,
    copiesQuotas: options.quotas ?? before.copiesQuotas,
    without: options.without?.map(parsePart) ?? before.without,
  }
  for (const [part, key, option, end] of COPIED_PARTS)
    if (settings[key] === true && settings.without?.includes(part) === true)
      throw new CommandError(
        `--without ${part} contradicts ${option}. Give --without another list, or add ${end}.`,
      )
  refuseExcluded('topics', options.topics, settings.excludedTopics)
  refuseExcluded('groups', options.groups, settings.excludedGroups)
  return settings
}

/** A later exclusion of a name is the way to end its mirror, so only a new list is checked. */
function refuseExcluded(
  what: string,
  given: readonly string[] | undefined,
  excluded: readonly string[],
): void {
  const name = given?.find((own) => excluded.includes(own))
  if (name !== undefined)
    throw new CommandError(`${name} is in both --${what} and --exclude-${what}.`)
}

function parsePart(name: string): LinkPart {
  const part = LINK_PARTS.find((known) => known === name)
  if (part !== undefined) return part
  throw new CommandError(`--without takes ${LINK_PARTS.join(', ')}, not ${name}.`)
}
