import { jaasFileOf, resolveVariables } from '@samsa/config'
import type { Properties } from '@samsa/config'
import { providerAccess } from '@samsa/platform/setup'
import { configException } from '../java/java-error.ts'

/**
 * Completes the properties of a client as Java does: with the values of `config.providers`, and the
 * JAAS file in `KAFKA_OPTS`.
 */
export function completedProperties(given: Properties, environment = process.env): Properties {
  const { properties, problems } = resolveVariables(given, providerAccess)
  if (problems.length > 0) throw configException(problems.join('; '))
  const own = [...properties].filter(([key]) => !key.startsWith('config.providers'))
  const completed = new Map(own.map(([key, value]) => [key, value.trim()]))
  const jaasFile = jaasFileOf(environment)
  if (jaasFile !== undefined && !completed.has('sasl.jaas.file'))
    completed.set('sasl.jaas.file', jaasFile)
  return completed
}
