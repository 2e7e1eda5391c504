import type { Memory } from '@samsa/ports'

import { loadKoffi } from './native/koffi.ts'

/** The freed bytes after which memory is returned to the system. This is expensive, because the allocator searches its whole heap. */
const TOGETHER_BYTES = 4 * 1024 * 1024

let freedBytes = 0
let trim: (() => void) | undefined

/** Returns freed memory to the system with `malloc_trim`, because glibc keeps memory between used blocks. */
export const nodeMemory: Memory = {
  freed(bytes) {
    freedBytes += bytes
    if (freedBytes < TOGETHER_BYTES) return
    freedBytes = 0
    trim ??= load()
    trim()
  },
}

function load(): () => void {
  const nothing = (): void => {}
  if (process.platform !== 'linux') return nothing
  try {
    const mallocTrim = loadKoffi()?.load(null).func('int malloc_trim(size_t kept)')
    return mallocTrim === undefined ? nothing : () => void mallocTrim(0)
  } catch {
    // Another C library.
    return nothing
  }
}
