// A replication slot makes the server keep its WAL from the confirmed position on.
import { ConnectError, RetriableError } from '@samsa/connect'
import type { SlotState } from '@samsa/connect'
import { formatBytes } from '@samsa/stdx'
import type { CaptureContext } from '../capture/database.ts'
import { Connection } from './connection.ts'
import { formatLsn } from './lsn.ts'
import { slotId } from './settings.ts'
import type { PostgresConfig } from './settings.ts'

export interface Slot {
  readonly name: string
  readonly database: string | null
  readonly plugin: string | null
  /** The server process that uses the slot. */
  readonly pid: number | null
  /** Whether the server has removed WAL that the slot needs. */
  readonly isLost: boolean
  readonly confirmedLsn: number
  readonly currentLsn: number
  readonly retainedBytes: number
  /** How much more WAL the server keeps for the slot, if `max_slot_wal_keep_size` is set. */
  readonly safeBytes: number | null
}

const SLOTS = `SELECT slot_name AS name, database, plugin, active_pid AS pid, restart_lsn IS NULL OR wal_status = 'lost' AS "isLost",
  (confirmed_flush_lsn - '0/0')::float8 AS "confirmedLsn", (lsn - '0/0')::float8 AS "currentLsn",
  coalesce(lsn - restart_lsn, 0)::float8 AS "retainedBytes", safe_wal_size::float8 AS "safeBytes"
  FROM pg_replication_slots, (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS lsn) wal`

/** Throws a ConnectError if the slot has another purpose. */
export async function readSlot(
  connection: Connection,
  config: PostgresConfig,
): Promise<Slot | undefined> {
  const [slot] = await connection.query<Slot>(`${SLOTS} WHERE slot_name = $1`, config['slot.name'])
  const isUsable = slot?.database === config['database.dbname'] && slot.plugin === 'pgoutput'
  if (!slot || isUsable) return slot
  throw new ConnectError(
    `The replication slot ${config['slot.name']} is for database ${slot.database} and plugin ${slot.plugin}. Set another slot.name.`,
  )
}

/**
 * Waits for up to ten seconds, because the server releases a slot some time after its connection
 * ends.
 */
export async function readIdleSlot(
  connection: Connection,
  config: PostgresConfig,
): Promise<Slot | undefined> {
  for (let attempt = 0; ; attempt++) {
    const slot = await readSlot(connection, config)
    if (!slot?.pid) return slot
    if (attempt === 100)
      throw new RetriableError(
        `process ${slot.pid} uses the replication slot ${config['slot.name']}; each connector needs its own slot.name`,
      )
    await connection.query('SELECT pg_sleep(0.1)')
  }
}

/**
 * Why a slot cannot deliver all changes after `lsn`. The server would start at a later position
 * without an error.
 */
export function findGap(name: string, slot: Slot | undefined, lsn: number): string | undefined {
  if (!slot) return `the replication slot ${name} no longer exists`
  if (slot.isLost) return `the server has removed WAL that the replication slot ${name} needs`
  if (slot.confirmedLsn > lsn)
    return `the replication slot ${name} is at ${formatLsn(slot.confirmedLsn)}, after the offset ${formatLsn(lsn)}`
  if (slot.currentLsn < lsn)
    return `the WAL ends at ${formatLsn(slot.currentLsn)}, before the offset ${formatLsn(lsn)}`
  return undefined
}

export function growthWarning(
  name: string,
  { retainedBytes, safeBytes }: Slot,
  warningBytes: number,
): string | undefined {
  if (retainedBytes < Math.min(warningBytes, safeBytes ?? Infinity)) return undefined
  const outlook =
    safeBytes === null
      ? 'It can fill the disk of the database, because max_slot_wal_keep_size is not set.'
      : `After ${formatBytes(Math.max(0, safeBytes))} more it is lost, and a new snapshot is needed.`
  return `The replication slot ${name} retains ${formatBytes(retainedBytes)} of WAL. ${outlook} Look for a paused connector or a long transaction.`
}

/**
 * Checks the slot until the task stops. It has its own connection, because a slot grows when the
 * task does not poll.
 */
export async function watchSlot(config: PostgresConfig, context: CaptureContext): Promise<void> {
  let slot: Slot | undefined
  let connection: Connection | undefined
  context.gauge('slot-retained-bytes', () => slot?.retainedBytes ?? 0)
  while (!context.signal.aborted) {
    try {
      if (connection?.isClosed !== false) connection = await Connection.open(config, context.signal)
      slot = await readSlot(connection, config)
      context.warning(
        'slot',
        slot && growthWarning(config['slot.name'], slot, config['slot.warning.bytes']),
      )
    } catch (error) {
      context.log.debug('Cannot check the replication slot', { error: String(error) })
    }
    await context.sleep(config['status.update.interval.ms'])
  }
}

/** The logical slots of the server. Its connection ends when `signal` aborts. */
export async function listSlots(config: PostgresConfig, signal: AbortSignal): Promise<SlotState[]> {
  const connection = await Connection.open(config, signal)
  const slots = await connection.query<Slot>(`${SLOTS} WHERE plugin IS NOT NULL ORDER BY 1`)
  return slots.map(({ name, pid, retainedBytes }) => ({
    id: slotId(config, name),
    isActive: pid !== null,
    retainedBytes,
  }))
}

/** Its connection ends when `signal` aborts. */
export async function dropSlot(config: PostgresConfig, signal: AbortSignal): Promise<void> {
  const connection = await Connection.open(config, signal)
  if (await readIdleSlot(connection, config))
    await connection.query('SELECT pg_drop_replication_slot($1)', config['slot.name'])
}

/** Drops the slot if `drop` is true. Logs what remains in the database. */
export async function releaseSlot(
  config: PostgresConfig,
  log: CaptureContext['log'],
  drop: boolean,
): Promise<void> {
  const slot = config['slot.name']
  const remains = (reason: string): void =>
    log.warn('The replication slot remains and retains WAL until it is dropped', {
      slot,
      reason,
      command: `samsa connect drop-slot ${slot}`,
      sql: `SELECT pg_drop_replication_slot('${slot}')`,
    })
  if (!drop) return remains('the connector can be created again and continue')
  const session = new AbortController()
  try {
    await dropSlot(config, session.signal)
    log.info('Dropped the replication slot. The publication remains, since others may use it', {
      slot,
      publication: config['publication.name'],
    })
  } catch (error) {
    remains(String(error))
  } finally {
    session.abort()
  }
}
