import type { ServiceSettings } from '@samsa/service-kit'
import { CommandError } from '@samsa/terminal'
import { endpointKeys } from './keys.ts'

/**
 * By default clients authenticate as the service does at the cluster, so that it does not lend its
 * own permissions to everyone.
 */
export function authenticationMethod(
  file: ServiceSettings,
  client: ReadonlyMap<string, string>,
  isHttps: boolean,
): 'NONE' | 'BASIC' | 'SSL' | undefined {
  const usesSasl = /^\s*SASL/i.test(client.get('security.protocol') ?? '')
  const hasCertificate = client.has('ssl.keystore.location') || client.has('ssl.keystore.key')
  const method =
    file.read(endpointKeys).authenticationMethod ??
    (usesSasl ? 'BASIC' : hasCertificate ? 'SSL' : undefined)
  if (method === 'BASIC' && !usesSasl)
    throw new CommandError(
      'authentication.method=BASIC checks passwords at the cluster, so it needs a connection with SASL',
    )
  if (method === 'SSL' && !isHttps)
    throw new CommandError(
      'mTLS needs https in listeners. For no authentication, set authentication.method=NONE',
    )
  return method
}
