import type { TlsSettings } from './tls.ts'

export interface WebRequest {
  /** An `http:` or `https:` URL. `user:password@` in it is the default for `authorization`. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** By default POST with a body, otherwise GET. */
  readonly method?: string
  readonly body?: string | Uint8Array | undefined
  /** For the whole exchange. With Infinity, TCP's keep-alive finds a server that has vanished. */
  readonly timeoutMs: number
  /** 1 MiB by default. It does not apply to what `onBody` gets. */
  readonly maxResponseBytes?: number
  /** For `https:`. */
  readonly tls?: TlsSettings | undefined
  /**
   * The URL of a proxy, which may contain `user:password@`, or false for none. By default
   * `HTTP_PROXY` or `HTTPS_PROXY` applies, except for loopback and the hosts in `NO_PROXY`.
   */
  readonly proxy?: string | false | undefined
  /**
   * Whether the server may get the request twice; by default only for GET. Such requests share
   * connections, and are sent again if the server closes one just then. Others have their own.
   */
  readonly isRepeatable?: boolean
  /** The most shared connections to the server. Further requests wait. No limit by default. */
  readonly maxConnections?: number
  /**
   * Whether a GET follows redirects: at most five, and none from `https:` to `http:`. Another
   * origin gets neither `headers` nor `tls`.
   */
  readonly followsRedirects?: boolean
  /**
   * Gets the body of a response with status 200 piece by piece, each when the call before has
   * resolved. The response's `body` is then empty.
   */
  readonly onBody?: (chunk: Uint8Array) => Promise<void> | void
  /** Closes the connection, and rejects the request with the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

export interface WebResponse {
  readonly status: number
  /** By their names in lower case. */
  readonly headers?: Readonly<Record<string, string | string[] | undefined>>
  readonly body: string
}

/** HTTP requests to other services (ADR 0080). */
export interface Web {
  /**
   * Resolves to a response of any status. Rejects if there is no complete one: with a RangeError if
   * it is too large, and with a TypeError if the request or the proxy's URL is invalid.
   */
  request(request: WebRequest): Promise<WebResponse>
}
