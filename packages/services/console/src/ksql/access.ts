// ksqlDB reads and writes with an identity of its own, and can rename a field or compute with it.
// So the console checks the person's ACLs and the masks itself. It does not parse SQL: every word
// of a statement counts as a possible name, which rejects too much and never too little.
// Samsa's SQL server can do both checks itself, and then does them exactly.
import type { AclOperation } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { TopicMasks } from '@samsa/masks'
import type { MaskRule } from '@samsa/masks'
import type { KsqlSource } from '../api/api.ts'
import { masksFor } from '../messages/masking.ts'
import { firstRecord } from '../messages/search.ts'
import { requireOnCluster, visibleTopics } from '../operations/lookups.ts'
import type { Call } from '../operations/operation.ts'
import { ifAvailable, resultOf } from '../server/failure.ts'
import { samsaInfo } from './rest.ts'
import { namesIn } from './statements.ts'
import type { Statement } from './statements.ts'

/** Whether the server gets the person's own credential, and has no more rights than that. */
export async function actsAsPerson(call: Call): Promise<boolean> {
  const hasCredential = call.user !== null && call.site.cluster.login !== undefined
  return hasCredential && (await samsaInfo(call))?.actsAsCaller === true
}

/** Requires a permission on the cluster, unless the server checks the person's rights itself. */
export async function requireUnlessChecked(call: Call, operation: AclOperation): Promise<void> {
  if (!(await actsAsPerson(call))) await requireOnCluster(call, operation)
}

/** Whether the console has masks that it does not share with the server. */
export function masksItself({ site }: Call): boolean {
  return site.settings.masks.length > 0 && site.cluster.ksqlAppliesMasks !== true
}

export function sourcesIn(statement: Statement, sources: readonly KsqlSource[]): KsqlSource[] {
  const names = new Set(namesIn(statement).map((name) => name.toUpperCase()))
  return sources.filter(({ name }) => names.has(name.toUpperCase()))
}

export async function requireRead({ admin }: Call, sources: readonly KsqlSource[]): Promise<void> {
  const described = await admin.describeTopics([...new Set(sources.map(({ topic }) => topic))], {
    includeAuthorizedOperations: true,
  })
  for (const { name, topic } of sources)
    if (resultOf(described.get(topic))?.authorizedOperations?.includes('READ') !== true)
      rejectWith(403, `The topic of ${name} does not exist, or you lack the permission READ on it`)
}

/** A topic of dead letters also has the masks of its newest record's origin. */
export async function loadMasks(call: Call, topic: string): Promise<readonly MaskRule[]> {
  const { masks } = call.site.settings
  if (masks.length === 0) return masks
  const newest = await ifAvailable(firstRecord(call.clients.cluster, { topic, order: 'newest' }))
  return await masksFor(call).ofRecord(topic, newest?.headers ?? [])
}

/**
 * Those of a topic's masks that the console has to enforce. A server that shares its rules may
 * not know all Connect clusters, and so not where dead letters without headers come from.
 */
export async function unappliedMasks(
  call: Call,
  topic: string,
  exists = true,
): Promise<readonly MaskRule[]> {
  const { cluster, settings, ownAdmin } = call.site
  if (settings.masks.length === 0) return []
  if (cluster.ksqlAppliesMasks !== true)
    return await (exists ? loadMasks(call, topic) : masksFor(call).ofTopic(topic))
  const applied = await new TopicMasks(settings.masks, ownAdmin).ofTopic(topic)
  return (await masksFor(call).ofTopic(topic)).filter((rule) => !applied.includes(rule))
}

/**
 * Rejects a change that could alter the audit log, or copy masked data to a place without its
 * masks.
 */
export async function checkChange(
  call: Call,
  statement: Statement,
  sources: readonly KsqlSource[],
): Promise<void> {
  const { audit, settings } = call.site
  const topics = [...namesIn(statement), ...sourcesIn(statement, sources).map(({ topic }) => topic)]
  for (const topic of topics) audit.protect(topic)
  const canCopy =
    ['CREATE', 'ALTER'].includes(statement.verb) ||
    (statement.verb === 'INSERT' && statement.tokens.includes('SELECT'))
  if (!canCopy || settings.masks.length === 0) return
  const existing = new Set((await visibleTopics(call)).map(({ name }) => name))
  for (const topic of new Set(topics)) {
    const masks = await unappliedMasks(call, topic, existing.has(topic))
    if (masks.length > 0)
      rejectWith(
        403,
        `${topic} is masked, and the statement could copy its data to a place without masks`,
      )
  }
}
