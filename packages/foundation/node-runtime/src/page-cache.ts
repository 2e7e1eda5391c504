import { loadKoffi } from './native/koffi.ts'

/** Returns whether a range of an open file is completely in the page cache. */
export type IsCached = (file: number, position: number, length: number) => boolean | undefined

const CACHESTAT = 451
const PAGE_BYTES = 4096

let loaded: { readonly isCached: IsCached | undefined } | undefined

/**
 * Uses Linux's `cachestat` (from 6.5 on) with Koffi; undefined if it is not
 * available.
 */
export function systemPageCache(): IsCached | undefined {
  loaded ??= { isCached: load() }
  return loaded.isCached
}

function load(): IsCached | undefined {
  if (process.platform !== 'linux') return undefined
  try {
    // `syscall` always reads six arguments, the last one from the stack, although cachestat has
    // four. All six are declared, because otherwise the read could be beyond the end of koffi's
    // stack and crash the process.
    const syscall = loadKoffi()
      ?.load(null)
      .func(
        'int64_t syscall(int64_t number, int64_t file, void *range, void *found, int64_t flags, int64_t unused, int64_t last)',
      )
    if (syscall === undefined) return undefined
    const range = new BigUint64Array(2)
    /** The numbers of pages that are cached, dirty, in writeback, evicted, recently evicted. */
    const found = new BigUint64Array(5)
    return (file, position, length) => {
      range[0] = BigInt(position)
      range[1] = BigInt(length)
      if (syscall(CACHESTAT, file, range, found, 0, 0, 0) !== 0) return undefined
      const pages =
        Math.floor((position + length - 1) / PAGE_BYTES) - Math.floor(position / PAGE_BYTES) + 1
      return Number(found[0]) >= pages
    }
  } catch {
    return undefined
  }
}
