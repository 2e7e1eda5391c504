const MAX_PAYLOAD = 0xff_ffff
const MIN_FIRST_PIECE = 1 << 12

/** A payload of the protocol, or a part of it. */
export interface Piece {
  readonly bytes: Buffer
  readonly isLast: boolean
}

/**
 * Returns a function for the chunks of a connection. It calls `receive` with the payloads as they
 * arrive, because one can span many packets of 16 MiB. Those up to 4 KiB come in one piece.
 */
export function packetSplitter(
  receive: (bytes: Buffer, isLast: boolean) => void,
): (chunk: Buffer) => void {
  let rest: Buffer = Buffer.alloc(0)
  /** Of the current packet. */
  let [length, missing] = [0, 0]
  return (chunk) => {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    let at = 0
    while (at < bytes.length) {
      if (missing === 0) {
        if (at + 4 > bytes.length) break
        length = bytes.readUIntLE(at, 3)
        if (at + 4 + Math.min(length, MIN_FIRST_PIECE) > bytes.length) break
        at += 4
        missing = length
      }
      const piece = bytes.subarray(at, at + missing)
      at += piece.length
      missing -= piece.length
      receive(piece, missing === 0 && length < MAX_PAYLOAD)
    }
    rest = bytes.subarray(at)
  }
}

/** The packet COM_BINLOG_DUMP. */
export function dumpRequest(
  file: string,
  position: number,
  serverId: number,
  flags: number,
): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(15), Buffer.from(file)])
  bytes.writeUIntLE(bytes.length - 4, 0, 3)
  bytes.writeUInt8(0x12, 4)
  bytes.writeUInt32LE(position, 5)
  bytes.writeUInt16LE(flags, 9)
  bytes.writeUInt32LE(serverId, 11)
  return bytes
}

/** MySQL's packet COM_BINLOG_DUMP_GTID, without a file name. */
export function gtidDumpRequest(gtids: Buffer, serverId: number, flags: number): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(27), gtids])
  bytes.writeUIntLE(bytes.length - 4, 0, 3)
  bytes.writeUInt8(0x1e, 4)
  bytes.writeUInt16LE(flags, 5)
  bytes.writeUInt32LE(serverId, 7)
  bytes.writeBigUInt64LE(4n, 15)
  bytes.writeUInt32LE(gtids.length, 23)
  return bytes
}
