import type { Catalog, Source } from '@samsa/streaming-sql'
import { scratchStores } from '@samsa/streams'
import type { SourceMasks } from '../access/masks.ts'
import type { Environment } from '../context.ts'
import { indexDirectory } from '../state-directory.ts'
import { TableIndex } from './table-index.ts'

/** The indexes of this server. */
export class TableIndexes {
  readonly #environment: Environment
  readonly #openStore: ReturnType<typeof scratchStores>
  /** By table and masks. The one that was used last comes last. */
  readonly #indexes = new Map<string, TableIndex>()
  #created = 0

  constructor(environment: Environment) {
    this.#environment = environment
    this.#openStore = scratchStores(environment.world.disk, environment.memory)
  }

  /** The index is empty if this is the table's first lookup. */
  open(source: Source, masks: SourceMasks): TableIndex {
    const { settings, stopping, memory } = this.#environment
    stopping.throwIfAborted()
    const id = JSON.stringify([source, masks.ruleNames(source)])
    this.#remove(({ isClosed }) => isClosed)
    const index =
      this.#indexes.get(id) ??
      new TableIndex(
        source,
        this.#openStore(`${indexDirectory(settings.stateDir)}/${this.#created++}`),
        memory.prefetch,
      )
    this.#indexes.delete(id)
    this.#remove(() => this.#indexes.size >= settings.maxLookupIndexes)
    this.#indexes.set(id, index)
    return index
  }

  /** Deletes those of tables that were dropped or changed. */
  update({ sources }: Catalog): void {
    this.#remove(
      ({ source }) => JSON.stringify(sources.get(source.name)) !== JSON.stringify(source),
    )
  }

  close(): void {
    this.#remove(() => true)
  }

  #remove(isUnwanted: (index: TableIndex) => boolean): void {
    for (const [id, index] of this.#indexes) {
      if (!isUnwanted(index)) continue
      this.#indexes.delete(id)
      index.close()
    }
  }
}
