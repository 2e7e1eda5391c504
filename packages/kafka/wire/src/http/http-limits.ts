import { ConfigError, int, readKeys } from '@samsa/settings'
import type { ValuesOf } from '@samsa/settings'

/** The limits of the HTTP ports of one process (docs/operate/http-limits.md). */
export interface HttpLimits {
  /** Of all ports of services together. */
  readonly maxConnections: number
  /** At one port. */
  readonly maxConnectionsPerIp: number
  readonly headersTimeoutMs: number
  readonly bodyTimeoutMs: number
  readonly idleTimeoutMs: number
  /** The bodies of all requests that one port is reading or serving. */
  readonly maxBufferedBytes: number
  /** Of one user from one address. The other limits on failed authentication are multiples. */
  readonly maxFailures: number
  readonly failureIntervalMs: number
}

/** The keys of the limits. It is a function, so that the client's bundle can leave it out. */
export function httpLimitKeys() {
  const positive = { min: 1 }
  return {
    'http.max.connections': int(
      undefined,
      positive,
      'Of all HTTP services of the process together. One address gets at most three quarters. A value beyond a tenth of `ulimit -n`, or a quarter for a service alone, stops the start.',
      { initialText: '8192, or what `ulimit -n` allows' },
    ),
    'http.max.connections.per.ip': int(
      512,
      positive,
      'Of one address at one port. The gateway has its own key instead.',
    ),
    'http.headers.timeout.ms': int(
      20_000,
      positive,
      'For the TLS handshake and the headers of a request. A handshake never gets more than 30 s.',
    ),
    'http.body.timeout.ms': int(60_000, positive, 'For the body of a request; the status is 408.'),
    // Longer than the 60 s of common load balancers, and than the gateway's longest heartbeat.
    'http.idle.timeout.ms': int(
      75_000,
      positive,
      'For reading a response, or a part of a stream, and beginning the next request. It limits neither the time that the service needs nor a WebSocket.',
    ),
    'http.max.buffered.bytes': int(
      128 * 1024 * 1024,
      positive,
      'The bodies that one port holds, besides what arrives with the headers. One address gets half; the status is 503.',
    ),
    'http.authentication.max.failures': int(
      5,
      positive,
      'The wrong passwords for a user from an address after which the status is 429.',
    ),
    'http.authentication.failure.interval.ms': int(
      60_000,
      positive,
      'The time after which one more attempt is allowed.',
    ),
  }
}

type LimitValues = ValuesOf<ReturnType<typeof httpLimitKeys>>

/**
 * `maxOpenFiles` is the limit of the process, of which the connections may use one in
 * `openFilesPerConnection`. Throws a ConfigError if the settings ask for more.
 */
export function buildHttpLimits(
  values: LimitValues,
  maxOpenFiles: number,
  openFilesPerConnection = 4,
): HttpLimits {
  const room = Math.floor(maxOpenFiles / openFilesPerConnection)
  const maxConnections = values.httpMaxConnections ?? Math.min(8192, room)
  if (maxConnections > room)
    throw new ConfigError(
      'http.max.connections',
      `http.max.connections is ${maxConnections}, but the limit of ${maxOpenFiles} open files allows ${room}. Lower it, or raise ulimit -n to ${maxConnections * openFilesPerConnection}.`,
    )
  return {
    maxConnections,
    maxConnectionsPerIp: values.httpMaxConnectionsPerIp,
    headersTimeoutMs: values.httpHeadersTimeoutMs,
    bodyTimeoutMs: values.httpBodyTimeoutMs,
    idleTimeoutMs: values.httpIdleTimeoutMs,
    maxBufferedBytes: values.httpMaxBufferedBytes,
    maxFailures: values.httpAuthenticationMaxFailures,
    failureIntervalMs: values.httpAuthenticationFailureIntervalMs,
  }
}

/**
 * The limits without settings. `room` is the number of connections for which the process has file
 * descriptors.
 */
export function defaultHttpLimits(room = Infinity): HttpLimits {
  return buildHttpLimits(readKeys(httpLimitKeys()), room, 1)
}
