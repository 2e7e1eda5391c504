// The dynamic broker keys that belong to one topic: its delays, and the rules of schema validation.
import type { Admin } from '@samsa/client'
import {
  DELAY_HANDOVER_PREFIX,
  DELAY_STATE_TOPIC,
  DELAYED_DELIVERY_PREFIX,
  delayedTopicsIn,
  LINK_PREFIX,
  linkKeys,
  queueOf,
} from '@samsa/config'
import { listed } from '@samsa/stdx'
import { readStatus, store } from './definitions.ts'
import { mirrorsWithQueue } from './delays.ts'
import type { DelayCopier } from './delays.ts'
import { activeMirrors, isLeftOut } from './round.ts'
import type { Round } from './round.ts'
import { isRefusal } from './source-table.ts'

type Settings = ReadonlyMap<string, string>
type Change = readonly [key: string, value: string | null]

const NEEDS = 'DescribeConfigs on the source cluster'

export async function copyTopicSettings(round: Round, delays: DelayCopier['state']): Promise<void> {
  if (activeMirrors(round).size === 0) return
  const theirs = await readSettings(round.source).catch((error: unknown) =>
    isRefusal(error) ? ('denied' as const) : Promise.reject(error),
  )
  if (theirs === 'denied') {
    for (const topic of mirrorsWithQueue(round)) {
      const text = `Delayed delivery to ${topic} does not follow without ${NEEDS}.`
      round.lose({ kind: 'delays', topic, text })
    }
    if (round.settings.copiesSchemas === true && !isLeftOut(round, 'validation')) {
      const text = `Schema validation does not follow without ${NEEDS} (--without validation).`
      round.lose({ kind: 'validation', text })
    }
    return
  }
  const ours = await readSettings(round.target)
  const wanted = [...delayChanges(round, theirs, ours, delays), ...ruleChanges(round, theirs)]
  const changes = await unlessOlderBrokers(round, wanted)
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

/**
 * The scheduler of an older Samsa would deliver the whole queue again, so its switch stays off.
 * Its controller would reject the marks of rules.
 */
async function unlessOlderBrokers(round: Round, changes: readonly Change[]): Promise<Change[]> {
  const older = changes.length === 0 ? [] : (await readStatus(round.target)).olderBrokers
  return changes.map(([key, value]) => {
    if (older.length > 0 && key.startsWith(LINK_PREFIX)) return [key, null]
    const switchesOn = key.startsWith(DELAYED_DELIVERY_PREFIX) && value !== null
    if (older.length === 0 || !switchesOn) return [key, value]
    const topic = key.slice(DELAYED_DELIVERY_PREFIX.length)
    const text = `Delayed delivery to ${topic} does not follow until the brokers ${listed(older)} are upgraded.`
    round.lose({ kind: 'delays', topic, text })
    return [key, null]
  })
}

/** A rule that only this cluster has set stays. Its mark is stored before it, and removed after it. */
function ruleChanges(round: Round, theirs: Settings): Change[] {
  if (isLeftOut(round, 'validation')) return []
  return [...activeMirrors(round).keys()].flatMap((topic) =>
    (['key', 'value'] as const).flatMap((part): Change[] => {
      const [key, mark] = [`schema.validation.${part}.${topic}`, linkKeys.rule(topic, part)]
      const rule = theirs.get(key)
      if (rule !== undefined)
        return [
          [mark, 'true'],
          [key, rule],
        ]
      return round.stored.has(mark)
        ? [
            [key, null],
            [mark, null],
          ]
        : []
    }),
  )
}
