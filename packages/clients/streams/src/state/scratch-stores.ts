import type { Disk } from '@samsa/ports'

import type { SharedMemory } from '../runtime/shared-memory.ts'
import { DiskTable } from './engine/disk-table.ts'
import { Engine } from './engine/engine.ts'
import { scan } from './engine/table.ts'
import type { ByteStore, Entry } from './engine/table.ts'

/** Ordered bytes in files, without a task, a changelog or a checkpoint. */
export interface ScratchStore extends Pick<ByteStore, 'get' | 'put'> {
  /** The entries from `from` up to, but without, `to`. The store may change while they are read. */
  range(from: Buffer, to: Buffer): Iterable<Entry>
  /** Deletes the files. The store must not be used afterwards. */
  close(): void
}

/**
 * Returns a function that opens an empty store in a directory, for data that can be made again.
 * Its stores take their memory from `shared`. It and they throw a DiskError.
 */
export function scratchStores(disk: Disk, shared: SharedMemory): (path: string) => ScratchStore {
  const engine = new Engine(disk, { shared })
  return (path) => {
    const table = new DiskTable(engine, path)
    return {
      get: (key) => table.get(key),
      put: (key, value) => table.put(key, value),
      range: (from, to) => scan(table, { from, to, reverse: false }),
      close() {
        table.close()
        disk.removeTree(path)
      },
    }
  }
}
