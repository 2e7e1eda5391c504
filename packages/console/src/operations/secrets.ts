import { mapValues } from '@samsa/stdx'
import { HIDDEN } from '../messages/masking.ts'

const SECRET_NAME = /passw|passphrase|secret|token$|credentials?$|jaas|user\.info|authorization|(api|access|private|keystore)[._]?key$/i
const SECRET_VALUE = /:\/\/[^\s/:]*:[^\s/]*@|(password|pwd|secret|token|authorization|api.?key)"?\s*[=:]/i

/** Hides the values of `secretKeys`, and those that look like secrets. A reference such as `${env:PASSWORD}` is not one. */
export function withoutSecrets<T extends string | null>(
  config: Readonly<Record<string, T>>,
  secretKeys: readonly string[] = [],
): Record<string, T | string> {
  return mapValues(config, (value, key) => {
    if (!value || /^\$\{[^}]+\}$/.test(value)) return value
    return secretKeys.includes(key) || SECRET_NAME.test(key) || SECRET_VALUE.test(value) ? HIDDEN : value
  })
}
