import type { OutgoingBytes } from '@samsa/ports'
import type { ServerRequest } from './server-request.ts'

/** The responses of a connection that are written together. */
export interface Replies {
  readonly requests: ServerRequest[]
  readonly chunks: OutgoingBytes[]
  /** To be called when the kernel has taken the chunks. */
  readonly released: (() => void)[]
  byteLength: number
}

export function singleReply(
  request: ServerRequest,
  chunks: readonly OutgoingBytes[],
  release: (() => void) | undefined,
): Replies {
  let byteLength = 0
  for (const chunk of chunks) byteLength += chunk.byteLength
  const released = release === undefined ? [] : [release]
  return { requests: [request], chunks: chunks.slice(), released, byteLength }
}

export function appendReplies(to: Replies, later: Replies): void {
  for (const request of later.requests) to.requests.push(request)
  for (const chunk of later.chunks) to.chunks.push(chunk)
  for (const release of later.released) to.released.push(release)
  to.byteLength += later.byteLength
}
