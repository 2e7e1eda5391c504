// The dynamic broker keys that belong to one topic: its delays, and the rules of schema validation.
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import {
  DELAY_HANDOVER_PREFIX,
  DELAY_STATE_TOPIC,
  DELAYED_DELIVERY_PREFIX,
  delayedTopicsIn,
  queueOf,
} from '@samsa/config'
import { listed } from '@samsa/stdx'
import { findState } from '@samsa/stdx/inventory'
import { readStatus, store } from './definitions.ts'
import { mirrorsWithQueue } from './delays.ts'
import type { DelayCopier } from './delays.ts'
import { activeMirrors, isLeftOut } from './round.ts'
import type { Round } from './round.ts'
import { unlessDenied } from './source-table.ts'

type Settings = ReadonlyMap<string, string>
type Change = readonly [key: string, value: string | null]

const NEEDS = 'DescribeConfigs on the source cluster'
/** A hosted service may not describe its brokers to anybody. */
const REFUSALS = ['INVALID_REQUEST', 'POLICY_VIOLATION'] as const

export async function copyTopicSettings(round: Round, delays: DelayCopier['state']): Promise<void> {
  if (activeMirrors(round).size === 0) return
  const theirs = await unlessDenied(readSettings(round.source)).catch((error: unknown) => {
    if (REFUSALS.some((name) => KafkaClientError.is(error, name))) return 'denied' as const
    throw error
  })
  if (theirs === 'denied') {
    for (const topic of mirrorsWithQueue(round)) {
      const text = `Delayed delivery to ${topic} does not follow without ${NEEDS}.`
      round.lose({ kind: 'delays', topic, text })
    }
    if (round.settings.copiesSchemas === true && !isLeftOut(round, 'schemas')) {
      const text = `Schema validation does not follow without ${NEEDS} (--without schemas).`
      round.lose({ kind: 'schemas', text })
    }
    return
  }
  const ours = await readSettings(round.target)
  const ofDelays = await unlessOlderBrokers(round, delayChanges(round, theirs, ours, delays))
  const changes = [...ofDelays, ...ruleChanges(round, theirs)]
  const needed = changes.filter(([key, value]) => value !== (ours.get(key) ?? null))
  if (needed.length > 0) await round.confirm()
  await store(round.target, needed)
}

async function readSettings(admin: Admin): Promise<Settings> {
  const [entries = []] = (await admin.describeConfigs([{ type: 'BROKER', name: '' }]))
    .all()
    .values()
  // Apache Kafka hides the values of keys that it does not know. Only a switch has an effect there.
  const valueOf = (name: string): string[] =>
    name.startsWith(DELAYED_DELIVERY_PREFIX) ? ['true'] : []
  return new Map(
    entries.flatMap(({ name, value }) =>
      (value === null ? valueOf(name) : [value]).map((text) => [name, text]),
    ),
  )
}

/** The schedulers here do nothing while a topic or its queue is a mirror. */
function delayChanges(
  round: Round,
  theirs: Settings,
  ours: Settings,
  delays: DelayCopier['state'],
): Change[] {
  const mirrors = activeMirrors(round)
  const delayed = new Set(delayedTopicsIn(theirs))
  const lose = (topic: string, text: string): void => round.lose({ kind: 'delays', topic, text })
  for (const topic of delayed) {
    const [own, other] = mirrors.has(topic) ? [topic, queueOf(topic)] : [queueOf(topic), topic]
    if (!mirrors.has(own)) continue
    if (!round.mirrors.has(other))
      lose(own, `The delayed records of ${topic} do not follow, since ${other} is not mirrored.`)
    else if (mirrors.get(topic)?.state === 'promoting' && mirrors.get(other)?.state === 'mirroring')
      lose(
        own,
        `Promote ${other} together with ${topic}. Otherwise the source goes on delivering its records there.`,
      )
    else if (delays === 'denied')
      lose(
        own,
        `Delayed records of ${topic} may be delivered again: the link needs Read on ${DELAY_STATE_TOPIC} at the source.`,
      )
  }
  return mirrorsWithQueue(round).flatMap((topic): Change[] => {
    const [switchKey, handoverKey] = [
      DELAYED_DELIVERY_PREFIX + topic,
      DELAY_HANDOVER_PREFIX + topic,
    ]
    const handover: Change = [handoverKey, 'true']
    if (delayed.has(topic)) return [handover, [switchKey, 'true']]
    // Records still wait behind a switch that is off.
    return delays === 'readable' || ours.has(handoverKey) ? [handover, [switchKey, null]] : []
  })
}

/** The scheduler of an older Samsa would deliver the whole queue again, so its switch stays off. */
async function unlessOlderBrokers(round: Round, changes: readonly Change[]): Promise<Change[]> {
  const older = changes.length === 0 ? [] : (await readStatus(round.target)).olderBrokers
  return changes.map(([key, value]) => {
    const switchesOn = key.startsWith(DELAYED_DELIVERY_PREFIX) && value !== null
    if (older.length === 0 || !switchesOn) return [key, value]
    const topic = key.slice(DELAYED_DELIVERY_PREFIX.length)
    const text = `Delayed delivery to ${topic} does not follow until the brokers ${listed(older)} are upgraded.`
    round.lose({ kind: 'delays', topic, text })
    return [key, null]
  })
}

/** A rule that only this cluster has stays. */
function ruleChanges(round: Round, theirs: Settings): Change[] {
  const mirrors = activeMirrors(round)
  return [...theirs].filter(([key]) => {
    const declared = findState('Setting', key)
    return declared?.component === 'broker' && mirrors.has(key.slice(declared.name.indexOf('*')))
  })
}
