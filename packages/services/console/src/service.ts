import type { HttpService, HttpServiceHost } from '@samsa/service-kit'
import { ConsoleServer } from './server/console-server.ts'
import type { ConsoleOptions } from './server/options.ts'

/** The console has several clusters instead of one, and authenticates its users itself. */
type ConsoleHost = Omit<HttpServiceHost, 'cluster' | 'authenticate' | 'allowedHosts'> &
  Pick<ConsoleOptions, 'world' | 'isLoopback' | 'clusters' | 'store'>

/**
 * The console as a service. Throws a ConfigError if the settings are invalid, or would open a
 * cluster by accident.
 */
export function startConsoleService({ address, ...host }: ConsoleHost): HttpService {
  return new ConsoleServer({ ...host, scheme: address.scheme })
}
