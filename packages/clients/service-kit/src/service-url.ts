import { isLoopback } from '@samsa/stdx'
import { SetupError } from './setup-error.ts'

/**
 * Returns `text`, the URL of another service in the setting `key`, or throws a SetupError. With
 * `mustEncrypt`, passwords go there that the cluster only gets through TLS.
 */
export function checkedUrl(key: string, text: string, mustEncrypt: boolean): string {
  const url = /^https?:/.test(text) ? URL.parse(text) : null
  if (url === null)
    throw new SetupError(
      `Invalid value for configuration ${key}: expected a URL with http or https`,
    )
  const needsHttps = mustEncrypt && key !== 'metrics.urls'
  const isExposed = url.protocol === 'http:' && !isLoopback(url.hostname)
  if (needsHttps && isExposed)
    throw new SetupError(
      `${key} needs https: it receives the passwords that the cluster gets only through TLS`,
    )
  return text
}
