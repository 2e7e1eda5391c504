// Calls and replies travel on the descriptor 3 of the engine: a length of 32 bits, then a value in
// V8's serialization.
import { deserialize, serialize } from 'node:v8'

export const LINK_FD = 3
export const LENGTH_BYTES = 4

export function encodeFrame(message: unknown): [length: Buffer, payload: Buffer] {
  const payload = serialize(message)
  const length = Buffer.alloc(LENGTH_BYTES)
  length.writeUInt32BE(payload.length)
  return [length, payload]
}

export async function* readMessages(input: AsyncIterable<Buffer>): AsyncGenerator {
  let chunks: Buffer[] = []
  let size = 0
  let needed = LENGTH_BYTES
  let isLength = true
  for await (const chunk of input) {
    chunks.push(chunk)
    for (size += chunk.length; size >= needed; isLength = !isLength) {
      const all = Buffer.concat(chunks)
      chunks = [all.subarray(needed)]
      size -= needed
      if (!isLength) yield deserialize(all.subarray(0, needed))
      needed = isLength ? all.readUInt32BE() : LENGTH_BYTES
    }
  }
}
