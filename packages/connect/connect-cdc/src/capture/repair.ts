// What `samsa connect verify --repair` leaves in the offset of a capture (see `SourceRepair`).
import { ConnectError } from '@samsa/connect'
import type { Properties, ResentRows, SourcePosition } from '@samsa/connect'
import { isPlainObject, unlessThrown } from '@samsa/stdx'
import type { CaptureContext } from './database.ts'
import { reportOmission } from './omissions.ts'
import type { PendingTable } from './progress.ts'

/** `id` is the one of its tables that is being read. */
export interface PendingRepair extends PendingTable, ResentRows {}

export interface Repair {
  pending: PendingRepair[]
  /** As the offset has it. Undefined if no gap awaits a repair. */
  readonly verified: string | undefined
}

export const isRepair = (pending: PendingTable): pending is PendingRepair => 'tables' in pending

/** The start of the work on one of the tables. */
export function atTable(rows: ResentRows, id: string): PendingRepair {
  return { ...rows, id, after: rows.range?.after, upTo: rows.range?.upTo }
}

function isTexts(value: unknown, length?: number): value is string[] {
  if (!Array.isArray(value) || value.length === 0) return false
  return (
    value.length === (length ?? value.length) && value.every((text) => typeof text === 'string')
  )
}

function isResentRows(value: unknown): value is ResentRows | PendingRepair {
  if (!isPlainObject(value)) return false
  const { tables, columns, keys = [], range = {} } = value
  if (!isTexts(tables) || !isTexts(columns) || !Array.isArray(keys)) return false
  const all = [...keys, ...Object.values(range ?? {})]
  return all.every((key) => isTexts(key, columns.length))
}

/** Throws a ConnectError. */
export function parseRepair(offset: SourcePosition): Repair {
  const list: unknown = unlessThrown(() => JSON.parse(String(offset['repair_rows'] ?? '[]')))
  if (!Array.isArray(list) || !list.every(isResentRows))
    throw new ConnectError('"repair_rows" of the offset is not from samsa connect verify --repair')
  return {
    pending: list.map((rows) => ('id' in rows ? rows : atTable(rows, rows.tables[0]!))),
    verified: offset['accept_gap'] === true ? '[]' : offset['repair_verified']?.toString(),
  }
}

export function repairFields({ pending, verified }: Repair): SourcePosition {
  return {
    ...(pending.length > 0 && { repair_rows: JSON.stringify(pending) }),
    ...(verified !== undefined && { repair_verified: verified }),
  }
}

export function warnUntilRepaired(
  context: Pick<CaptureContext, 'properties' | 'warning' | 'gauge'>,
  offset: SourcePosition,
): void {
  if (parseRepair(offset).verified === undefined) return
  const message =
    'Copies may be wrong, because the capture has continued after changes that have no events, ' +
    'as in a gap or a failover. This warning ends when each table has been repaired with: ' +
    `samsa connect verify ${context.properties['name']} SINK --repair`
  reportOmission(context, { cause: 'gap' }, message)
}

export const isOutbox = (properties: Properties): boolean =>
  Object.entries(properties).some(
    ([key, value]) => key.startsWith('transforms.') && value.trim().endsWith('EventRouter'),
  )

/** Why a capture with these properties cannot repair. Each round of a repair restarts its task. */
export function findObstacles(
  properties: Properties,
): Record<'whyNoRows' | 'whyNoDeletes', string | undefined> {
  const valueOf = (key: string): string => properties[key]?.trim().toLowerCase() ?? ''
  const mode = valueOf('snapshot.mode')
  const obstacles = [
    mode === 'initial_only' && 'does not read the log. Set snapshot.mode=initial',
    mode === 'always' && 'takes a snapshot at each start. Set snapshot.mode=initial',
    valueOf('slot.drop.on.stop') === 'true' && 'loses its slot. Set slot.drop.on.stop=false',
    isOutbox(properties) && 'would send the messages of an outbox again. Correct the copy yourself',
  ]
  return {
    whyNoRows: obstacles.find((obstacle) => obstacle !== false),
    whyNoDeletes: valueOf('skipped.operations').includes('d')
      ? 'the capture skips deletes. Remove d from skipped.operations'
      : undefined,
  }
}
