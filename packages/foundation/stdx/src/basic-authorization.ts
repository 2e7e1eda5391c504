/** The value of an Authorization header for a user and a password (RFC 7617). */
export function basicAuthorization(user: string, password: string): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`
}

/**
 * The same for the credentials in a URL, `https://user:password@host`. Throws a URIError for an
 * invalid escape.
 */
export function urlAuthorization({
  username,
  password,
}: {
  readonly username: string
  readonly password: string
}): string {
  return basicAuthorization(decodeURIComponent(username), decodeURIComponent(password))
}

/** Joins the settings of an HTTP proxy. Undefined without a host; port -1 is HTTP's, as in Java. */
export function proxyUrl(host: string, port: number, user = '', password = ''): string | undefined {
  if (host === '') return undefined
  const credentials = user && `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`
  return `http://${credentials}${host}:${port === -1 ? 80 : port}`
}
