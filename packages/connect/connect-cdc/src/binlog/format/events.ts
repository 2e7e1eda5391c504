// The framing of binlog events, and the events other than rows.
import { isUtf8 } from 'node:buffer'
import { crc32, inflateSync } from 'node:zlib'
import { charsetOf, decoderFor } from './charsets.ts'
import { EventType } from './codes.ts'
import { Cursor } from './cursor.ts'

export const HEADER_BYTES = 19

/** Where an event can be read again from its server. */
export interface Place {
  readonly file: string
  readonly pos: number
  /** The number of events before it in the compressed transaction at `pos`. */
  readonly part: number
}

/** The statements that delimit a transaction or a part of it. */
const CONTROL =
  /^(?:(BEGIN|COMMIT|ROLLBACK)$|(SAVEPOINT|ROLLBACK TO|XA (?:START|END|COMMIT|ROLLBACK)) )/

/** STRICT_TRANS_TABLES and STRICT_ALL_TABLES. */
const STRICT_MODES = 0b11 << 21
const NO_BACKSLASH_ESCAPES = 1 << 20

/** How the server writes a table, as for CREATE TABLE … SELECT. It has escapes in every mode. */
const GENERATED = /^CREATE [^\n]*[`"] \(\n {2}[`"]/

export interface Query {
  readonly thread: number
  readonly database: string
  readonly sql: string
  /** Whether `sql_mode` rejects values that do not fit, instead of changing them. */
  readonly isStrict: boolean
  readonly serverCharset?: string | undefined
  readonly hasPlainBackslashes?: boolean
  /** Undefined for other statements, such as DDL. */
  readonly control:
    | ('BEGIN' | 'COMMIT' | 'ROLLBACK' | 'SAVEPOINT' | 'ROLLBACK TO')
    | `XA ${'START' | 'END' | 'COMMIT' | 'ROLLBACK'}`
    | undefined
}

export interface BinlogEvent extends Place {
  readonly seconds: number
  readonly type: number
  readonly serverId: number
  readonly size: number
  /**
   * The position after the event. It is 0 for events that the server makes up, and can be 0 within
   * a transaction.
   */
  readonly end: number
  readonly body: Cursor
  readonly query: Query | undefined
  /** Whether the rows of this event were read before, and have now been rolled back. */
  readonly isUndone?: boolean
}

/** Whether the file that begins with this format description has checksums. */
export const announcesChecksums = (bytes: Buffer): boolean => bytes.at(-5) === 1

/** Throws a RangeError unless the last four bytes are the checksum of `before` and the others. */
export function verifyChecksum(bytes: Buffer, before = 0): void {
  if (crc32(bytes.subarray(0, -4), before) !== bytes.readUInt32LE(bytes.length - 4))
    throw new RangeError('the checksum of the event is wrong')
}

/** Throws a RangeError if the checksum is wrong. */
export function readEvent(
  bytes: Buffer,
  hasChecksum: boolean,
  { file, pos, part }: Place,
): BinlogEvent {
  const body = new Cursor(hasChecksum ? bytes.subarray(0, -4) : bytes)
  const [seconds, type, serverId] = [body.uint(4), body.uint(1), body.uint(4)]
  const [size, end] = [body.uint(4), body.uint(4)]
  body.at = HEADER_BYTES
  if (hasChecksum && type !== EventType.formatDescription) verifyChecksum(bytes)
  const isQuery = type === EventType.query || type === EventType.compressedQuery
  const query = isQuery ? readQuery(type, body) : undefined
  return { file, pos, part, seconds, type, serverId, size, end, body, query }
}

/** About what it costs to keep an event in memory. */
export const bytesOf = ({ body }: BinlogEvent): number => body.bytes.length + 256

/** The event with the position and the time of the one at which it takes effect. */
export const movedTo = (event: BinlogEvent, { seconds, size, end }: BinlogEvent): BinlogEvent => ({
  ...event,
  seconds,
  size,
  end,
})

/**
 * The rest of an event under MariaDB's `log_bin_compress`. Its first byte states the size of a
 * length.
 */
export function inflated(body: Cursor): Buffer {
  body.skip(body.uint(1) & 7)
  return inflateSync(body.slice())
}

interface Session {
  /** The low bits of `sql_mode`. */
  mode: number
  clientCharset?: string | undefined
  serverCharset?: string | undefined
}

/**
 * The status variables begin with these codes: flags (0), `sql_mode` (1), the catalog (6), the steps
 * of AUTO_INCREMENT (3), and the collations of client, connection and server (4).
 */
function readSession(variables: Cursor): Session {
  const session: Session = { mode: STRICT_MODES }
  while (variables.remaining > 0) {
    const code = variables.uint(1)
    if (code === 0 || code === 3) variables.skip(4)
    else if (code === 1) session.mode = variables.slice(8).readUInt32LE()
    else if (code === 6) variables.skip(variables.uint(1))
    else if (code === 4) {
      const [client, , server] = [variables.uint(2), variables.uint(2), variables.uint(2)]
      return { ...session, clientCharset: charsetOf(client), serverCharset: charsetOf(server) }
    } else break
  }
  return session
}

/** A statement that the server has written is UTF-8, although its event names the client's set. */
function statementText(bytes: Buffer, charset = 'latin1'): string {
  if (isUtf8(bytes)) return bytes.toString()
  try {
    return decoderFor(charset.startsWith('utf8') ? 'latin1' : charset)(bytes)
  } catch {
    // The statement may be about a table that is not captured.
    return bytes.toString('latin1')
  }
}

function readQuery(type: number, body: Cursor): Query {
  const thread = body.uint(4)
  body.skip(4)
  const nameLength = body.uint(1)
  body.skip(2)
  const { mode, clientCharset, serverCharset } = readSession(new Cursor(body.slice(body.uint(2))))
  const isStrict = (mode & STRICT_MODES) !== 0
  const database = body.text(nameLength)
  body.skip(1)
  const bytes = type === EventType.compressedQuery ? inflated(body) : body.slice()
  const sql = statementText(bytes, clientCharset)
  const [, word, phrase] = CONTROL.exec(sql) ?? []
  return {
    thread,
    database,
    sql,
    isStrict,
    serverCharset,
    hasPlainBackslashes: (mode & NO_BACKSLASH_ESCAPES) !== 0 && !GENERATED.test(sql),
    control: (word ?? phrase) as Query['control'],
  }
}
