import { findState, INVENTORY } from './inventory.ts'

/** Kafka's error for an invalid topic name; undefined for a valid one. */
export function invalidTopicName(name: string): string | undefined {
  if (name === '') return 'Topic name is invalid: the empty string is not allowed'
  if (name === '.' || name === '..') return `Topic name is invalid: '${name}' is not allowed`
  if (name.length > 249)
    return `Topic name is invalid: the length of '${name}' is longer than the max allowed length 249`
  if (!/^[a-zA-Z0-9._-]+$/.test(name))
    return `Topic name is invalid: '${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
  return undefined
}

/** The topics of the coordinators. Clients can read them, but cannot write or delete records. */
const INTERNAL_TOPICS: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
])

export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name)
}

const OF_STREAMS = INVENTORY.filter(
  ({ component, kind }) => component === 'streams' && kind === 'essential',
)
/** Users write to the queues of delayed records themselves. */
const OF_SERVICES = INVENTORY.filter(({ component }) => component !== 'delays')
/** Workers and other software choose their own names. These are the usual ones. */
const USUAL_NAMES =
  /^_|(^|[-._])connect([-._].*)?[-._](configs?|offsets?|status(es)?)$|(^mm2-.*|.checkpoints).internal$/

/** A changelog, repartition or foreign-key topic of a Streams application, by its name. */
export function isStreamsTopic(name: string): boolean {
  return findState('Topic', name, OF_STREAMS) !== undefined
}

/**
 * Whether the name is that of a topic with the state of Kafka, a service, Connect, MirrorMaker or
 * Streams.
 */
export function isStateTopic(name: string): boolean {
  return USUAL_NAMES.test(name) || findState('Topic', name, OF_SERVICES) !== undefined
}

/**
 * The source of a pattern for what is usually added to a topic's name to name its dead letter
 * topic.
 */
export const DEAD_LETTER_SUFFIX = '[-._](?:dl[qt]|DL[QT]|dead(?:[-._]?letters?)?)'

/**
 * Why a service does not reply to the topic that a request names; undefined if it does. Without
 * `allowed`, only state topics are rejected.
 */
export function replyTopicProblem(
  name: string,
  allowed: readonly string[] | undefined,
): string | undefined {
  if (invalidTopicName(name) !== undefined)
    return 'The reply topic of the request has an invalid name'
  if (allowed?.includes(name) ?? !isStateTopic(name)) return undefined
  return `The reply topic ${name} is ${allowed === undefined ? 'an internal topic, and ' : ''}not in allowedReplyTopics`
}
