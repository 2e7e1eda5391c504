// Accounts for each key of a connector's configuration, so that none is ignored without a word.
import { clientKeyNames } from '@samsa/client'
import { ConfigException } from '@samsa/config/value'
import { nearestName, unlessThrown } from '@samsa/stdx'
import type { PluginDescription } from '../api/connector.ts'
import { findOtherKey, matchesPattern } from '../api/other-keys.ts'
import type { OtherKey } from '../api/other-keys.ts'
import { givenName, withPrefix } from '../api/settings.ts'
import type { Properties, Settings } from '../api/settings.ts'
import { conditionSettings } from '../pipeline/setup.ts'
import type { PluginCatalog } from '../plugins/catalog.ts'
import type { PluginKind } from '../plugins/plugin.ts'
import { sinkSettings, sourceSettings, supervisionSettings } from './connector-settings.ts'
import { aliasesAt, CHAINS, CONVERTERS } from './plugin-validation.ts'
import type { WorkerConfig } from './worker-config.ts'
import {
  distributedSettings,
  otherDistributedKeys,
  otherWorkerKeys,
  standaloneSettings,
  workerSettings,
} from './worker-settings.ts'

/** The verdict on a key. A setting only gets one if it has a warning. No message has a value. */
export type Finding =
  | { readonly key: string; readonly level: 'accepted' }
  | { readonly key: string; readonly level: 'warning' | 'error'; readonly message: string }

/** A plugin, as far as its keys go. */
export interface KeyOwner extends Pick<PluginDescription, 'settings' | 'otherKeys'> {
  /** A Java plugin can read keys that it does not declare. */
  readonly mayReadOthers?: boolean
}

type FindStep = (kind: PluginKind, name: string, version?: string) => KeyOwner | undefined

/** The keys below `prefix` belong to one plugin. */
interface Section {
  readonly prefix: string
  readonly title: string
  /** Undefined if the worker does not have it, which validation reports. */
  readonly plugin: KeyOwner | undefined
  /** The keys that the worker reads there. */
  readonly common: readonly string[]
}

/** Samsa's tools keep their marks under `samsa.`. */
const WORKER_KEY = /^(task\.class$|samsa\.)/

/** Reviews the keys of the connector, and of its converters, transforms and predicates. */
export function reviewKeys(plugins: PluginCatalog, properties: Properties): Finding[] {
  const connector = unlessThrown(() => plugins.findConnector(properties))?.plugin
  return connector === undefined ? [] : reviewAgainst(connector, stepsOf(plugins), properties)
}

/** `reviewKeys` for plugins that need not be in a catalog. */
export function reviewAgainst(
  connector: KeyOwner & { readonly kind: string },
  findStep: FindStep,
  properties: Properties,
): Finding[] {
  const isSource = connector.kind === 'source'
  const common = { ...(isSource ? sourceSettings : sinkSettings), ...supervisionSettings }
  const own = { prefix: '', title: 'connector', plugin: connector, common: Object.keys(common) }
  const clients = clientSections('.override.', connector.mayReadOthers)
  const sections = [...stepSections(findStep, properties), ...clients]
  return Object.keys(properties).flatMap((key): Finding[] => {
    if (WORKER_KEY.test(key) || own.common.includes(key)) return []
    if (isSource && isTopicRule(properties, key)) return []
    const section = sections.find(({ prefix }) => key.startsWith(prefix))
    return reviewKey(section ?? own, properties, key)
  })
}

/** The warnings of `reviewKeys`, as sentences that name their keys. */
export function keyWarnings(plugins: PluginCatalog, properties: Properties): Map<string, string> {
  return new Map(
    reviewKeys(plugins, properties).flatMap((finding) =>
      finding.level === 'warning' ? [[finding.key, finding.message]] : [],
    ),
  )
}

/** The sentences for the keys of a worker's own configuration that have no effect. */
export function workerKeyWarnings(plugins: PluginCatalog, config: WorkerConfig): string[] {
  const { properties, connection, distributed } = config
  const ofMode = distributed === undefined ? standaloneSettings : distributedSettings
  const worker: Section = {
    prefix: '',
    title: distributed === undefined ? 'standalone worker' : 'distributed worker',
    plugin: {
      settings: { ...workerSettings, ...supervisionSettings, ...ofMode },
      otherKeys: distributed === undefined ? otherWorkerKeys : otherDistributedKeys,
    },
    common: Object.keys(connection),
  }
  const converters = Object.fromEntries(CONVERTERS.map(({ key }) => [key, config.values[key]]))
  const sections = [...stepSections(stepsOf(plugins), converters), ...clientSections('.')]
  return Object.keys(properties)
    .flatMap((key) => {
      const section = sections.find(({ prefix }) => key.startsWith(prefix))
      return reviewKey(section ?? worker, properties, key)
    })
    .flatMap((finding) => (finding.level === 'accepted' ? [] : finding.message))
}

/**
 * Throws a ConfigException for unsupported keys. A stored configuration can have them if Apache's
 * worker or an earlier version has validated it.
 */
export function requireSupportedKeys(plugins: PluginCatalog, properties: Properties): void {
  const errors = reviewKeys(plugins, properties).flatMap((finding) =>
    finding.level === 'error' ? finding.message : [],
  )
  if (errors.length > 0) throw new ConfigException(errors.join('\n'))
}

function stepsOf(plugins: PluginCatalog): FindStep {
  return (kind, name, version) => unlessThrown(() => plugins.find([kind], name, version))?.plugin
}

/** The longest prefix comes first, because an alias may have dots. */
function stepSections(findStep: FindStep, properties: Properties): Section[] {
  const sectionOf = (kind: PluginKind, prefix: string, classKey: string): Section => {
    const [name = '', version] = [properties[classKey], properties[`${prefix}plugin.version`]]
    const isTransform = kind === 'transformation'
    return {
      prefix,
      title: isTransform ? 'transform' : kind.replace('_', ' '),
      plugin: findStep(kind, name, version),
      common: [
        'plugin.version',
        ...(classKey.startsWith(prefix) ? ['type'] : []),
        ...(isTransform ? Object.keys(conditionSettings) : []),
      ],
    }
  }
  return [
    ...CONVERTERS.filter(({ key }) => key in properties).map(({ key, kind }) =>
      sectionOf(kind, `${key}.`, key),
    ),
    ...CHAINS.flatMap(({ key, kind }) =>
      aliasesAt(properties, key).map((alias) =>
        sectionOf(kind, `${key}.${alias}.`, `${key}.${alias}.type`),
      ),
    ),
  ].sort((a, b) => b.prefix.length - a.prefix.length)
}

/** The worker's converters stand in for the serializers of its clients. */
function clientSections(separator: string, mayReadOthers = false): Section[] {
  return (['producer', 'consumer', 'admin'] as const).map((kind) => ({
    prefix: kind + separator,
    title: kind,
    plugin: { settings: {}, mayReadOthers },
    common: clientKeyNames(kind).filter((name) => !/^(key|value).?(de)?serializer$/i.test(name)),
  }))
}

function isTopicRule(properties: Properties, key: string): boolean {
  return ['default', ...aliasesAt(properties, 'topic.creation.groups')].some((group) =>
    key.startsWith(`topic.creation.${group}.`),
  )
}

function reviewKey(section: Section, properties: Properties, key: string): Finding[] {
  const { prefix, title, plugin, common } = section
  const name = key.slice(prefix.length)
  if (plugin === undefined || common.includes(name)) return []
  if (Object.hasOwn(plugin.settings, name)) {
    const warning = plugin.settings[name]?.warning?.(properties[key]?.trim() ?? '')
    return warning === undefined
      ? []
      : [{ key, level: 'warning', message: `The key ${key} ${warning}` }]
  }
  const ignored = (reason: string): Finding[] => [
    { key, level: 'warning', message: `The key ${key} has no effect: ${reason}` },
  ]
  const given = prefix === '' ? properties : withPrefix(properties, prefix)
  const preferred = preferredName(plugin.settings, given, name)
  if (preferred !== undefined)
    return given[preferred] === given[name]
      ? [{ key, level: 'accepted' }]
      : ignored(`${prefix}${preferred} replaces it.`)
  const other = findOtherKey(plugin.otherKeys ?? {}, name)
  if (other?.treatment === 'unused') return ignored(other.doc)
  if (other !== undefined) return [reviewOther(key, other, properties[key] ?? '')]
  const unused = title === 'connector' ? whyUnused(key) : undefined
  if (unused !== undefined) return ignored(unused)
  const meant = nearestName(name, [...Object.keys(plugin.settings), ...common], 2)
  const hint = meant === undefined ? '' : ` Did you mean ${prefix}${meant}?`
  if (plugin.mayReadOthers !== true) return ignored(`the ${title} has no such key.${hint}`)
  const message = `The key ${key} may have no effect: the ${title} does not declare it.${hint}`
  return [{ key, level: 'warning', message }]
}

/** If `name` is another name of a setting: the name under which that setting is read. */
function preferredName(settings: Settings, given: Properties, name: string): string | undefined {
  const found = Object.entries(settings).find(([, { aliases }]) => aliases?.includes(name))
  return found && givenName(found[0], found[1], given)
}

function reviewOther(key: string, { treatment, doc, allowed }: OtherKey, value: string): Finding {
  const text = value.trim().toLowerCase()
  const isAllowed =
    allowed.length === 0
      ? text === ''
      : allowed.some((pattern) => matchesPattern(pattern.toLowerCase(), text))
  if (treatment !== 'unsupported' || isAllowed) return { key, level: 'accepted' }
  const values = allowed.filter(Boolean).join(' or ')
  const limit = values === '' ? 'is not supported' : `can only be ${values}`
  return { key, level: 'error', message: `The key ${key} ${limit}. ${doc}` }
}

/** For the keys of a converter, a transform or a rule that the connector does not use. */
function whyUnused(key: string): string | undefined {
  const converter = CONVERTERS.find((candidate) => key.startsWith(`${candidate.key}.`))?.key
  if (converter !== undefined)
    return `without ${converter}, the connector uses the worker's converter with the worker's keys.`
  const chain = CHAINS.find((candidate) => key.startsWith(`${candidate.key}.`))?.key
  if (chain !== undefined) return `the key ${chain} does not list its alias.`
  if (key.startsWith('topic.creation.'))
    return 'a source reads topic.creation.default.* and the groups that topic.creation.groups lists.'
  if (/^(producer|consumer|admin)\./.test(key))
    return `the keys of the connector's clients start with ${key.split('.', 1)[0]}.override.`
  return undefined
}
