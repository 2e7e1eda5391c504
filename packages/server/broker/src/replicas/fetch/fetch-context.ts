import type { FetchRequest } from '@samsa/protocol'
import { code } from '../../base/error-codes.ts'
import { FINAL_EPOCH, INITIAL_EPOCH, nextEpoch } from './fetch-session.ts'
import type { FetchSession, FetchSessionCache, ReportedPartition } from './fetch-session.ts'
import { FetchTarget } from './fetch-target.ts'

/**
 * The partitions of a fetch or its session, and the form of its response (Kafka's FetchContext).
 */
export type FetchContext =
  | { readonly kind: 'error'; readonly errorCode: number }
  | {
      readonly kind: 'full'
      readonly targets: readonly FetchTarget[]
      readonly isNewSession: boolean
    }
  | {
      readonly kind: 'incremental'
      readonly session: FetchSession
      /** The session has this epoch until it gets another fetch, or is closed. */
      readonly epoch: number
      /** The targets that this fetch has added to the session. */
      readonly added: readonly FetchTarget[]
    }

/** Opens, continues or closes the fetch session of a request (KIP-227; topic ids: KIP-516). */
export function fetchContext(
  cache: FetchSessionCache,
  request: FetchRequest,
  apiVersion: number,
  nowMs: number,
  nameOf: (topicId: string) => string | undefined,
): FetchContext {
  const usesTopicIds = apiVersion >= 13
  if (request.sessionEpoch === INITIAL_EPOCH || request.sessionEpoch === FINAL_EPOCH) {
    // A full request closes the session whose id it contains.
    if (request.sessionId !== 0) cache.remove(request.sessionId)
    return {
      kind: 'full',
      targets: buildTargets(request, usesTopicIds, nameOf),
      isNewSession: request.sessionEpoch === INITIAL_EPOCH,
    }
  }
  const session = cache.get(request.sessionId)
  if (session === undefined) return { kind: 'error', errorCode: code.FETCH_SESSION_ID_NOT_FOUND }
  if (session.epoch !== request.sessionEpoch)
    return { kind: 'error', errorCode: code.INVALID_FETCH_SESSION_EPOCH }
  if (session.usesTopicIds !== usesTopicIds)
    return { kind: 'error', errorCode: code.FETCH_SESSION_TOPIC_ID_ERROR }
  const added = session.update(request, nameOf)
  if (session.size === 0) {
    cache.remove(session.id)
    return {
      kind: 'full',
      targets: buildTargets(request, usesTopicIds, nameOf),
      isNewSession: false,
    }
  }
  session.lastUsedMs = nowMs
  session.epoch = nextEpoch(session.epoch)
  return { kind: 'incremental', session, epoch: session.epoch, added }
}

/** Creates a session for a first fetch. Returns its id, or 0 if the cache is full. */
export function beginSession(
  cache: FetchSessionCache,
  targets: readonly FetchTarget[],
  reported: readonly ReportedPartition[],
  options: { readonly isFollower: boolean; readonly usesTopicIds: boolean; readonly nowMs: number },
): number {
  const session = cache.create(targets, options.isFollower, options.usesTopicIds, options.nowMs)
  if (session === undefined) return 0
  for (const [i, target] of targets.entries()) {
    target.reportedHighWatermark = reported[i]?.highWatermark ?? -1
    target.reportedLogStartOffset = reported[i]?.logStartOffset ?? -1
  }
  return session.id
}

function buildTargets(
  request: FetchRequest,
  usesTopicIds: boolean,
  nameOf: (topicId: string) => string | undefined,
): FetchTarget[] {
  const targets: FetchTarget[] = []
  for (const topic of request.topics) {
    const name = usesTopicIds ? nameOf(topic.topicId) : topic.topic
    for (const partition of topic.partitions)
      targets.push(new FetchTarget(name, topic.topicId, partition))
  }
  return targets
}
