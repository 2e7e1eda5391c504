import type { TlsSettings } from './tls.ts'

export interface WebRequest {
  /** An `http:` or `https:` URL. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** With a body the method is POST, otherwise GET. */
  readonly body?: string | undefined
  /** For the whole exchange. */
  readonly timeoutMs: number
  readonly tls?: TlsSettings | undefined
}

export interface WebResponse {
  readonly status: number
  readonly body: string
}

/** Small HTTP requests to other services, such as an identity provider. */
export interface Web {
  /** Does not follow redirects. Rejects if there is no complete response, or if it is larger than 1 MiB. */
  request(request: WebRequest): Promise<WebResponse>
}
