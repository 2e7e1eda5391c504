import { apiKeys, MAX_TAGGED_FIELDS, readInt16, readInt32, readString } from '@samsa/protocol'

/** The fields of a request header, and the position of the body. */
export interface RequestHeader {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  /** A null client id counts as empty. */
  readonly clientId: string
  readonly bodyOffset: number
}

/**
 * Returns the header version of a request (1, or 2 with tagged fields), or -1 if the API does not
 * exist. Unknown newer versions have the newest header, so that an unknown version of ApiVersions
 * can get a response.
 */
export type RequestHeaderVersion = (apiKey: number, apiVersion: number) => number

/** Parses a request header without copying. Returns a string with the error if it is malformed. */
export function parseRequestHeader(
  frame: Uint8Array,
  headerVersionOf: RequestHeaderVersion,
): RequestHeader | string {
  if (frame.byteLength < 10)
    return `Error parsing request header: ${frame.byteLength} bytes are too few`
  const apiKey = readInt16(frame, 0)
  const apiVersion = readInt16(frame, 2)
  const correlationId = readInt32(frame, 4)
  const headerVersion = headerVersionOf(apiKey, apiVersion)
  if (headerVersion < 0) return `Unknown API key ${apiKey}`
  const clientIdBytes = readInt16(frame, 8)
  let at = 10
  let clientId = ''
  if (clientIdBytes > 0) {
    at += clientIdBytes
    if (at > frame.byteLength) return malformed(apiKey, 'the client id ends beyond the request')
    clientId = readString(frame, 10, clientIdBytes)
  }
  if (headerVersion >= 2) {
    at = frame[at] === 0 ? at + 1 : skipTaggedFields(frame, at)
    if (at < 0) return malformed(apiKey, 'the tagged fields of the header are not well formed')
  }
  return { apiKey, apiVersion, correlationId, clientId, bodyOffset: at }
}

function malformed(apiKey: number, what: string): string {
  return `Error parsing request header. Our best guess of the apiKeyId is: ${apiKey}: ${what}`
}

function skipTaggedFields(frame: Uint8Array, start: number): number {
  let at = start
  let value = 0
  const varint = (): boolean => {
    value = 0
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = frame[at++]
      if (byte === undefined) return false
      value += (byte & 0x7f) * 2 ** shift
      if (byte < 0x80) return true
    }
    return false
  }
  if (!varint()) return -1
  const count = value
  if (count > MAX_TAGGED_FIELDS || count > frame.byteLength - at) return -1
  for (let i = 0; i < count; i++) {
    if (!varint() || !varint()) return -1
    at += value
    if (at > frame.byteLength) return -1
  }
  return at
}

/**
 * Whether this is a Produce with acks=0. Its body begins with a null transactional id and the acks;
 * strings are compact from version 9 on.
 */
export function expectsNoResponse(
  { apiKey, apiVersion, bodyOffset }: RequestHeader,
  frame: Uint8Array,
): boolean {
  if (apiKey !== apiKeys.Produce) return false
  const isCompact = apiVersion >= 9
  if (frame[bodyOffset] !== (isCompact ? 0 : 0xff)) return false
  const acksAt = bodyOffset + (isCompact ? 1 : 2)
  return frame[acksAt] === 0 && frame[acksAt + 1] === 0
}
