// Checks the slot until the task stops. It has its own connections, because a slot grows when the
// task does not poll.
import type { CaptureContext } from '../capture/database.ts'
import type { TaskMemory } from './database.ts'
import { Servers, slotServer } from './servers.ts'
import type { PostgresConfig } from './settings.ts'
import { growthWarning, readAwaitedSlots, readSlot, stallWarning } from './slot.ts'
import type { Slot } from './slot.ts'

const RECEIVER = 'SELECT FROM pg_stat_wal_receiver'
const CUT_OFF =
  'The server is a standby that is not connected to its primary. The capture can be behind by ' +
  'more than its lag shows.'

export async function watchSlot(
  config: PostgresConfig,
  context: CaptureContext,
  memory: TaskMemory,
): Promise<void> {
  const name = config['slot.name']
  const servers = new Servers(config, context)
  let slot: Slot | undefined
  context.gauge('slot-retained-bytes', () => slot?.retainedBytes ?? 0)
  while (!context.signal.aborted) {
    try {
      const survey = await servers.survey()
      const { connection, timeline } = slotServer(survey)
      memory.newestTimeline = survey.reached.length > 1 ? (timeline ?? 0) : 0
      const earlierLsn = slot?.currentLsn ?? 0
      slot = await readSlot(connection, config)
      context.warning('slot', slot && growthWarning(name, slot, config['slot.warning.bytes']))
      const awaited = slot?.allowsCopies && timeline ? await readAwaitedSlots(connection) : []
      context.warning('standby', stallWarning(awaited, earlierLsn))
      const readsStandby = timeline === null && slot?.isCopy === false
      const isCutOff = readsStandby && (await connection.query(RECEIVER)).length === 0
      context.warning('replica', isCutOff ? CUT_OFF : undefined)
      // The host name may have moved to another server.
      if (memory.serverStart && memory.serverStart !== connection.serverStart) connection.close()
    } catch (error) {
      context.log.debug('Cannot check the replication slot', { error: String(error) })
    }
    memory.surveyed.resolve()
    await context.sleep(config['status.update.interval.ms'])
  }
}
