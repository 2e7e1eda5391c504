import type { NewTopic } from '@samsa/client'
import { wholeMatch } from '@samsa/values/regex'
import { parseSettings, setting, withPrefix } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { aliasesAt } from '../config/plugin-validation.ts'
import { matching } from '../config/worker-config.ts'
import { positiveOrDefault } from '../config/worker-settings.ts'

const RULE_KEYS = ['include', 'exclude', 'partitions', 'replication.factor']

/**
 * The rules of `topic.creation.*` (KIP-158); undefined if there are none. The first group that
 * matches applies. Throws if one is invalid.
 */
export function parseTopicCreation(
  properties: Properties,
): ((name: string) => NewTopic) | undefined {
  if (!Object.keys(properties).some((key) => key.startsWith('topic.creation.'))) return undefined
  const fallback = parseSpec(properties, 'default')
  const groups = aliasesAt(properties, 'topic.creation.groups')
    .filter((group) => group !== 'default')
    .map((group) => {
      const patterns = (key: string): RegExp[] =>
        aliasesAt(properties, `topic.creation.${group}.${key}`).map(wholeMatch)
      return {
        include: patterns('include'),
        exclude: patterns('exclude'),
        spec: parseSpec(properties, group, fallback),
      }
    })
  return (name) => {
    const matches = (pattern: RegExp): boolean => pattern.test(name)
    return {
      name,
      ...(groups.find(({ include, exclude }) => include.some(matches) && !exclude.some(matches))
        ?.spec ?? fallback),
    }
  }
}

function parseSpec(
  properties: Properties,
  group: string,
  fallback?: Omit<NewTopic, 'name'>,
): Omit<NewTopic, 'name'> {
  const prefix = `topic.creation.${group}.`
  const count = (key: string, initial: number | undefined): number => {
    const described = { ...setting.int({ valid: positiveOrDefault, doc: '' }), default: initial }
    return Number(parseSettings({ [prefix + key]: described }, properties)[prefix + key])
  }
  return {
    replicationFactor: count('replication.factor', fallback?.replicationFactor),
    partitions: count('partitions', fallback?.partitions),
    configs: matching(withPrefix(properties, prefix), (key) => !RULE_KEYS.includes(key)),
  }
}
