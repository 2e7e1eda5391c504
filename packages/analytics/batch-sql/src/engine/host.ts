import { readSync, writeSync } from 'node:fs'
import { deserialize } from 'node:v8'
import type { HostCalls, Reply } from '../calls.ts'
import { encodeFrame, LENGTH_BYTES, LINK_FD } from '../frames.ts'
import { QueryError } from '../query-error.ts'

/**
 * Calls the process that has started this one. It blocks, because DuckDB's table functions cannot
 * wait for a promise.
 */
export function host<Name extends keyof HostCalls>(
  name: Name,
  ...args: Parameters<HostCalls[Name]>
): ReturnType<HostCalls[Name]> {
  for (const part of encodeFrame([name, ...args]))
    for (let at = 0; at < part.length;) at += writeSync(LINK_FD, part, at)
  const length = readInto(Buffer.alloc(LENGTH_BYTES)).readUInt32BE()
  const reply: Reply = deserialize(readInto(Buffer.allocUnsafeSlow(length)))
  if ('error' in reply) throw new QueryError(reply.error)
  return reply.result as ReturnType<HostCalls[Name]>
}

export function warn(message: string): void {
  host('emit', { kind: 'warning', message })
}

/** Fills `bytes` from the link. The bytes that are attached to a reply must be read at once. */
export function readInto(bytes: Buffer): Buffer {
  const { length } = bytes
  for (let at = 0; at < length;) {
    const count = readSync(LINK_FD, bytes, at, length - at, null)
    if (count === 0) throw new Error('The process that has started the query has ended')
    at += count
  }
  return bytes
}
