import { ConfigException, hasDuplicates } from '@samsa/config/value'
import type { ParsedValue } from '@samsa/config/value'
import { isSecret, ownValue, REDACTED, redactText } from '@samsa/stdx'
import { checkSetting, givenName, parseSetting, setting, withPrefix } from '../api/settings.ts'
import type { Properties, Setting, Settings } from '../api/settings.ts'
import type { RawConfig } from './worker-config.ts'

const NO_VALUE: ParsedValue = { value: null, text: null }

interface Entry {
  readonly described: Setting | undefined
  /** The alias under which the value was given. */
  readonly givenAs?: string
  value: string | null
  readonly errors: string[]
}

/** A key as the REST API describes it. Forms are built from this. */
export function describeKey(name: string, described: Setting) {
  const required = described.default === undefined
  const initial = required ? null : parseSetting(name, described, undefined).text
  return {
    name,
    type: described.type,
    required,
    default_value: described.type === 'PASSWORD' && initial !== null ? REDACTED : initial,
    importance: described.importance ?? 'MEDIUM',
    documentation: described.doc,
    group: described.group ?? null,
    order_in_group: described.order ?? -1,
    width: described.width ?? 'NONE',
    display_name: described.displayName ?? name,
    dependents: described.dependents ?? [],
  }
}

/** Collects the value and the errors of each key of a configuration. */
export class ValidationReport {
  readonly raw: RawConfig
  readonly properties: Properties
  readonly #entries = new Map<string, Entry>()
  readonly #secrets: readonly string[] | undefined

  /**
   * Without `secrets` it only hides the values of type PASSWORD and of variables, as Apache Connect
   * does.
   */
  constructor(raw: RawConfig, properties: Properties, secrets?: readonly string[]) {
    this.#secrets = secrets
    this.raw = raw
    this.properties = properties
  }

  get errors(): string[] {
    return this.toJSON().configs.flatMap(({ value }) => value.errors)
  }

  isValid(...keys: string[]): boolean {
    return keys.every((key) => (this.#entries.get(key)?.errors.length ?? 0) === 0)
  }

  value(key: string): string | undefined {
    return this.#entries.get(key)?.value ?? undefined
  }

  /**
   * Checks the keys below `prefix`, and replaces earlier results for them. Messages name a key
   * without the prefix.
   */
  check(settings: Settings, prefix = ''): void {
    const own = withPrefix(this.properties, prefix)
    for (const [name, described] of Object.entries(settings)) {
      const key = prefix + name
      const givenAs = prefix + givenName(name, described, own)
      const entry: Entry = { described, givenAs, value: null, errors: [] }
      this.#entries.set(key, entry)
      // Null stands for the default. Kafka also accepts it for a required key, and lets the task
      // fail.
      const given = ownValue(this.properties, givenAs)
      const parsed = this.attempt(key, () => parseSetting(name, described, given))
      // Kafka also runs the validator of a key that is null, missing or cannot be parsed, so such a
      // key can have two errors.
      if (parsed === undefined || this.raw[key] === null)
        this.attempt(key, () => described.valid?.check(name, NO_VALUE))
      else this.attempt(key, () => checkSetting(name, described, parsed))
      if (described.valid?.dropsDuplicates === true && hasDuplicates(given))
        this.fail(key, `Configuration '${name}' values must not be duplicated.`)
      entry.value = parsed?.text ?? null
    }
  }

  /** Runs a check. A ConfigException becomes an error of the key. */
  attempt<T>(key: string, check: () => T): T | undefined {
    try {
      return check()
    } catch (error) {
      if (!(error instanceof ConfigException)) throw error
      this.fail(key, error.message)
      return undefined
    }
  }

  fail(key: string, message: string): void {
    const entry = this.#entries.get(key) ?? { described: undefined, value: null, errors: [] }
    this.#entries.set(key, entry)
    entry.errors.push(redactText(message, this.#secrets ?? []))
  }

  /** Lists a key that is valid, but has no definition. */
  accept(key: string): void {
    if (!this.#entries.has(key))
      this.#entries.set(key, { described: undefined, value: null, errors: [] })
  }

  /**
   * Kafka's response has no member for warnings, and its Java classes reject unknown ones. So a
   * warning is the documentation of its key. One that is no setting is in the group `Warnings`.
   */
  warn(key: string, message: string): void {
    const doc = `Warning: ${redactText(message, this.#secrets ?? [])}`
    const entry = this.#entries.get(key) ?? { described: undefined, value: null, errors: [] }
    const described =
      entry.described ??
      setting.string({ default: null, doc, group: 'Warnings', importance: 'HIGH' })
    this.#entries.set(key, { ...entry, described: { ...described, doc } })
  }

  /** The response of `PUT /connector-plugins/NAME/config/validate`. */
  toJSON() {
    const configs = Array.from(this.#entries, ([name, entry]) => ({
      definition: entry.described === undefined ? null : describeKey(name, entry.described),
      value: {
        name,
        ...this.#withoutSecrets(name, entry),
        recommended_values: entry.described?.recommended ?? [],
        visible: true,
      },
    }))
    return {
      name: this.raw['connector.class'],
      error_count: configs.reduce((count, { value }) => count + value.errors.length, 0),
      groups: [...new Set(configs.flatMap(({ definition }) => definition?.group ?? []))],
      configs,
    }
  }

  #withoutSecrets(
    name: string,
    { described, givenAs = name, value, errors }: Entry,
  ): Pick<Entry, 'value' | 'errors'> {
    const given = ownValue(this.raw, givenAs) ?? undefined
    const isHidden =
      this.#secrets !== undefined &&
      isSecret(name, given, described?.type === 'PASSWORD' ? [name] : [])
    if (given !== undefined && given !== this.properties[givenAs]) {
      const message = `Invalid value for configuration '${name}': the value resolved from the config provider reference failed validation`
      return { value: isHidden ? REDACTED : given, errors: errors.length > 0 ? [message] : [] }
    }
    const isRedacted = described?.type === 'PASSWORD' || isHidden
    if (!isRedacted || value === null) return { value, errors }
    return {
      value: REDACTED,
      errors: errors.map((message) =>
        message.replace(`Invalid value ${value} `, `Invalid value ${REDACTED} `),
      ),
    }
  }
}
