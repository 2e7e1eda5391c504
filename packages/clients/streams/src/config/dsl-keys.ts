import * as toolkit from '@samsa/client/toolkit'
import { boolean, camelName, custom, oneOf } from '@samsa/settings'
import type { InputOf } from '@samsa/settings'
import type { TableSupplier } from '../state/engine/supplied-table.ts'

const OPTIMIZATIONS = [
  'reuse.ktable.source.topics',
  'merge.repartition.topics',
  'single.store.self.join',
] as const
export type Optimization = (typeof OPTIMIZATIONS)[number]

function readOptimizations(
  given: string | readonly Optimization[],
): readonly Optimization[] | undefined {
  if (given === 'all') return OPTIMIZATIONS
  if (given === 'none') return []
  const names = new Set(
    String(given)
      .split(/[\s,]+/)
      .filter((name) => name !== ''),
  )
  const known = OPTIMIZATIONS.filter((name) => names.has(name))
  return known.length === names.size ? known : undefined
}

/** The keys that shape a topology of the DSL. */
export const dslKeys = {
  'topology.optimization': custom<readonly Optimization[], string | readonly Optimization[]>(
    'string',
    [],
    `none, all, or a list of ${OPTIMIZATIONS.join(', ')}`,
    'Saves internal topics and stores, and so changes their names. It has an effect only if it is passed to `builder.build`.',
    readOptimizations,
    { initialText: '`none`' },
  ),
  'ensure.explicit.internal.resource.naming': boolean(
    false,
    'Whether `builder.build` rejects generated names of stores and internal topics (KIP-1111).',
  ),
  'default.dsl.store': oneOf(
    'on_disk',
    ['on_disk', 'in_memory', 'rocksDB'],
    "Where the DSL keeps a store without the option `inMemory`. `rocksDB` is Java's name for `on_disk`.",
  ),
  'dsl.store.suppliers.class': custom<string | TableSupplier>(
    'class',
    '',
    "a `TableSupplier`, or the name of one of Java's two built-in classes",
    "The engine of the stores that the DSL keeps on disk. A name is Java's other way to set `default.dsl.store`.",
    (given) =>
      typeof given === 'function' || /^$|\$(InMemory|RocksDB)DslStoreSuppliers$/.test(given)
        ? given
        : undefined,
  ),
  'upgrade.from': custom<string>(
    'string',
    '',
    'a release from 2.4 on, such as 3.3',
    'Writes the repartition topics of grouped tables and foreign-key joins so that Java instances of this release can read them. It matters up to 3.4.',
    (given) => (/^(2\.[4-8]|[34]\.\d)?$/.test(given) ? given : undefined),
  ),
  'dsl.store.format': custom<string>(
    'string',
    'DEFAULT',
    'DEFAULT or HEADERS',
    'Whether the stores of the DSL have the format with headers (KIP-1285).',
    (given) => (/^(default|headers)$/i.test(given) ? given.toUpperCase() : undefined),
  ),
}

export type DslConfig = InputOf<typeof dslKeys> & {
  readonly applicationId?: string | undefined
  readonly [name: `${string}.${string}`]: unknown
}

export interface DslSettings {
  readonly optimizations: readonly Optimization[]
  readonly requiresNames: boolean
  readonly inMemory: boolean
  readonly supplier: TableSupplier | undefined
  readonly keepsHeaders: boolean
  /**
   * The oldest release of Kafka Streams that must be able to read the internal topics, such as 3.3.
   */
  readonly oldestReader: number
}

const ownNames = new Set(Object.keys(dslKeys).flatMap((name) => [name, camelName(name)]))

/** Ignores all other keys. Throws a ConfigError. */
export function dslSettings(config: object): DslSettings {
  const { values } = toolkit.readConfig(
    dslKeys,
    Object.fromEntries(Object.entries(config).filter(([name]) => ownNames.has(name))),
  )
  const suppliers = values.dslStoreSuppliersClass
  const [supplier, javaClass] =
    typeof suppliers === 'string' ? [undefined, suppliers] : [suppliers, '']
  return {
    optimizations: values.topologyOptimization,
    requiresNames: values.ensureExplicitInternalResourceNaming,
    inMemory:
      javaClass === '' ? values.defaultDslStore === 'in_memory' : javaClass.includes('InMemory'),
    supplier,
    keepsHeaders: values.dslStoreFormat === 'HEADERS',
    oldestReader: Number(values.upgradeFrom || Infinity),
  }
}
