import type { CaptureContext } from './database.ts'

export interface Omission {
  /** Why a copy differs from its source. The guide describes each cause. */
  readonly cause:
    | 'snapshot'
    | 'removal'
    | 'truncate'
    | 'cascade'
    | 'value'
    | 'unpublished'
    | 'inheritance'
    | 'operation'
    | 'statement'
    | 'gap'
    | 'shadow'
  /** The id of a table or of its column. Absent if the message lists several. */
  readonly table?: string
}

/**
 * Shows changes that have no events as a warning in the status, and as the metric
 * `omitted-changes`. An undefined message withdraws both.
 */
export function reportOmission(
  context: Pick<CaptureContext, 'warning' | 'gauge'>,
  omission: Omission,
  message: string | undefined,
): void {
  context.warning(`${omission.cause} ${omission.table ?? ''}`, message)
  context.gauge('omitted-changes', () => (message === undefined ? 0 : 1), { ...omission })
}
