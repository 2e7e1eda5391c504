import { BufferPool } from './buffer-pool.ts'

/** Smaller responses are not worth recycling. */
const RECYCLED_BYTES = 64 * 1024
const MAX_SPARE_BYTES = 16 * 1024 * 1024

/** The buffers that hold one response and nothing else. */
const responses = new WeakSet<ArrayBufferLike>()
/** Oldest first. Undefined in a process that never recycles. */
let spares: ArrayBufferLike[] | undefined

/**
 * Offers the memory of a response, of which no view is in use any more, for later responses. A
 * response that outlives two young collections is only freed by a full one, and V8 starts that
 * after every few megabytes of them. Other memory is ignored.
 */
export function recycleResponse(memory: ArrayBufferLike): void {
  spares ??= []
  if (responses.delete(memory)) spares.push(memory)
  while (spares.reduce((sum, spare) => sum + spare.byteLength, 0) > MAX_SPARE_BYTES) spares.shift()
}

/** A pool that only reuses recycled memory, so that a response may refer to its frame. */
export class OwnedMemory extends BufferPool {
  #lent = 0

  override take(minBytes: number): Uint8Array {
    this.#lent++
    if (spares === undefined || minBytes < RECYCLED_BYTES) return Buffer.allocUnsafeSlow(minBytes)
    const bytes = 2 ** Math.ceil(Math.log2(minBytes))
    const at = spares.findLastIndex((spare) => spare.byteLength === bytes)
    const [memory = Buffer.allocUnsafeSlow(bytes).buffer] = at < 0 ? [] : spares.splice(at, 1)
    responses.add(memory)
    return Buffer.from(memory)
  }

  /**
   * Of two buffers that are lent at once, the first was too small for its frame and has never been
   * passed on.
   */
  override give(buffer: Uint8Array): void {
    if (this.#lent === 2 && spares !== undefined) recycleResponse(buffer.buffer)
    this.#lent = Math.max(0, this.#lent - 1)
  }

  copy(frame: Uint8Array): Uint8Array {
    return frame.byteLength < RECYCLED_BYTES ? Buffer.from(frame) : this.copyToTaken(frame)
  }

  protected copyToTaken(frame: Uint8Array): Uint8Array {
    const copy = this.take(frame.byteLength).subarray(0, frame.byteLength)
    copy.set(frame)
    this.#lent = 0
    return copy
  }
}

const SMALL_BYTES = 4096

/**
 * One buffer for all responses of a connection. A new buffer for each long response costs page
 * faults and garbage collections. The buffer is held weakly, so a connection that becomes idle does
 * not keep it. Small responses have another one: Node's pool would fill so slowly that its buffers
 * outlive the young generation.
 */
export class ReusedMemory extends OwnedMemory {
  #buffer: WeakRef<Uint8Array> | undefined
  readonly #small = Buffer.allocUnsafeSlow(SMALL_BYTES)

  override take(minBytes: number): Uint8Array {
    const last = this.#buffer?.deref()
    if (last !== undefined && last.byteLength >= minBytes) return last
    const buffer = super.take(2 ** Math.ceil(Math.log2(minBytes)))
    this.#buffer = new WeakRef(buffer)
    return buffer
  }

  override copy(frame: Uint8Array): Uint8Array {
    if (frame.byteLength > SMALL_BYTES) return this.copyToTaken(frame)
    this.#small.set(frame)
    return this.#small.subarray(0, frame.byteLength)
  }
}
