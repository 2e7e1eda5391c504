import type { Disk } from '@samsa/ports'
import { localPath, messageOf } from '@samsa/stdx'
import { parseJaasConfig, parseJaasFile, SaslConfigError } from './jaas.ts'
import type { JaasModule } from './jaas.ts'
import { textOf } from './sasl-server.ts'

export interface SaslSettingsSource {
  readonly mechanism: string
  /** The value of a configuration key as text, or its default; undefined if it has neither. */
  readonly textOf: (key: string) => string | undefined
  /** The sections of `sasl.jaas.file` that apply. The first that exists is used. */
  readonly sections: readonly string[]
  readonly disk: Pick<Disk, 'readFile'>
}

/** A section of a JAAS file has one module for each mechanism. */
const MODULE_NAMES: Readonly<Record<string, string>> = {
  PLAIN: 'PlainLoginModule',
  'SCRAM-SHA-256': 'ScramLoginModule',
  'SCRAM-SHA-512': 'ScramLoginModule',
  OAUTHBEARER: 'OAuthBearerLoginModule',
  GSSAPI: 'Krb5LoginModule',
}

/**
 * The settings of one mechanism in a client or a listener. The constructor and the methods throw a
 * SaslConfigError.
 */
export class SaslSettings {
  readonly mechanism: string
  /** The options of the JAAS login module; undefined if none is configured. */
  readonly jaas: ReadonlyMap<string, string> | undefined
  readonly #source: SaslSettingsSource

  constructor(source: SaslSettingsSource) {
    this.#source = source
    this.mechanism = source.mechanism
    this.jaas = this.#module()?.options
  }

  /**
   * The value of the key, or else of the JAAS option with the same meaning. An empty value counts
   * as absent.
   */
  text(key: string, jaasOption?: string): string | undefined {
    const fromJaas = jaasOption === undefined ? undefined : this.jaas?.get(jaasOption)
    return this.#source.textOf(key) || fromJaas || undefined
  }

  required(key: string, jaasOption?: string): string {
    const text = this.text(key, jaasOption)
    if (text !== undefined) return text
    const alternative =
      jaasOption === undefined ? '' : `, or the option ${jaasOption} in sasl.jaas.config`
    throw new SaslConfigError(key, `the mechanism ${this.mechanism} needs this key${alternative}`)
  }

  number(key: string, ifAbsent?: number): number {
    const value = Number(this.text(key) ?? ifAbsent)
    if (Number.isNaN(value)) throw new SaslConfigError(key, 'expected a number')
    return value
  }

  flag(key: string, jaasOption?: string): boolean {
    return this.text(key, jaasOption)?.toLowerCase() === 'true'
  }

  list(key: string): string[] {
    return this.text(key)?.split(/\s*,\s*/) ?? []
  }

  /** Reads the file that a key names with a path or a `file:` URL. */
  file(key: string): string {
    const location = this.required(key)
    try {
      return textOf(
        this.#source.disk.readFile(
          location.startsWith('file:')
            ? localPath(decodeURIComponent(new URL(location).pathname))
            : location,
        ),
      )
    } catch (error) {
      throw new SaslConfigError(key, `cannot read ${location}: ${messageOf(error)}`)
    }
  }

  /**
   * The class that a key names, without its package. It must be one of Kafka's classes whose
   * behaviour is built in.
   */
  builtInClass(key: string, known: readonly string[]): string | undefined {
    const className = this.text(key)
    if (className === undefined) return undefined
    const found = known.find(
      (name) => className.startsWith('org.apache.kafka.') && className.endsWith(`.${name}`),
    )
    if (found === undefined)
      throw new SaslConfigError(key, `Samsa cannot run the Java class ${className}`)
    return found
  }

  #module(): JaasModule | undefined {
    const inline = this.text('sasl.jaas.config')
    if (inline !== undefined) return parseJaasConfig(inline)
    if (this.text('sasl.jaas.file') === undefined) return undefined
    const sections = parseJaasFile(this.file('sasl.jaas.file'))
    const modules = this.#source.sections
      .map((name) => sections.get(name))
      .find((section) => section !== undefined)
    return modules?.find(({ className }) => className.endsWith(`.${MODULE_NAMES[this.mechanism]}`))
  }
}
