import { readProperty, spellingHint } from '@samsa/settings'
import type { Definition, Key } from '@samsa/settings'
import { messageOf } from '@samsa/stdx'
import { ownKeys, perTopicKeys } from './own-keys.ts'

export type OwnKeyName = keyof typeof ownKeys
export type OwnValue<K extends OwnKeyName> = (typeof ownKeys)[K]['initial']

/** A name that differs more from all of ours may be that of a plugin of Kafka. */
const MAX_TYPO_EDITS = 2

const TABLE: Definition = ownKeys

/** The key of Samsa's own with this name, which may end with that of a topic. */
export function findOwnKey(name: string): Key<unknown, never> | undefined {
  if (Object.hasOwn(TABLE, name)) return TABLE[name]
  return Object.entries(perTopicKeys).find(
    ([prefix]) => name.startsWith(prefix) && /^[\w.-]+$/.test(name.slice(prefix.length)),
  )?.[1]
}

/** `; did you mean …?` if an unknown name is nearly one of Samsa's own, otherwise empty. */
export function ownKeyHint(name: string): string {
  const withTopic = Object.keys(perTopicKeys).map((prefix) => {
    const topic = name.split('.').slice(prefix.split('.').length - 1)
    return prefix + (topic.join('.') || 'TOPIC')
  })
  const known = [...Object.keys(ownKeys), ...withTopic].filter((other) => other !== name)
  return spellingHint(name, known, MAX_TYPO_EDITS)
}

/** The error message if this is a key of Samsa's own with an invalid value. */
export function ownKeyProblem(name: string, text: string): string | undefined {
  const key = findOwnKey(name)
  // A warning is not enough for a misspelt rule, which would let invalid records in.
  if (key === undefined && /^(schema\.validation|delayed\.delivery)\./.test(name))
    return `Unknown configuration ${name}${ownKeyHint(name) || ': use schema.validation.value.TOPIC, schema.validation.key.TOPIC or delayed.delivery.TOPIC'}`
  try {
    if (key !== undefined) readProperty(name, key, text)
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}
