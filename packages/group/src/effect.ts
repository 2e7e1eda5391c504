import type { CoordinatorEffect, Decision as CoordinatorDecision } from '@samsa/coordinator'
import type { GroupRecord } from './record.ts'

/** An action that a shard requests from its host. */
export type Effect = CoordinatorEffect<GroupRecord>

/** Collects the effects of one decision. */
export type Decision = CoordinatorDecision<GroupRecord>
