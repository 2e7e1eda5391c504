import { wholeMatch } from '@samsa/values/regex'
import { invalidValue } from '../value/index.ts'
import { ownValue, unlessThrown } from '@samsa/stdx'
import type { Properties } from '../config-entry.ts'
import { parseProperties } from './properties-file.ts'

/**
 * The inputs of providers. The caller reads them, because this package has no access to files and
 * environment.
 */
export interface ProviderAccess {
  readonly environment?: Readonly<Record<string, string | undefined>>
  /** Returns the text of a file; undefined if it cannot be read. */
  readonly readFile?: (path: string) => string | undefined
  /** Returns the absolute path without symbolic links; undefined if it does not exist. */
  readonly realPath?: (path: string) => string | undefined
}

type Lookup = (path: string, key: string, report: (problem: string) => void) => string | undefined

/** Shorter values, such as a node id, also occur in messages by chance. */
const MIN_SECRET_LENGTH = 4
const PACKAGE_NAME = 'org.apache.kafka.common.config.provider.'

/**
 * Replaces `${provider:path:key}` and `${provider:key}` in values with the values of the providers
 * in `config.providers` (KIP-297, KIP-421). Supports Kafka's three providers: environment
 * variables, properties files, and directories with a file per key. Unknown variables stay
 * unchanged. A properties file that cannot be read is a problem, since its variable would otherwise
 * become a password. `unresolved` names the keys with a variable for which a configured provider
 * has no value, for any reason.
 */
export function resolveVariables(
  properties: Properties,
  access: ProviderAccess,
): {
  readonly properties: Properties
  readonly problems: readonly string[]
  readonly unresolved: ReadonlySet<string>
} {
  const unresolved = new Set<string>()
  const problems = new Set<string>()
  const providers = new Map<string, Lookup>()
  for (const name of (properties.get('config.providers') ?? '')
    .split(',')
    .map((part) => part.trim())) {
    const className = properties.get(`config.providers.${name}.class`)?.trim()
    if (name === '' || className === undefined) continue
    const provider = makeProvider(`config.providers.${name}`, className, properties, access)
    if (typeof provider === 'string') problems.add(provider)
    else providers.set(name, provider)
  }
  if (providers.size === 0) return { properties, problems: [...problems], unresolved }
  const resolved = new Map<string, string>()
  for (const [name, value] of properties) {
    const replaced = value.replaceAll(
      /\$\{([^}]*?):(([^}]*?):)?([^}]*?)\}/g,
      (whole, provider: string, _: unknown, path: string, key: string) => {
        const provided = providers.get(provider)?.(path ?? '', key, (problem) =>
          problems.add(problem),
        )
        if (provided === undefined && providers.has(provider)) unresolved.add(name)
        return provided ?? whole
      },
    )
    resolved.set(name, replaced)
  }
  return { properties: resolved, problems: [...problems], unresolved }
}

/**
 * Replaces provided values in an error message by the variables that they came from, since they may
 * be secrets.
 */
export function withoutProvidedValues(
  message: string,
  given: Properties,
  resolved: Properties,
): string {
  return [...given].reduce((rest, [name, text]) => {
    const value = resolved.get(name)?.trim() ?? ''
    return value === text.trim() || value.length < MIN_SECRET_LENGTH
      ? rest
      : rest.replaceAll(value, () => text)
  }, message)
}

/** Returns the problem if the keys that begin with `prefix` are invalid. */
function makeProvider(
  prefix: string,
  className: string,
  properties: Properties,
  access: ProviderAccess,
): Lookup | string {
  const parameter = (name: string): string | undefined => properties.get(`${prefix}.param.${name}`)
  const allowed = (path: string): string | undefined =>
    allowedPath(path, parameter('allowed.paths') ?? '', access)
  switch (className) {
    case `${PACKAGE_NAME}EnvVarConfigProvider`: {
      const text = parameter('allowlist.pattern') ?? '.*'
      const pattern = unlessThrown(() => wholeMatch(text))
      if (pattern === undefined)
        return invalidValue(
          `${prefix}.param.allowlist.pattern`,
          text,
          'Expected a regular expression',
        ).message
      return (path, key) =>
        path === '' && pattern.test(key) ? ownValue(access.environment ?? {}, key) : undefined
    }
    case `${PACKAGE_NAME}FileConfigProvider`:
      return (path, key, report) => {
        const file = path !== '' ? allowed(path) : undefined
        if (file === undefined) return undefined
        const text = access.readFile?.(file)
        if (text === undefined) report(`Could not read properties from file ${path}`)
        return text === undefined ? undefined : parseProperties(text).get(key)
      }
    case `${PACKAGE_NAME}DirectoryConfigProvider`:
      return (path, key) => {
        const file = path !== '' && !/[/\\]/.test(key) ? allowed(`${path}/${key}`) : undefined
        return file === undefined ? undefined : access.readFile?.(file)
      }
    default:
      return invalidValue(
        `${prefix}.class`,
        className,
        'Could not load config provider class or one of its dependencies',
      ).message
  }
}

/**
 * The path to read, if `allowed.paths` is empty or covers it. Symbolic links are resolved before
 * the check (KAFKA-20700).
 */
function allowedPath(
  path: string,
  allowedPaths: string,
  { realPath }: ProviderAccess,
): string | undefined {
  if (allowedPaths === '') return path
  const real = realPath?.(path)
  if (real === undefined) return undefined
  const roots = allowedPaths
    .split(',')
    .flatMap((root) => (root.trim() === '' ? [] : (realPath?.(root.trim()) ?? [])))
  const separator = real.startsWith('/') ? '/' : '\\'
  const asFolder = (name: string): string => (name.endsWith(separator) ? name : name + separator)
  return roots.some((root) => asFolder(real).startsWith(asFolder(root))) ? real : undefined
}
