const FINAL_TEXT_FRAME = 0x81
/** In place of a length: it follows in 16 or 64 bits. */
const LENGTH_16 = 126
const LENGTH_64 = 127

/**
 * Messages of a WebSocket server in one buffer, a frame for each (RFC 6455, section 5.2). `ws`
 * would frame each message again for each socket.
 */
export function textFrames(messages: readonly string[]): Buffer {
  const sized = messages.map((text) => ({ text, length: Buffer.byteLength(text) }))
  const frames = Buffer.allocUnsafe(
    sized.reduce((sum, { length }) => sum + headerBytes(length) + length, 0),
  )
  let at = 0
  for (const { text, length } of sized) {
    at = frames.writeUInt8(FINAL_TEXT_FRAME, at)
    if (length < LENGTH_16) at = frames.writeUInt8(length, at)
    else if (length <= 0xffff) at = frames.writeUInt16BE(length, frames.writeUInt8(LENGTH_16, at))
    else at = frames.writeBigUInt64BE(BigInt(length), frames.writeUInt8(LENGTH_64, at))
    at += frames.write(text, at)
  }
  return frames
}

function headerBytes(length: number): number {
  if (length < LENGTH_16) return 2
  return length <= 0xffff ? 4 : 10
}
