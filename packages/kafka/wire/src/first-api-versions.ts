import { ApiVersionsRequest, ApiVersionsResponse, errors } from '@samsa/protocol'

/**
 * The first request of a connection. A broker that does not support its version responds in version
 * 0 (KIP-511).
 */
export const FIRST_API_VERSIONS = {
  request: ApiVersionsRequest,
  response: ApiVersionsResponse,
  readResponseVersion,
}

/**
 * In every version, the header of an ApiVersions response is only the correlation id; the error
 * code follows.
 */
function readResponseVersion(version: number, frame: Uint8Array): number {
  const isRejection =
    frame.length >= 6 &&
    new DataView(frame.buffer, frame.byteOffset).getInt16(4) === errors.UNSUPPORTED_VERSION.code
  return isRejection ? 0 : version
}
