import { parseJsonObject, SaslConfigError } from '@samsa/auth'
import type { JsonObject, SaslSettings } from '@samsa/auth'
import type { CertificateStore, WebRequest, World } from '@samsa/ports'
import { RpcError } from '../rpc-client.ts'

/**
 * Sends a GET, or a POST if there is a body. Rejects with an RpcError if another attempt may
 * succeed.
 */
export type ProviderEndpoint = (post?: Pick<WebRequest, 'headers' | 'body'>) => Promise<JsonObject>

const DEFAULT_TIMEOUT_MS = 5000

/**
 * The HTTP endpoint of an identity provider whose URL is in `urlKey`. As in Kafka, `ssl.*` options
 * of the JAAS module apply to it.
 */
export function providerEndpoint(
  { web, disk }: World,
  settings: SaslSettings,
  urlKey: string,
): ProviderEndpoint {
  const url = URL.parse(settings.required(urlKey))
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new SaslConfigError(urlKey, 'expected an https:, http: or file: URL')
  if (web === undefined)
    throw new SaslConfigError(
      urlKey,
      'HTTP requests are not available in a simulation: use a file: URL',
    )
  // The rest of a URL may contain secrets.
  const shown = url.origin + url.pathname
  const timeoutMs =
    settings.number('sasl.login.connect.timeout.ms', DEFAULT_TIMEOUT_MS) +
    settings.number('sasl.login.read.timeout.ms', DEFAULT_TIMEOUT_MS)
  const store = (kind: 'keystore' | 'truststore'): CertificateStore | undefined => {
    const name = settings.jaas?.get(`ssl.${kind}.location`)
    const passwords = {
      password: settings.jaas?.get(`ssl.${kind}.password`),
      keyPassword: settings.jaas?.get('ssl.key.password'),
    }
    return name === undefined ? undefined : { name, bytes: disk.readFile(name), ...passwords }
  }
  return async (post) => {
    const headers = { accept: 'application/json', ...post?.headers }
    const tls =
      url.protocol === 'https:'
        ? { keystore: store('keystore'), truststore: store('truststore') }
        : undefined
    const { status, body } = await web
      .request({ url: url.href, headers, body: post?.body, timeoutMs, tls })
      .catch((error: Error) => {
        throw new RpcError(
          'connect',
          `the identity provider ${shown} cannot be reached: ${error.message || error.name}`,
        )
      })
    const json = parseJsonObject(body)
    if (json !== undefined && status >= 200 && status < 300) return json
    const details = [json?.['error'], json?.['error_description']].filter(
      (detail) => typeof detail === 'string',
    )
    const message = [
      `the identity provider ${shown} returned ${status}`,
      ...(json === undefined ? ['no JSON'] : details),
    ].join(': ')
    throw status >= 500 || status === 408 || status === 429
      ? new RpcError('connect', message)
      : new Error(message)
  }
}
