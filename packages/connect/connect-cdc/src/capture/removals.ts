// Rows can leave a table without events: with a partition, or because another table takes its name.
// Their keys are unknown, so neither deletes nor a snapshot can remove them from copies.
import { ConnectError } from '@samsa/connect'
import type { SourcePosition } from '@samsa/connect'
import { matcherOf } from '../patterns.ts'
import type { CommonConfig } from '../settings.ts'
import type { CaptureContext } from './database.ts'
import { reportOmission } from './omissions.ts'
import { isOutbox } from './repair.ts'

const ACCEPTED = 'row.removal.accept.list'

/** How many dropped tables an offset remembers, in case their names are used again. */
export const MAX_DROPPED = 500

export interface Removal {
  /** That of the table. */
  readonly id: string
  /** A sentence without its full stop. */
  readonly cause: string
}

interface Capture {
  readonly config: CommonConfig
  readonly context: CaptureContext
  /** The removals stay in the offset until they are accepted, so a restart fails again. */
  readonly progress: { removals: readonly Removal[] }
}

export const parseRemovals = (offset: SourcePosition): Removal[] =>
  JSON.parse(String(offset['removals'] ?? '[]'))

export const removalFields = (removals: readonly Removal[]): SourcePosition =>
  removals.length > 0 ? { removals: JSON.stringify(removals) } : {}

export function warnOfRemoval(context: CaptureContext, { id, cause }: Removal): void {
  const message =
    `${cause}. Rows that have left ${id} get no delete events. Remove them from a copy with: ` +
    `samsa connect verify ${context.properties['name']} SINK --repair`
  reportOmission(context, { cause: 'removal', table: id }, message)
}

/** Keeps a removal that must stop the task, and warns of another. */
export function noteRemoval({ config, context, progress }: Capture, { id, cause }: Removal): void {
  const needsDeletes = !config['skipped.operations'].includes('d') && !isOutbox(context.properties)
  if (!needsDeletes || matcherOf(config[ACCEPTED])(id)) warnOfRemoval(context, { id, cause })
  else if (!progress.removals.some((other) => other.id === id))
    progress.removals = [...progress.removals, { id, cause }]
}

/** Applies the current configuration to the removals of an offset. */
export function reviewRemovals(capture: Capture): void {
  const { removals } = capture.progress
  capture.progress.removals = []
  for (const removal of removals) noteRemoval(capture, removal)
}

export function removalError({ context, progress }: Capture): ConnectError {
  const causes = progress.removals.map(({ cause }) => cause).join('. ')
  const ids = progress.removals.map(({ id }) => id).join(',')
  return new ConnectError(
    `${causes}. The rows that are gone have no delete events, so copies still have them. ` +
      'Continue, and remove them from a copy, with: ' +
      `samsa connect verify ${context.properties['name']} SINK --repair. ` +
      `If copies may keep such rows, add ${ids} to ${ACCEPTED}.`,
  )
}
