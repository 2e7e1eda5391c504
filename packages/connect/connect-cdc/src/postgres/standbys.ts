// What a primary and its standbys need, so that a slot outlasts a promotion.
import type { FailoverOutlook, FailoverRisk } from '@samsa/connect'
import { messageOf, present } from '@samsa/stdx'
import type { Connection, Lifetime } from './connection.ts'
import { Servers, slotServer } from './servers.ts'
import type { Reached } from './servers.ts'
import type { PostgresConfig } from './settings.ts'
import { readAwaitedSlots, readSlot } from './slot.ts'
import type { Slot } from './slot.ts'

/** A physical walsender has no database. All users see these columns. */
const PRIMARY = `SELECT
  (SELECT count(*)::int FROM pg_stat_replication JOIN pg_stat_activity USING (pid)
    WHERE datid IS NULL) AS standbys,
  (SELECT count(*)::int FROM pg_stat_activity
    WHERE application_name LIKE '%slotsync worker') AS copiers,
  ARRAY(SELECT slot_name::text FROM pg_replication_slots
    WHERE slot_type = 'physical' AND active ORDER BY 1) AS "physicalSlots"`

interface Primary {
  readonly standbys: number
  /** The standbys that copy slots. */
  readonly copiers: number
  readonly physicalSlots: readonly string[]
}

const UNMET = `SELECT name || '=' || wanted AS setting FROM pg_settings JOIN (VALUES
    ('wal_level', 'logical'), ('hot_standby_feedback', 'on'), ('sync_replication_slots', 'on')
  ) needs (name, wanted) USING (name) WHERE setting <> wanted
  UNION ALL SELECT 'primary_slot_name' WHERE current_setting('primary_slot_name') = ''`

const COPY_SETTINGS =
  'sync_replication_slots=on, hot_standby_feedback=on, primary_slot_name, and a dbname in primary_conninfo'

/** As `SourceConnector.failover`. */
export async function examineFailover(
  config: PostgresConfig,
  lifetime: Lifetime,
): Promise<FailoverOutlook> {
  const survey = await new Servers(config, lifetime).survey()
  const server = slotServer(survey)
  const { connection } = server
  if (server.timeline === null) {
    const problem = `It reads the standby ${server.address}, and no other server has its slot.`
    const advice =
      'The capture outlasts the loss of the primary, but not of this standby. To outlast both, list the primary and its standbys in database.hostname, and reset the offsets.'
    return { hasReplica: true, risks: [{ problem, advice, isMinor: true }] }
  }
  const primary = present((await connection.query<Primary>(PRIMARY))[0], 'the standbys')
  const others = survey.reached.filter((other) => other !== server)
  const isOnlyHost = others.length + survey.failed.length === 0
  if (isOnlyHost && primary.standbys === 0) return { hasReplica: false, risks: [] }
  const risks = await primaryRisks(config, connection, primary, isOnlyHost)
  for (const other of others) risks.push(...(await standbyRisks(config, other)))
  for (const { address, error } of survey.failed)
    risks.push({
      problem: `The host ${address} does not respond: ${messageOf(error)}.`,
      advice: 'Start it, or remove it from database.hostname.',
    })
  return { hasReplica: true, risks }
}

async function primaryRisks(
  config: PostgresConfig,
  connection: Connection,
  { copiers, physicalSlots }: Primary,
  isOnlyHost: boolean,
): Promise<FailoverRisk[]> {
  const name = config['slot.name']
  const risks: FailoverRisk[] = []
  if (isOnlyHost)
    risks.push({
      problem: 'It knows one host, so it can neither examine a standby nor move to one.',
      advice: 'List the standbys in database.hostname, unless that name follows the primary.',
      isMinor: true,
    })
  if (connection.version < 170_000)
    return risks.concat({
      problem: `Before version 17, PostgreSQL does not copy the replication slot ${name} to a standby.`,
      advice: 'Upgrade it, or let Patroni or pg_failover_slots copy the slot.',
      // The copies of those programs are examined on the standbys.
      isMinor: !isOnlyHost,
    })
  if (!(await readSlot(connection, config))?.allowsCopies)
    risks.push({
      problem: `The primary has no failover slot ${name}.`,
      advice: 'Remove slot.failover=false if it is set, and let the connector run.',
    })
  if (isOnlyHost && copiers === 0)
    risks.push({
      problem: 'No standby copies replication slots.',
      advice: `Give each standby ${COPY_SETTINGS}.`,
    })
  const awaited = (await readAwaitedSlots(connection)).map((slot) => slot.name)
  const unawaited = physicalSlots.filter((slot) => !awaited.includes(slot))
  if (awaited.length === 0 || unawaited.length > 0)
    risks.push({
      problem:
        `It can capture changes that ${unawaited.length > 0 ? `the standby with the slot ${unawaited.join(' or ')}` : 'a standby'} ` +
        'has not received. A promotion would undo them, and the task would stop until the copies are repaired.',
      advice:
        "Name the physical slot of each standby that can be promoted in the primary's synchronized_standby_slots.",
      isMinor: awaited.length > 0,
    })
  return risks
}

async function standbyRisks(
  config: PostgresConfig,
  { address, connection, timeline }: Reached,
): Promise<FailoverRisk[]> {
  if (timeline !== null)
    return [
      {
        problem: `The host ${address} is a second primary.`,
        advice: 'Make it a standby, or remove it from database.hostname.',
      },
    ]
  const risks: FailoverRisk[] = []
  const unmet = (await connection.query<{ setting: string }>(UNMET)).map(({ setting }) => setting)
  const flaw = findFlaw(await readSlot(connection, config), connection.version)
  if (flaw !== undefined || unmet.length > 0)
    risks.push({
      problem: `The standby ${address} ${flaw ?? 'does not keep a usable copy of'} the replication slot ${config['slot.name']}.`,
      advice:
        unmet.length > 0
          ? `Set ${unmet.join(', ')} there.`
          : 'From version 17 on, a copy appears within a minute while the connector runs. If none does, see the log of the standby. Its primary_conninfo needs a dbname.',
    })
  const missing = (await readAwaitedSlots(connection)).filter(({ lsn }) => lsn === null)
  if (missing.length > 0)
    risks.push({
      problem: `Once it is promoted, ${address} sends no change until a standby uses the slot ${missing.map(({ name }) => name).join(' and ')}.`,
      advice: 'Change its synchronized_standby_slots, now or as a step of the promotion.',
      isMinor: true,
    })
  return risks
}

/** The words between a standby and its slot, if a promotion would leave no usable slot. */
function findFlaw(slot: Slot | undefined, version: number): string | undefined {
  if (!slot) return 'has no copy of'
  if (slot.isLost) return 'has removed WAL that it needs for'
  if (slot.isTemporary) return 'has not finished its copy of'
  return version >= 170_000 && !slot.isCopy
    ? 'has a slot of its own, which must be dropped, in place of a copy of'
    : undefined
}
