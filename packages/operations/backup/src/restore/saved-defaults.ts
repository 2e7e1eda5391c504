// A topic takes most of its configs from the defaults of its cluster, and those of another cluster
// may differ.
import type { Admin } from '@samsa/client'
import { setConfigs } from './target-topic.ts'
import type { Wanted } from './target-topic.ts'
import type { Configs } from '../topic-info.ts'

/** They decide which records a topic accepts and keeps, so they are set on the topic. */
const KEPT_BEFORE_RECORDS = [
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.compaction.lag.ms',
  'max.message.bytes',
]
/** The same, but they would reject or change the timestamps of the restored records. */
const KEPT_AFTER_RECORDS = [
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
]

export interface SavedDefaults {
  /** What is set on the topic before its records are written, and after that. */
  readonly before: Configs
  readonly after: Configs
  readonly warnings: readonly string[]
}

/**
 * Gives a topic the saved values that this cluster's defaults would change, as far as they are in
 * `before`. Other differences are only named: they are about this cluster's disks and brokers, or
 * the operator has set them on the topic.
 */
export async function keepSavedDefaults(
  admin: Admin,
  wanted: Wanted,
  temporary: readonly string[],
): Promise<SavedDefaults> {
  const { name, source, configs, overrides } = wanted
  const described = await admin.describeConfigs([{ type: 'TOPIC', name }], {
    includeSynonyms: true,
  })
  const entries = described.one(`TOPIC ${name}`)
  const saved = source.effectiveConfigs ?? source.configs
  const kept = new Map<string, string>()
  const differences: string[] = []
  for (const entry of entries) {
    const value = saved[entry.name]
    const isIgnored = entry.name in overrides || entry.name.endsWith('.throttled.replicas')
    if (value === undefined || isIgnored) continue
    const isTemporary = temporary.includes(entry.name)
    const inherited = entry.synonyms.find((synonym) => synonym.source !== 'DYNAMIC_TOPIC_CONFIG')
    const actual = isTemporary ? (configs[entry.name] ?? inherited?.value) : entry.value
    if (actual === value) continue
    const isInherited = isTemporary || entry.source !== 'DYNAMIC_TOPIC_CONFIG'
    if (isInherited && [...KEPT_BEFORE_RECORDS, ...KEPT_AFTER_RECORDS].includes(entry.name))
      kept.set(entry.name, value)
    else differences.push(`${entry.name}=${actual} (was ${value})`)
  }
  const only = (names: readonly string[]): Configs =>
    Object.fromEntries([...kept].filter(([key]) => names.includes(key)))
  const before = only(KEPT_BEFORE_RECORDS)
  await setConfigs(admin, name, Object.keys(before), before)
  const warnings: string[] = []
  if (kept.size > 0) {
    const list = [...kept].map(([key, value]) => `${key}=${value}`).join(', ')
    warnings.push(`${name} has got ${list}, as it had before. This cluster has other defaults.`)
  }
  if (differences.length > 0)
    warnings.push(`${name} has other configs than before: ${differences.join(', ')}.`)
  const unknown = entries
    .filter((entry) => ['cleanup.policy', 'retention.ms'].includes(entry.name))
    .filter((entry) => !(entry.name in saved || entry.name in overrides))
    .map((entry) => `${entry.name}=${entry.value}`)
  if (unknown.length > 0) {
    warnings.push(
      `${name} has ${unknown.join(', ')} from this cluster. The backup is too old to tell what it had before.`,
    )
  }
  return { before, after: only(KEPT_AFTER_RECORDS), warnings }
}
