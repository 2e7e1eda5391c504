import { hash } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'

/** The console's cookies in one request. Values are base64url. */
export class Cookies {
  readonly #headers: IncomingHttpHeaders
  readonly #isHttps: boolean
  readonly #basePath: string

  constructor(headers: IncomingHttpHeaders, isHttps: boolean, basePath: string) {
    this.#headers = headers
    this.#isHttps = isHttps
    this.#basePath = basePath
  }

  /** Empty if the cookie is absent. */
  get(purpose: string): string {
    return (
      new RegExp(`(?:^|; )${this.#name(purpose)}=([\\w-]+)`).exec(
        this.#headers.cookie ?? '',
      )?.[1] ?? ''
    )
  }

  /** Returns the name and value of a header. An empty value removes the cookie. */
  set(purpose: string, value: string): string[] {
    const attributes = `Path=${this.#basePath || '/'}; HttpOnly; SameSite=Lax${this.#isHttps ? '; Secure' : ''}${value === '' ? '; Max-Age=0' : ''}`
    return ['Set-Cookie', `${this.#name(purpose)}=${value}; ${attributes}`]
  }

  /**
   * All ports of a host share their cookies, so the name depends on the port. `__Host-` would need
   * `Path=/`, which sends the session to the other applications behind the proxy.
   */
  #name(purpose: string): string {
    const prefix = this.#basePath === '' ? '__Host-' : '__Secure-'
    const id = hash('sha256', `${this.#headers.host}${this.#basePath} ${purpose}`).slice(0, 12)
    return `${this.#isHttps ? prefix : ''}samsa-${id}`
  }
}
