import { ConfigException } from '@samsa/config/value'
import { compareText } from '@samsa/stdx'
import type { Properties } from '../api/settings.ts'
import { isKind } from './plugin.ts'
import type { Connector, Plugin, PluginKind } from './plugin.ts'
import { compareVersions, parseVersionRange } from './versions.ts'

/** A plugin with its origin. */
export interface Installed<P extends Plugin = Plugin> {
  readonly plugin: P
  readonly version: string
  /**
   * The URL of the module that exports it. Absent for a plugin that was given as an object, which
   * only this thread can use.
   */
  readonly module?: string
}

/** The plugin exists, but not in the requested version. */
export class VersionError extends ConfigException {}

/** The kinds in the order of the REST API, with the suffix that a short name may leave out. */
const SUFFIXES: Readonly<Record<PluginKind, string>> = {
  sink: 'Connector',
  source: 'Connector',
  transformation: 'Transformation',
  predicate: 'Predicate',
  converter: 'Converter',
  header_converter: 'HeaderConverter',
}

/** The name without its package, and the same without its suffix. */
export function shortNames({ kind, className }: Pick<Plugin, 'kind' | 'className'>): string[] {
  const simple = className.slice(className.lastIndexOf('.') + 1)
  const suffixAt = simple.lastIndexOf(SUFFIXES[kind])
  return suffixAt > 0 ? [simple, simple.slice(0, suffixAt)] : [simple]
}

/** What is known of a connector that the Java worker runs. */
export interface ForeignPlugin {
  readonly kind: string
  /** Its keys of type PASSWORD. */
  readonly secretKeys: readonly string[]
}

/** The plugins of a worker. */
export class PluginCatalog {
  /** By the name that a configuration has for the class. */
  readonly foreign = new Map<string, ForeignPlugin>()
  /** The sentence that tells how to get a missing class. */
  readonly installAdvice: string
  #all: readonly Installed[] = []

  constructor(installAdvice = '') {
    this.installAdvice = installAdvice
  }

  /** Ordered by kind, name and version. */
  get all(): readonly Installed[] {
    return this.#all
  }

  /** A plugin replaces an earlier one with the same kind, name and version. */
  add(installed: readonly Installed[]): void {
    const kinds = Object.keys(SUFFIXES)
    const nameOf = ({ plugin }: Installed): string =>
      `${kinds.indexOf(plugin.kind)} ${plugin.className}`
    const unique = new Map(
      [...this.#all, ...installed].map((entry) => [`${nameOf(entry)} ${entry.version}`, entry]),
    )
    this.#all = [...unique.values()].sort(
      (a, b) => compareText(nameOf(a), nameOf(b)) || compareVersions(a.version, b.version),
    )
  }

  /**
   * All kinds and versions of the plugin with this name. A short name only counts if it is
   * unambiguous.
   */
  named(given: string): Installed[] {
    const name = given.trim()
    const exact = this.#all.filter(
      ({ plugin }) => plugin.className === name || plugin.aliases?.includes(name),
    )
    if (exact.length > 0) return exact
    const classes = new Set(
      this.#all
        .filter(({ plugin }) => shortNames(plugin).includes(name))
        .map(({ plugin }) => plugin.className),
    )
    return classes.size === 1 ? this.#all.filter(({ plugin }) => classes.has(plugin.className)) : []
  }

  /**
   * The newest version within `range`; undefined if no plugin of these kinds has the name. Throws a
   * VersionError if no version fits.
   */
  find<K extends PluginKind>(
    kinds: readonly K[],
    name: string,
    range?: string,
  ): Installed<Plugin & { kind: K }> | undefined {
    const wanted = parseVersionRange(range)
    const versions = this.named(name).filter((entry): entry is Installed<Plugin & { kind: K }> =>
      isKind(entry.plugin, kinds),
    )
    const found = versions.findLast(({ version }) => wanted.includes(version))
    if (found !== undefined || versions[0] === undefined) return found
    const available = this.named(name)
      .map(({ version }) => version)
      .join(', ')
    throw new VersionError(
      `Plugin ${versions[0].plugin.className} not found that matches the version range ${wanted.text}, available versions: [${available}]`,
    )
  }

  /** The connector of a configuration. Throws a ConfigException if there is none. */
  findConnector(properties: Properties): Installed<Connector> {
    const name = properties['connector.class']
    if (name === undefined) throw new ConfigException('Connector config contains no connector type')
    const found = this.find(['source', 'sink'], name, properties['connector.plugin.version'])
    if (found !== undefined) return found
    const available = this.classNames(['source', 'sink']).join(', ')
    throw new ConfigException(
      `Failed to find any class that implements Connector and which name matches ${name}, available connectors are: ${available}. ${this.installAdvice}`,
    )
  }

  classNames(kinds: readonly PluginKind[]): string[] {
    return [
      ...new Set(
        this.#all
          .filter(({ plugin }) => kinds.includes(plugin.kind))
          .map(({ plugin }) => plugin.className),
      ),
    ]
  }
}
