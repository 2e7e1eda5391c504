import { loadKoffi } from './native/koffi.ts'

/**
 * System calls on a non-blocking socket. They return the number of bytes that the kernel took, or a
 * negative number.
 */
export interface SendFile {
  /** Sends up to `length` bytes of a file. */
  file(socket: number, file: number, position: number, length: number): number
  /** Sends bytes before a file. The kernel delays them, so that they are in the same packet. */
  head(socket: number, bytes: Uint8Array): number
}

/** MSG_DONTWAIT, MSG_NOSIGNAL and MSG_MORE. */
const HEAD_FLAGS = 0x40 | 0x4000 | 0x8000

let loaded: { readonly sendFile: SendFile | undefined } | undefined

/**
 * Loads Linux's `sendfile` with Koffi. The kernel then sends pages of its
 * cache without a copy. Loaded for the first large response; undefined on other systems.
 */
export function systemSendFile(): SendFile | undefined {
  loaded ??= { sendFile: load() }
  return loaded.sendFile
}

function load(): SendFile | undefined {
  if (process.platform !== 'linux') return undefined
  try {
    const library = loadKoffi()?.load(null)
    if (library === undefined) return undefined
    const sendfile = library.func(
      'int64_t sendfile64(int socket, int file, void *position, size_t length)',
    )
    const send = library.func(
      'int64_t send(int socket, const void *bytes, size_t length, int flags)',
    )
    const at = new BigInt64Array(1)
    return {
      file(socket, file, position, length) {
        at[0] = BigInt(position)
        return sendfile(socket, file, at, length)
      },
      head: (socket, bytes) => send(socket, bytes, bytes.length, HEAD_FLAGS),
    }
  } catch {
    // The C library does not have the function.
    return undefined
  }
}
