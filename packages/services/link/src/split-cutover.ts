// A cutover of some topics must not take half of an application. This needs only the standby, since
// the source may be gone.
import type { Admin } from '@samsa/client'
import { queueOf } from '@samsa/config'
import type { LinkLoss } from '@samsa/config'
import { listed, messageOf, parsePartitionKey, unlessThrown } from '@samsa/stdx'
import { internalTopics } from './applications.ts'
import { readBounds, readRange } from './comparison.ts'
import type { LinkView } from './links.ts'
import { isTrustedSql } from './round.ts'
import { isCommandTopic } from './sql.ts'

/** Topics that only work together. */
interface Unit {
  readonly kind: LinkLoss['kind']
  readonly name: string
  readonly topics: readonly string[]
}

/** The part of a record of SQL's command topic that names the topics of queries. */
interface SqlCommand {
  readonly change?: {
    readonly edits: readonly {
      readonly kind: string
      readonly id?: string
      readonly query?: { readonly id: string; readonly plan: { readonly sink?: { topic: string } } }
    }[]
  }
}

const MAX_NAMES = 10

/** A loss for each application of which `topics` are only a part. No topics stand for all. */
export async function splitLosses(
  admin: Admin,
  view: LinkView,
  topics: readonly string[],
): Promise<LinkLoss[]> {
  const mirrors = new Set(
    view.mirrors.filter(({ state }) => state !== 'promoted').map(({ topic }) => topic),
  )
  const moving = mirrors.intersection(new Set(topics))
  if (moving.size === 0 || moving.size === mirrors.size) return []
  const losses: LinkLoss[] = []
  const applications = await findApplications(admin, view, mirrors).catch((error: unknown) => {
    const text = `It is unknown which topics the applications need: ${messageOf(error)}`
    losses.push({ kind: 'application', text })
    return []
  })
  const delayed = Array.from(mirrors, (topic): Unit => {
    return { kind: 'delays', name: `Delayed delivery to ${topic}`, topics: [topic, queueOf(topic)] }
  })
  for (const { kind, name, topics: own } of [...delayed, ...applications]) {
    const staying = [...mirrors.intersection(new Set(own)).difference(moving)]
    if (staying.length === 0 || !own.some((topic) => moving.has(topic))) continue
    const more = staying.length - MAX_NAMES
    const names = listed(staying.slice(0, MAX_NAMES)) + (more > 0 ? ` and ${more} more` : '')
    losses.push({ kind, text: `${name} would be split. Also cut over ${names}.` })
  }
  return losses
}

/** Each has its internal topics, and those in which its group has offsets. */
async function findApplications(
  admin: Admin,
  view: LinkView,
  mirrors: ReadonlySet<string>,
): Promise<Unit[]> {
  const { groups, errors } = await admin.listGroups()
  if (errors[0] !== undefined) throw errors[0]
  const inputsOf = async (ids: readonly string[]): Promise<string[]> => {
    const query = Object.fromEntries(ids.map((id) => [id, null]))
    const offsets = [...(await admin.listConsumerGroupOffsets(query)).all().values()]
    return offsets.flatMap((own) => Array.from(own.keys(), (key) => parsePartitionKey(key).topic))
  }
  const units: Unit[] = []
  for (const [id, internal] of internalTopics(groups, mirrors)) {
    if (isTrustedSql(view, 'Group', id)) continue
    const topics = [...internal, ...(await inputsOf([id]))]
    units.push({ kind: 'application', name: `The application ${id}`, topics })
  }
  // The servers start all queries when the command topic is cut over.
  const topics = [...mirrors].filter((name) => isTrustedSql(view, 'Topic', name))
  if (topics.length === 0) return units
  const queries = groups.flatMap(({ groupId }) =>
    isTrustedSql(view, 'Group', groupId) ? groupId : [],
  )
  const sinks = await Promise.all(topics.filter(isCommandTopic).map((own) => readSinks(admin, own)))
  const all = [...topics, ...(await inputsOf(queries)), ...sinks.flat()]
  return [...units, { kind: 'sql', name: 'SQL', topics: all }]
}

async function readSinks(admin: Admin, commandTopic: string): Promise<string[]> {
  const place = { topic: commandTopic, partition: 0 }
  const [bounds] = (await readBounds(admin, [place])).values()
  const range = { ...place, offset: bounds?.startOffset ?? 0, endOffset: bounds?.stableOffset ?? 0 }
  const sinks = new Map<string, string>()
  for await (const records of readRange(admin, range))
    for (const { value } of records) {
      const command: SqlCommand | undefined = unlessThrown(() => JSON.parse(String(value)))
      for (const { kind, id = '', query } of command?.change?.edits ?? [])
        if (kind === 'drop-query') sinks.delete(id)
        else if (query?.plan.sink !== undefined) sinks.set(query.id, query.plan.sink.topic)
    }
  return [...sinks.values()]
}
