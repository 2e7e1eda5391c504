// Delayed delivery is switched on by a broker key with the topic in its name, for the reason in
// own-keys.ts.
import type { Properties } from '../config-entry.ts'

export const DELAYED_DELIVERY_PREFIX = 'delayed.delivery.'
/** A link sets it for a topic whose queue it mirrors. */
export const DELAY_HANDOVER_PREFIX = 'delayed.handover.'
export const DELAYED_DELIVERY_KEY = /^delayed\.delivery\.[\w.-]+$/
/** The schedulers keep their progress in this topic. */
export { DELAY_STATE_TOPIC } from '@samsa/stdx/inventory'

/** The topics whose switch is on. */
export function delayedTopicsIn(properties: Properties): string[] {
  const keys = [...properties].filter(
    ([name, text]) => DELAYED_DELIVERY_KEY.test(name) && text.trim().toLowerCase() !== 'false',
  )
  return keys.map(([name]) => name.slice(DELAYED_DELIVERY_PREFIX.length))
}

/** The topic to which producers send the delayed records of a topic. */
export function queueOf(topic: string): string {
  return `${topic}.delayed`
}

/** The topic for due records that their own topic rejects. */
export function rejectedTopicOf(topic: string): string {
  return `${queueOf(topic)}.refused`
}

/** For an authorizer: the topic that each queue, and each topic of rejected records, belongs to. */
export function topicsByQueue(delayedTopics: readonly string[]): Map<string, string> {
  return new Map(
    delayedTopics.flatMap((topic) =>
      [queueOf(topic), rejectedTopicOf(topic)].map((name) => [name, topic]),
    ),
  )
}
