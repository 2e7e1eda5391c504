// Which applications run for a query, and what each does in a phase of its rebuild (ADR 0082).
import type { PersistentQuery, Source } from '@samsa/streaming-sql'
import type { AuthoredApplication, SharedState } from '../commands/shared-state.ts'

/**
 * An instance keeps its role, which other servers see in its `group.instance.id`:
 *
 * | role | the instance |
 * |---|---|
 * | `writing` | writes the topic of its sink, unless it is held |
 * | `staging` | writes the rows of its table to a topic of its own |
 * | `stopped` | is held, so that the next query of its stream can take its offsets |
 * | `draining` | only finishes the records in its internal topics |
 */
export type Role = 'writing' | 'staging' | 'stopped' | 'draining'

export interface Assignment {
  readonly query: PersistentQuery
  readonly application: AuthoredApplication
  readonly role: Role
  /** It processes nothing, but has its tasks and answers pull queries. */
  readonly isHeld: boolean
  /** For the earlier query of a table: that table as the catalog now has it. */
  readonly shownAs?: Source | undefined
}

export function stagingTopic(applicationId: string): string {
  return `${applicationId}-staged`
}

/** Returns the applications that run for a query. The first is the one whose results count. */
export function listAssignments(state: SharedState, id: string): Assignment[] {
  const query = state.catalog.queries.get(id)
  const application = state.applications.get(id)
  if (query === undefined || application === undefined) return []
  const own = assign(query, application)
  const { phase, previous } = query.rebuild ?? {}
  const predecessor = state.predecessors.get(id)
  if (previous === undefined || predecessor === undefined) return [own]
  const earlier = assign({ ...previous, state: query.state }, predecessor)
  const { sink } = query.plan
  if (sink?.kind === 'TABLE') return [{ ...earlier, shownAs: sink }, own]
  if (phase === 'building') return [{ ...earlier, role: 'stopped', isHeld: true }]
  return [own, { ...earlier, role: 'draining' }]
}

function assign(query: PersistentQuery, application: AuthoredApplication): Assignment {
  const phase = query.rebuild?.phase
  const role = phase === 'building' ? 'staging' : 'writing'
  return { query, application, role, isHeld: phase === 'swapping' || query.state === 'PAUSED' }
}

/** Whether a rebuild may have gone on in the belief that such an instance no longer runs. */
export function isSuperseded(
  state: SharedState,
  { query, application, role }: Assignment,
): boolean {
  const { applicationId } = application
  const current = listAssignments(state, query.id).find(
    (assignment) => assignment.application.applicationId === applicationId,
  )
  if (current !== undefined) return current.role !== role
  return state.applications
    .values()
    .some(({ isRebuilt, sinkTopic }) => isRebuilt === true && sinkTopic === application.sinkTopic)
}
