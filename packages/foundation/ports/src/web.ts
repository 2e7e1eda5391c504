import type { TlsSettings } from './tls.ts'

export interface WebRequest {
  /** An `http:` or `https:` URL. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** By default POST with a body, otherwise GET. */
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly body?: string | undefined
  /** For the whole exchange. With Infinity, TCP's keep-alive finds a server that has vanished. */
  readonly timeoutMs: number
  /** 1 MiB by default. */
  readonly maxResponseBytes?: number
  readonly tls?: TlsSettings | undefined
  /**
   * Gets the body of a response with status 200 piece by piece, each when the call before has
   * resolved. The response's `body` is then empty.
   */
  readonly onBody?: (chunk: Uint8Array) => Promise<void>
  /** Closes the connection, and rejects the request. */
  readonly signal?: AbortSignal
}

export interface WebResponse {
  readonly status: number
  readonly body: string
}

/** Small HTTP requests to other services, such as an identity provider. */
export interface Web {
  /** Does not follow redirects. Rejects if there is no complete response, or if it is too large. */
  request(request: WebRequest): Promise<WebResponse>
}
