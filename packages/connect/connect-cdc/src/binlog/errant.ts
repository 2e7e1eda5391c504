// An errant transaction is one that a server committed on its own while it was a replica. After
// its promotion the stream would have it after newer changes of the same rows, or not at all.
import type { Position } from '../capture/database.ts'
import { EventType } from './format/codes.ts'
import type { BinlogEvent } from './format/events.ts'
import { isGtidEvent, readGtid } from './format/gtids.ts'
import { readTableId, readTableName } from './format/rows.ts'
import { GtidSet } from './gtid-set.ts'
import { captureFilter } from './settings.ts'
import type { Candidate } from './verdict.ts'

/**
 * Returns the GTID of one that has changed a captured table. It reads from the file with the first
 * of the server's own transactions that is not `known`, until it has passed the position.
 */
export async function findErrant(
  { config, server, files, history }: Candidate,
  position: Position,
  known: GtidSet,
): Promise<string | undefined> {
  const read = new GtidSet(String(position['gtids']))
  const goal = server.isMariadb ? new GtidSet(read.lastOfDomains()) : read
  let [file, passed] = ['', new GtidSet()]
  for (file of (await files.names()).reverse()) {
    passed = (await files.head(file)).gtids
    if (known.includes(passed.writtenBy(server))) break
  }
  const isCaptured = captureFilter(config)
  const definitions = history.definitionsAt(position, server.lowerCaseNames)
  const changesCapture = ({ type, body, query }: BinlogEvent): boolean => {
    if (query && !query.control)
      return definitions
        .apply(query.sql, query.database)
        .some(({ table }) => table && isCaptured(table))
    if (type !== EventType.tableMap) return false
    readTableId(body)
    return isCaptured(readTableName(body))
  }
  let [own, suspect, errant]: (string | undefined)[] = []
  await files.find({ file, pos: 4 }, (event) => {
    if (!isGtidEvent(event.type)) {
      if (own !== undefined && changesCapture(event)) suspect ??= own
      return false
    }
    if (passed.includes(goal)) return true
    const gtid = readGtid(event).gtid ?? ''
    passed.add(gtid)
    const isOwn = event.serverId === server.id
    own = isOwn && !known.includes(new GtidSet(gtid)) ? gtid : undefined
    // Only a replicated transaction after it proves that the server was still a replica.
    if (!isOwn && suspect !== undefined && read.includes(new GtidSet(gtid))) errant = suspect
    return errant !== undefined
  })
  return errant
}
