import type { HttpService, HttpServiceHost } from '@samsa/service-kit'
import type { RegistryOptions } from './options.ts'
import { Registry } from './registry.ts'
import { registryKeys, registrySettings } from './settings.ts'

type RegistryHost = HttpServiceHost & Pick<RegistryOptions, 'runWithin' | 'hasAuthentication'>

/**
 * The schema registry as a service. It is ready when it has loaded all schemas. Throws a ConfigError
 * for an invalid setting. Unknown keys are only logged, since Confluent's files have many.
 */
export function startRegistryService({ settings, ...host }: RegistryHost): HttpService {
  return new Registry({ ...readRegistrySettings({ settings, logger: host.logger }), ...host })
}

/** The first step of `startRegistryService`. */
export function readRegistrySettings({
  settings,
  logger,
}: Pick<RegistryHost, 'settings' | 'logger'>) {
  const own = registrySettings(settings.read(registryKeys))
  settings.warnOfUnread(logger)
  return own
}
